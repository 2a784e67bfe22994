//! The grading criteria, chosen from the facts of the run.

use replicarium_course::{Fact, Field, Manuscript};
use yew::prelude::*;

use super::facts::conditions;
use super::fields::{Form, change, sentence};
use super::{Message, facts};

/// The most facts that are offered as buttons.
const OFFERED: usize = 6;

/// The properties that an audit can require: the format's keyword and a title.
const AUDITED: [(&str, &str); 4] = [
    ("data", "No single fault loses a file"),
    ("reads", "No single fault stops reads"),
    ("writes", "No single fault stops writes"),
    ("services", "No single fault stops a service"),
];

pub(super) fn draw(form: &Form<'_>) -> Html {
    let count = form.manuscript().entries("criterion").len();
    html! {
        <section key="criteria" class="editor-part" aria-labelledby="sheet-criteria">
            <h2 key="head" id="sheet-criteria">{ "Grading criteria" }</h2>
            <p key="says">{ "Choose conditions that are true of your run but not of others. Every attempt is graded against them." }</p>
            { offered(form) }
            { audited(form) }
            <div key="entries" class="entries">{ for (1..=count).map(|number| criterion(form, number)) }</div>
            if let Some(fault) = form.fault("criterion") {
                <p key="fault" class="field-error">{ fault }</p>
            }
            { form.findings("criterion") }
        </section>
    }
}

/// A button for each fact that is true only because of the teacher's actions.
fn offered(form: &Form<'_>) -> Html {
    if !form.editor.draft.has_run() {
        return html! { <p key="offered" class="quiet-note">{ "Import a run first. You can then choose from the conditions that are true in it." }</p> };
    }
    let asked: Vec<String> = (1..=form.manuscript().entries("criterion").len())
        .flat_map(|number| form.manuscript().entries(&format!("criterion[{number}].expect")))
        .map(facts::says)
        .collect();
    let is_new = |fact: &&Fact| fact.is_so && !fact.is_so_anyway && !asked.contains(&fact.condition.says());
    let rows = form.editor.known.facts.iter().filter(is_new).take(OFFERED).enumerate().map(|(index, fact)| {
        let says = fact.condition.says();
        let title = title_of(&says);
        let entry = Field::entry(&fact.condition.text());
        let label = title.clone();
        let onclick = form.link.callback(move |_: MouseEvent| {
            let title = title.clone();
            let entry = entry.clone();
            change(move |manuscript| add(manuscript, &title, ("expect", Field::List(entry.into_iter().collect()))))
        });
        html! { <li key={says.clone()}><button type="button" class="fact" data-testid={format!("fact-{index}")} {onclick}><span aria-hidden="true">{ "+" }</span>{ label }</button></li> }
    });
    let rows: Vec<Html> = rows.collect();
    html! {
        <div key="offered" class="offered">
            <h3 key="head">{ "True only because of your actions" }</h3>
            if rows.is_empty() {
                <p key="none" class="quiet-note">{ if form.editor.work.is_some() { "Running the simulation…" } else { "No more suggestions. Everything that is true in your run is already required, or would be true anyway." } }</p>
            } else {
                <ul key="rows">{ for rows }</ul>
            }
            <div key="ways" class="button-row">
                { form.button("Something else…", "criterion-add", "", || change(|manuscript| add(manuscript, "", ("expect", Field::List(Vec::new()))))) }
                { form.button("All guarantees hold", "criterion-invariants", "", || change(|manuscript| {
                    add(manuscript, "The cluster breaks none of its guarantees", ("invariants", Field::Plain("true".to_owned())));
                })) }
                { form.button("Try every single fault", "audit-run", "", || Message::Audit) }
            </div>
        </div>
    }
}

/// The effect of single faults on the cluster at the end of the run.
fn audited(form: &Form<'_>) -> Html {
    if form.editor.kept.is_empty() {
        return Html::default();
    }
    let rows = form.editor.kept.iter().filter_map(|(word, harm)| {
        let title = AUDITED.iter().find(|(known, _)| known == word).map(|(_, title)| *title)?;
        let word = (*word).to_owned();
        let onclick = form.link.callback(move |_: MouseEvent| {
            let audit = Field::table([
                ("keeps", Field::List(vec![Field::text(&word)])),
                ("faults", Field::Plain("1".to_owned())),
            ]);
            change(move |manuscript| add(manuscript, title, ("audit", audit)))
        });
        let found = harm.as_ref().map_or_else(|| "True in your run.".to_owned(), |harm| format!("False in your run: {harm}"));
        Some(html! {
            <li key={title}><button type="button" class="fact" {onclick}><span aria-hidden="true">{ "+" }</span><span>{ title }<small>{ found }</small></span></button></li>
        })
    });
    html! { <ul key="audited" class="audited" data-testid="audited">{ for rows }</ul> }
}

fn criterion(form: &Form<'_>, number: usize) -> Html {
    let path = format!("criterion[{number}]");
    let own = |field: &str| format!("{path}.{field}");
    let manuscript = form.manuscript();
    let id = manuscript.said(&own("id"));
    let audit = manuscript.entries(&own("audit.keeps"));
    html! {
        <div key={path.clone()} class="entry" data-testid={format!("criterion-{number}")}>
            <div key="head" class="entry-head"><h3>{ format!("Criterion {number}") }</h3>{ form.remover("Remove this criterion", &path) }</div>
            { form.line(&own("title"), "Text shown to the learner", "") }
            if manuscript.get(&own("expect")).is_some() {
                { conditions(form, &own("expect"), "Met when") }
            }
            if manuscript.said(&own("invariants")) == "true" {
                <p key="invariants" class="quiet-note">{ "Met when no invariant is violated." }</p>
            }
            if !audit.is_empty() {
                <p key="audit" class="quiet-note">{ format!("Met when no single fault affects {}. Cutting a client’s own link doesn’t count.", audit.iter().map(Field::said).collect::<Vec<_>>().join(", ")) }</p>
            }
            if manuscript.get(&own("tolerates")).is_some() {
                <p key="tolerates" class="quiet-note">{ format!("Met when the design tolerates the failure of any {} of its {}.", manuscript.said(&own("tolerates.any")), manuscript.said(&own("tolerates.of"))) }</p>
            }
            { already(form, &own("already")) }
            { form.line(&own("because"), "Feedback when it is not met", "Hint at the reason without giving away the solution.") }
            <div key="row" class="beside">
                { form.number(&own("points"), "Points", "Usually 1.") }
                { form.number(&own("seeds.from"), "From seed", "To require it across many seeds…") }
                { form.number(&own("seeds.to"), "To seed", "…for example, 1 to 20.") }
            </div>
            if let Some(fault) = form.fault(&path) {
                <p key="fault" class="field-error">{ fault }</p>
            }
            { form.findings(&format!("criterion {id}")) }
        </div>
    }
}

/// The checkbox for a criterion that holds even if nothing is done, and so only counts together with the others.
fn already(form: &Form<'_>, path: &str) -> Html {
    let checked = form.manuscript().said(path) == "true";
    let path = path.to_owned();
    let id = super::fields::id_of(&path);
    let onchange =
        form.link.callback(move |_: Event| {
            let path = path.clone();
            change(move |manuscript| {
                if checked { manuscript.remove(&path) } else { manuscript.set(&path, Field::Plain("true".to_owned())) }
            })
        });
    html! {
        <label key="already" class="already">
            <input key="box" {id} type="checkbox" {checked} {onchange} />
            <span key="says">{ "This is true even if the learner does nothing, so it only counts together with the other criteria." }</span>
        </label>
    }
}

/// Adds a criterion, copying the examiner's commands from the first one.
fn add(manuscript: &mut Manuscript, title: &str, (key, judged): (&str, Field)) {
    let id = free_id(manuscript, title);
    let examined = manuscript.get("criterion[1].at").cloned();
    let mut entry =
        vec![("id".to_owned(), Field::Text(id)), ("title".to_owned(), Field::text(title)), (key.to_owned(), judged)];
    entry.extend(examined.map(|commands| ("at".to_owned(), commands)));
    manuscript.push("criterion", Field::Table(entry));
}

/// Turns a condition's description into a title. A leading file name is not capitalized.
fn title_of(says: &str) -> String {
    let begins_with_name = says.split(' ').next().is_some_and(|word| word.contains('.'));
    if begins_with_name { says.to_owned() } else { sentence(says).trim_end_matches('.').to_owned() }
}

/// Derives a unique criterion ID from a title.
fn free_id(manuscript: &Manuscript, title: &str) -> String {
    let plain = |letter: char| if letter.is_ascii_alphanumeric() { letter.to_ascii_lowercase() } else { ' ' };
    let plain: String = title.chars().map(plain).collect();
    let words: Vec<&str> = plain.split_whitespace().take(4).collect();
    let base: String =
        if words.is_empty() { "criterion".to_owned() } else { words.join("-").chars().take(32).collect() };
    let is_taken =
        |id: &str| manuscript.entries("criterion").iter().any(|one| one.get("id").is_some_and(|own| own.said() == id));
    let numbered = (2..).map(|number| format!("{base}-{number}"));
    core::iter::once(base.clone()).chain(numbered).find(|id| !is_taken(id)).unwrap_or(base)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_criterion_gets_a_unique_id_and_the_examiners_commands() {
        let mut manuscript = Manuscript::new([]);
        let safe = || ("expect", Field::List(Field::entry("verdict = \"safe\"").into_iter().collect()));
        add(&mut manuscript, "notes.txt is safe, at last", safe());
        manuscript.set("criterion[1].at", Field::List(vec![Field::text("x")]));
        add(&mut manuscript, "notes.txt is safe, at last", safe());
        assert_eq!(manuscript.said("criterion[1].id"), "notes-txt-is-safe");
        assert_eq!(manuscript.said("criterion[2].id"), "notes-txt-is-safe-2");
        assert_eq!(manuscript.said("criterion[2].at[1]"), "x");
        assert_eq!(title_of("the epoch is 2"), "The epoch is 2");
        assert_eq!(title_of("notes.txt is safe"), "notes.txt is safe");
    }
}
