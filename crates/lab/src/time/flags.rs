//! Clickable flags above the track, for violated guarantees and the two marks of each loss.

use replicarium_engine::sim::Time;
use replicarium_session::Session;
use replicarium_session::analysis::{Causality, Loss};
use yew::prelude::*;

use crate::act::{Act, PlaybackAct};
use crate::labels;
use crate::time::track::Scale;
use crate::violations::ViolationView;

/// Flags of the same kind are merged if they are closer than this, in percent of the track.
const APART_PERCENT: f64 = 1.8;
/// The maximum number of flags that a merged flag describes individually.
const DESCRIBED_LIMIT: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// The loss of an acknowledged write became unavoidable.
    Unavoidable,
    /// The write was lost.
    Lost,
    /// An invariant was violated.
    Violation,
}

impl Kind {
    fn class(self) -> &'static str {
        match self {
            Self::Unavoidable => "certain",
            Self::Lost => "carried-out",
            Self::Violation => "promise",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Flag {
    pub(crate) at: Time,
    pub(crate) kind: Kind,
    pub(crate) text: String,
}

/// A run's flags in time order, from the same data as the space-time diagram and the list of invariants.
pub(crate) fn flags(session: &Session, causality: &Causality, broken: &[ViolationView]) -> Vec<Flag> {
    let losses = causality.losses().iter().flat_map(|loss| loss_flags(session, causality, loss));
    let promises = broken.iter().map(|one| Flag {
        at: one.at,
        kind: Kind::Violation,
        text: format!("A guarantee was violated. {}", one.sentence),
    });
    let mut flags: Vec<Flag> = losses.chain(promises).filter(|flag| flag.at >= session.start()).collect();
    flags.sort();
    flags.dedup();
    flags
}

/// The two flags of a loss, or one if the same event made it unavoidable and caused it.
fn loss_flags(session: &Session, causality: &Causality, loss: &Loss) -> Vec<Flag> {
    let name = format!("{} {}", session.file_name(loss.file), loss.version);
    let at = |event| causality.event(session, event).map(|found| found.at);
    let certain = if loss.certain == loss.carried_out { None } else { at(loss.certain) };
    let certain =
        certain.map(|at| Flag { at, kind: Kind::Unavoidable, text: format!("The loss of {name} became unavoidable.") });
    let lost = at(loss.carried_out).map(|at| Flag { at, kind: Kind::Lost, text: format!("{name} was lost.") });
    certain.into_iter().chain(lost).collect()
}

/// Draws a track's flags. Each is a button that seeks to its time.
pub(crate) fn draw(flags: &[Flag], scale: Scale, act: &Callback<Act>) -> Html {
    // Merge overlapping flags into one that describes them all.
    let mut groups: Vec<(&Flag, Vec<&str>)> = Vec::new();
    for flag in flags {
        match groups.last_mut() {
            Some((first, texts))
                if first.kind == flag.kind && scale.percent(flag.at) - scale.percent(first.at) < APART_PERCENT =>
            {
                texts.push(&flag.text);
            }
            _ => groups.push((flag, vec![&flag.text])),
        }
    }
    let flags = groups.into_iter().enumerate().map(|(place, (flag, texts))| {
        let more = texts.len().saturating_sub(DESCRIBED_LIMIT);
        let more = if more == 0 { String::new() } else { format!(" And {more} more.") };
        let texts = texts.into_iter().take(DESCRIBED_LIMIT).collect::<Vec<_>>().join(" ");
        let label = format!("{}: {texts}{more}", labels::clock(flag.at, scale.start));
        let onclick = {
            let act = act.clone();
            let at = flag.at;
            Callback::from(move |_: MouseEvent| act.emit(Act::Playback(PlaybackAct::Seek(at))))
        };
        html! {
            <button key={place} type="button" class={classes!("flag", flag.kind.class())} data-flag={flag.kind.class()}
                style={format!("left:{:.2}%", scale.percent(flag.at))} title={label.clone()} aria-label={format!("{label} Go to this moment.")} {onclick}></button>
        }
    });
    html! { <div key="flags" class="flags" role="group" aria-label="Losses and violated guarantees">{ for flags }</div> }
}
