//! Fits the claims and the advice into the caption's two lines.
//!
//! The most important outcome is the headline. The second line goes to the essential claims, then to the advice, and
//! then to any other claim that fits. A screen reader gets everything.

use replicarium_engine::notation::Names;

use crate::advice::{Advice, Step};
use crate::caption::{Caption, DETAIL_LIMIT, HEADLINE_LIMIT, Tone, Topic};
use crate::claim::{ClusterFact, Fate, FileFact, TableClaim};
use crate::grid::column::ServerState;

/// A sentence for the second line.
struct Detail {
    tone: Tone,
    text: String,
    brief: String,
    is_essential: bool,
}

/// Returns the caption, and shortens the advice's text to the room beside it.
pub fn fit<S: From<Step>>(claims: &[TableClaim], advice: &mut Advice<S>, names: &Names) -> Caption {
    let mut ranked: Vec<&TableClaim> = claims.iter().collect();
    ranked.sort_by_key(|claim| claim.rank());
    let mut caption = Caption::empty(Topic::Summary);
    join_advice(&mut ranked, advice, &mut caption);
    let mut details = Vec::new();
    for claim in ranked {
        let is_essential = claim.is_essential();
        if caption.parts.is_empty() {
            let words = names.apply(claim.words());
            let (outcome, remark) = words.split_once('\n').unwrap_or((&words, ""));
            caption.sentence(claim.tone(), outcome);
            if !remark.is_empty() {
                let is_essential = is_essential || claim.is_bad_news();
                details.push(Detail { tone: Tone::Plain, text: remark.into(), brief: remark.into(), is_essential });
            }
        } else {
            let [text, brief] = [claim.sentence(), claim.brief()].map(|text| names.apply(text));
            details.push(Detail { tone: claim.tone(), text, brief, is_essential });
        }
    }

    // Each sentence is counted with a space after it.
    let cost = |text: &str| if text.is_empty() { 0 } else { text.chars().count() + 1 };
    let essential = |details: &[Detail]| -> usize {
        details.iter().filter(|detail| detail.is_essential).map(|detail| cost(&detail.text)).sum()
    };
    if essential(&details) + cost(&advice.text) > DETAIL_LIMIT + 1 {
        for detail in details.iter_mut().filter(|detail| detail.is_essential) {
            detail.text = std::mem::take(&mut detail.brief);
        }
    }
    advice.shorten(DETAIL_LIMIT.saturating_sub(essential(&details)));
    let mut room = (DETAIL_LIMIT + 1).saturating_sub(essential(&details) + cost(&advice.text));
    for detail in details {
        if detail.is_essential {
            caption.sentence(detail.tone, &detail.text);
        } else if let Some(text) = [detail.text, detail.brief].iter().find(|text| cost(text) <= room) {
            room -= cost(text);
            caption.sentence(detail.tone, text);
        }
    }
    caption
}

/// The two moments at which the advice and the claims are one thought: the first screen, and the loss of an only copy.
fn join_advice<S: From<Step>>(ranked: &mut Vec<&TableClaim>, advice: &mut Advice<S>, caption: &mut Caption) {
    if matches!(advice.claims[..], [TableClaim::File(_, FileFact::HadLastCopy(_))]) && ranked.len() > 1 {
        ranked.retain(|claim| !matches!(claim, TableClaim::Servers(_, ServerState::Killed)));
    }
    match (&ranked[..], &advice.claims[..]) {
        ([TableClaim::Cluster(ClusterFact::Holds { .. })], [])
            if advice.meant.is_some() && advice.text.chars().count() <= HEADLINE_LIMIT =>
        {
            caption.say(&std::mem::take(&mut advice.text));
        }
        ([TableClaim::Files(lost, Fate::Lost)], [TableClaim::File(file, FileFact::HadLastCopy(server))])
            if *lost == [file.as_str()] =>
        {
            advice.text = format!("{server} had its only copy: a single point of failure.");
        }
        ([TableClaim::Files(lost, Fate::Lost), ..], [TableClaim::File(file, FileFact::HadLastCopy(server))])
            if lost.len() > 1 && lost.contains(file) =>
        {
            advice.text = format!("{server} had the only copy of each: a single point of failure.");
            advice.wordings = vec![advice.text.clone(), String::new()];
        }
        _ => {}
    }
}
