//! Questions about the run: what is asked, and what would be true if an answer were right.

use replicarium_course::{Field, Kind, Manuscript};
use yew::prelude::*;

use super::draft::question as blank;
use super::facts::conditions;
use super::fields::{Sheet, change};

pub(super) fn draw(sheet: &Sheet<'_>) -> Html {
    let is_lesson = sheet.editor.draft.kind() == Kind::Lesson;
    let list = if is_lesson { "happened" } else { "question" };
    let count = sheet.manuscript().entries(list).len();
    html! {
        <section key="questions" class="sheet" aria-labelledby="sheet-questions">
            <h2 key="head" id="sheet-questions">{ "What you ask" }</h2>
            <p key="says">{ "You give no key of right answers. Say of each answer what would be true if it were right; the engine finds out, in every variant." }</p>
            if is_lesson {
                { question(sheet, "predict", "Before the run goes on: a prediction", false) }
                <div key="observe" class="entry">
                    <div key="head" class="entry-head"><h3>{ "What to watch" }</h3></div>
                    { sheet.area("observe.text", "What the learner is to look at", "Markdown.", 3) }
                    <div key="row" class="beside">
                        { sheet.line("observe.until", "The run goes on to", "Such as 2 s.") }
                        { sheet.line("observe.speed", "At the speed", "Such as 1/50.") }
                    </div>
                    { sheet.findings("observe.speed") }
                </div>
            }
            <div key="entries" class="entries">{ for (1..=count).map(|number| {
                let title = if is_lesson { format!("Question {number} on what happened") } else { format!("Question {number}") };
                question(sheet, &format!("{list}[{number}]"), &title, count > 1)
            }) }</div>
            { sheet.button("One more question", "question-add", "", move || change(move |manuscript| {
                let id = format!("{list}-{}", manuscript.entries(list).len() + 1);
                manuscript.push(list, blank(&id));
            })) }
        </section>
    }
}

fn question(sheet: &Sheet<'_>, path: &str, title: &str, may_go: bool) -> Html {
    let own = |field: &str| format!("{path}.{field}");
    let manuscript = sheet.manuscript();
    let id = manuscript.said(&own("id")).to_owned();
    let count = manuscript.entries(&own("answer")).len();
    let answers = own("answer");
    html! {
        <div key={path.to_owned()} class="entry">
            <div key="head" class="entry-head"><h3>{ title }</h3>if may_go { { sheet.remover("Take this question away", path) } }</div>
            { sheet.line(&own("ask"), "What is asked", "") }
            { sheet.line(&own("time"), "The run stands at", "Counted from when the learner enters, such as 800 ms.") }
            if manuscript.get(&own("moment")).is_some() {
                <p key="moment" class="quiet-note">{ "This question asks for a moment on the track. Its file says which; it stays as it is." }</p>
            }
            <ol key="answers" class="answers">{ for (1..=count).map(|number| answer(sheet, &format!("{answers}[{number}]"), &id, count > 2)) }</ol>
            if count > 0 {
                { sheet.button("One more answer", &format!("{}-add", super::fields::id_of(&answers)), "", move || {
                    let answers = answers.clone();
                    change(move |manuscript| add_answer(manuscript, &answers))
                }) }
            }
            if let Some(fault) = sheet.fault(path) {
                <p key="fault" class="amiss">{ fault }</p>
            }
            { sheet.findings(&format!("question {id}")) }
        </div>
    }
}

fn answer(sheet: &Sheet<'_>, path: &str, question: &str, may_go: bool) -> Html {
    let own = |field: &str| format!("{path}.{field}");
    let id = sheet.manuscript().said(&own("id")).to_owned();
    let is_asked = !sheet.manuscript().entries(&own("expect")).is_empty();
    let right = sheet.editor.known.right.get(&(question.to_owned(), id)).filter(|_| is_asked);
    let (class, told) = match right {
        Some(true) => ("right", "✓ right in this run"),
        Some(false) => ("wrong", "✕ wrong in this run"),
        None => ("", "not judged yet"),
    };
    html! {
        <li key={path.to_owned()} class={class}>
            <div key="head" class="entry-head"><span class="standing" data-testid={format!("{}-standing", super::fields::id_of(path))}>{ told }</span>if may_go { { sheet.remover("Take this answer away", path) } }</div>
            { sheet.line(&own("text"), "Answer", "") }
            { conditions(sheet, &own("expect"), "It is right if") }
            { sheet.area(&own("because"), "Why it is right or wrong", "Shown to whoever chose it.", 2) }
            if right != Some(&true) {
                { sheet.line(&own("belief"), "What one believes who chooses it though it is wrong", "") }
            }
            { sheet.line(&own("see"), "The moment that decides it", "The page goes there, such as 345 ms.") }
        </li>
    }
}

fn add_answer(manuscript: &mut Manuscript, answers: &str) {
    let entries = manuscript.entries(answers);
    let is_free = |id: &String| !entries.iter().any(|one| one.get("id").is_some_and(|own| own.said() == id));
    let id = ('a'..='z').map(String::from).find(is_free).unwrap_or_else(|| "z".to_owned());
    let entry = Field::table([("id", Field::Text(id)), ("text", Field::text("")), ("because", Field::text(""))]);
    manuscript.push(answers, entry);
}
