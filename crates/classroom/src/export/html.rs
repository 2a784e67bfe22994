//! One page for the teacher. It has no scripts and loads nothing.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Write as _;

use anyhow::Result;
use replicarium_engine::text::{quoted, visible};

use super::{Class, points, summary};
use crate::results::{Points, Row, Status};
use crate::text::count;

const STYLE: &str = include_str!("report.css");
const NO_WRONG_TRIES: &str = "This report can't tell which beliefs led to the missed criteria, because this copy of the \
    exercise has no wrong tries to compare with. They are left out of the npm package and other copies that students \
    can read. To see the beliefs, grade with the author's file. The built-in ones are in <code>exercises/</code> of \
    the source code.";

/// Checks the value of `--site`, and drops its fragment.
pub fn site_address(text: &str) -> Result<String, String> {
    if !["http://", "https://"].iter().any(|scheme| text.starts_with(scheme)) {
        return Err(format!("{} must begin with https:// or http://", quoted(text)));
    }
    Ok(text.split('#').next().unwrap_or(text).to_owned())
}

pub fn html(class: &Class<'_>, site: &str, ignored: usize) -> Result<String> {
    Ok(document(&class.exercise.title, &results(class, site, ignored)?))
}

pub(super) fn document(title: &str, body: &str) -> String {
    let title = escape(title);
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <title>{title}: class results</title>\n<style>\n{STYLE}</style>\n</head>\n<body>\n<main>\n<h1>{title}</h1>\n\
         {body}</main>\n</body>\n</html>\n"
    )
}

/// The charts and the students of one exercise.
pub(super) fn results(class: &Class<'_>, site: &str, ignored: usize) -> Result<String> {
    let mut page = String::new();
    let maximum = Points::whole(class.exercise.maximum());
    let mut scores: Vec<u32> =
        class.rows.iter().filter_map(|row| Some(row.score_out_of(maximum)?.rounded_down())).collect();
    scores.sort_unstable();
    write!(page, "<p>{}", summary(class.rows, "passed"))?;
    if let (Some(low), Some(high)) = (scores.get(scores.len().saturating_sub(1) / 2), scores.get(scores.len() / 2)) {
        let half = if (low + high) % 2 == 1 { ".5" } else { "" };
        write!(page, " The median score is {}{half} of {}.", u32::midpoint(*low, *high), class.exercise.maximum())?;
    }
    if ignored > 0 {
        write!(page, " Ignored {}.", count(ignored, "system file"))?;
    }
    page.push_str("</p>\n");
    let graded = scores.len();
    chart(&mut page, ("Scores", "Points"), &distribution(class, &scores), graded, "No submission was graded.")?;
    chart(&mut page, ("Most missed criteria", "Criterion"), &missed(class), graded, "No criterion was missed.")?;
    let beliefs = beliefs(class);
    let is_unknown = !class.exercise.criteria.is_empty() && class.exercise.wrong.is_empty();
    let none = if is_unknown {
        NO_WRONG_TRIES
    } else {
        "No submission matches a wrong answer or a wrong try of the exercise."
    };
    chart(&mut page, ("Most common wrong beliefs", "Belief"), &beliefs, graded, none)?;
    if is_unknown && !beliefs.is_empty() {
        writeln!(page, "<p>{NO_WRONG_TRIES}</p>")?;
    }
    students(&mut page, class, site)?;
    Ok(page)
}

/// A text for a page, with its control characters made visible.
pub(super) fn escape(text: &str) -> String {
    html_escape::encode_double_quoted_attribute(&visible(text)).into_owned()
}

/// How many students have each score, highest first. On a long scale, empty scores are left out.
fn distribution(class: &Class<'_>, scores: &[u32]) -> Vec<(String, usize)> {
    let maximum = class.exercise.maximum();
    let counts = (0..=maximum).rev().map(|score| (score, scores.iter().filter(|own| **own == score).count()));
    let shown = counts.filter(|(_, students)| *students > 0 || (maximum <= 20 && !scores.is_empty()));
    shown.map(|(score, students)| (format!("{score} of {maximum}"), students)).collect()
}

fn missed(class: &Class<'_>) -> Vec<(String, usize)> {
    let students = |id: &str| class.rows.iter().filter(|row| row.missed().any(|one| one.id == id)).count();
    ranked(class.criteria().into_iter().map(|(id, title)| (format!("{title} ({id})"), students(id))))
}

fn beliefs(class: &Class<'_>) -> Vec<(String, usize)> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for belief in class.rows.iter().flat_map(|row| &row.review.beliefs) {
        *counts.entry(belief.clone()).or_default() += 1;
    }
    ranked(counts.into_iter())
}

fn ranked(counts: impl Iterator<Item = (String, usize)>) -> Vec<(String, usize)> {
    let mut counts: Vec<_> = counts.filter(|(_, students)| *students > 0).collect();
    counts.sort_by_key(|(_, students)| Reverse(*students));
    counts
}

fn chart(page: &mut String, labels: (&str, &str), bars: &[(String, usize)], total: usize, empty: &str) -> Result<()> {
    let (heading, column) = labels;
    writeln!(page, "<h2>{heading}</h2>")?;
    if bars.is_empty() {
        writeln!(page, "<p>{empty}</p>")?;
        return Ok(());
    }
    writeln!(
        page,
        "<table class=\"chart\">\n<thead><tr><th>{column}</th><th colspan=\"2\">Students</th></tr></thead>"
    )?;
    page.push_str("<tbody>\n");
    for (label, students) in bars {
        let label = escape(label);
        let percent = (100 * students + total / 2) / total.max(1);
        writeln!(
            page,
            "<tr><th scope=\"row\">{label}</th><td class=\"short\">{students} ({percent}%)</td>\
             <td><div class=\"bar\" style=\"width: {percent}%\"></div></td></tr>"
        )?;
    }
    page.push_str("</tbody>\n</table>\n");
    Ok(())
}

fn students(page: &mut String, class: &Class<'_>, site: &str) -> Result<()> {
    writeln!(
        page,
        "<h2>Students</h2>\n<p>Links open the run at <code>{}</code>. Move back on its timeline to replay it.</p>\n\
         <table class=\"students\">\n\
         <thead><tr><th>Student</th><th>Points</th><th>Attempt</th><th>Details</th></tr></thead>\n<tbody>",
        escape(site)
    )?;
    for row in class.rows {
        let file = if row.label() == row.file { "" } else { &row.file };
        let replay = row.review.replay.as_ref().map_or_default(|replay| link(site, replay, "Replay"));
        writeln!(
            page,
            "<tr><th scope=\"row\">{}<small>{}</small></th><td class=\"short\">{}</td><td>{replay}</td><td>{}</td></tr>",
            escape(row.label()),
            escape(file),
            points(row),
            details(row, site)?
        )?;
    }
    page.push_str("</tbody>\n</table>\n");
    Ok(())
}

fn details(row: &Row, site: &str) -> Result<String> {
    let mut cell = String::new();
    if let Some(problem) = row.problem() {
        let problem = if row.status == Status::Missing { "Nothing was submitted" } else { problem };
        write!(cell, "<p>{}.</p>", escape(problem.trim_end_matches('.')))?;
    }
    for criterion in row.missed() {
        let run = row.review.counterexamples.iter().find(|(id, _)| *id == criterion.id);
        let run = run.map_or_default(|(_, run)| link(site, run, "See it fail"));
        write!(
            cell,
            "<p>Missed: {} {run}<small>{}</small></p>",
            escape(&criterion.title),
            escape(&criterion.feedback)
        )?;
    }
    for note in row.all_notes() {
        write!(cell, "<small>{}</small>", escape(note))?;
    }
    Ok(cell)
}

fn link(site: &str, link: &Result<String, String>, text: &str) -> String {
    match link {
        Ok(link) => format!("<a href=\"{}#{}\">{text}</a>", escape(site), escape(link)),
        Err(reason) => format!("<small>No link: {}</small>", escape(reason)),
    }
}
