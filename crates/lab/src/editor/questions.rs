//! The questions about the run, and the conditions under which each answer is correct.

use replicarium_course::Kind;
use yew::prelude::*;

use super::edit::Edit;
use super::facts::conditions;
use super::fields::Form;
use super::state::Message;

pub(super) fn draw(form: &Form<'_>) -> Html {
    let is_lesson = form.editor.draft().kind() == Kind::Lesson;
    let list = if is_lesson { "happened" } else { "question" };
    let count = form.manuscript().entries(list).len();
    html! {
        <section key="questions" class="editor-part" aria-labelledby="sheet-questions">
            <h2 key="head" id="sheet-questions">{ "Questions" }</h2>
            <p key="says">{ "You don’t write an answer key. For each answer, give the condition that makes it correct, and the simulator checks it in every variant." }</p>
            if is_lesson {
                { question(form, "predict", "Prediction, before the run continues", false) }
                <div key="observe" class="entry">
                    <div key="head" class="entry-head"><h3>{ "What to watch" }</h3></div>
                    { form.area("observe.text", "What the learner should look at", "Markdown.", 3) }
                    { form.line("observe.until", "Run until", "For example, 2 s. The run pauses before each fault, and the student causes it.") }
                </div>
            }
            <div key="entries" class="entries">{ for (1..=count).map(|number| {
                let title = if is_lesson { format!("Follow-up question {number}") } else { format!("Question {number}") };
                question(form, &format!("{list}[{number}]"), &title, count > 1)
            }) }</div>
            { form.button("Add a question", "question-add", "", Message::Edit(Edit::AddQuestion(list))) }
        </section>
    }
}

fn question(form: &Form<'_>, path: &str, title: &str, is_removable: bool) -> Html {
    let own = |field: &str| format!("{path}.{field}");
    let manuscript = form.manuscript();
    let id = manuscript.said(&own("id")).to_owned();
    let count = manuscript.entries(&own("answer")).len();
    let answers = own("answer");
    html! {
        <div key={path.to_owned()} class="entry">
            <div key="head" class="entry-head"><h3>{ title }</h3>if is_removable { { form.remover("Remove this question", path) } }</div>
            { form.line(&own("ask"), "Question text", "") }
            { form.line(&own("time"), "Pause the run at", "Measured from the start of the run. For example, 800 ms.") }
            if manuscript.get(&own("moment")).is_some() {
                <p key="moment" class="quiet-note">{ "This question asks for a moment on the timeline. That moment can only be changed in the file." }</p>
            }
            <ol key="answers" class="answers">{ for (1..=count).map(|number| answer(form, &format!("{answers}[{number}]"), &id, count > 2)) }</ol>
            if count > 0 {
                { form.button("Add an answer", &format!("{}-add", super::fields::id_of(&answers)), "", Message::Edit(Edit::AddAnswer(answers.clone()))) }
            }
            if let Some(fault) = form.fault(path) {
                <p key="fault" class="field-error">{ fault }</p>
            }
            { form.findings(&format!("question {id}")) }
        </div>
    }
}

fn answer(form: &Form<'_>, path: &str, question: &str, is_removable: bool) -> Html {
    let own = |field: &str| format!("{path}.{field}");
    let id = form.manuscript().said(&own("id")).to_owned();
    let is_asked = !form.manuscript().entries(&own("expect")).is_empty();
    let right = if is_asked { form.editor.known.right.get(&(question.to_owned(), id)) } else { None };
    let (class, verdict) = match right {
        Some(true) => ("right", "✓ correct in this run"),
        Some(false) => ("wrong", "✕ incorrect in this run"),
        None => ("", "not checked yet"),
    };
    html! {
        <li key={path.to_owned()} class={class}>
            <div key="head" class="entry-head"><span class="standing" data-testid={format!("{}-standing", super::fields::id_of(path))}>{ verdict }</span>if is_removable { { form.remover("Remove this answer", path) } }</div>
            { form.line(&own("text"), "Answer", "") }
            { conditions(form, &own("expect"), "Correct when") }
            { form.area(&own("because"), "Explanation", "Shown to learners who choose this answer.", 2) }
            if right != Some(&true) {
                { form.line(&own("belief"), "The misconception behind this answer, if it is wrong", "") }
            }
            { form.line(&own("see"), "Deciding moment", "The page jumps to this time. For example, 345 ms.") }
        </li>
    }
}
