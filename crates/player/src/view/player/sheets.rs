//! The dialogs that ask before work is lost, and the one that ends the guide.

use replicarium_engine::text::listed;
use yew::prelude::*;

use super::{Message, Player};
use crate::action::Action;
use crate::board::backup::{RESTORE, RestorePreview};
use crate::free_play::advice::{Rescue, Step};
use crate::free_play::guide::pairs::Trial;
use crate::story::list;
use crate::view::dialog::Dialog;

pub(crate) enum Sheet {
    Restore,
    /// A new backup would drop these files, which no server has.
    Replace(Vec<String>),
    Pairs(Vec<Trial>),
    Undo(Option<Rescue>),
}

pub(super) fn draw(sheet: &Sheet, ctx: &Context<Player>, preview: &RestorePreview) -> Html {
    let (title, content) = match sheet {
        Sheet::Restore => ("Restore the backup", restore(ctx, preview)),
        Sheet::Replace(files) => ("Replace the backup?", replace(ctx, files)),
        Sheet::Pairs(trials) => ("Any two kills", pairs(ctx, trials)),
        Sheet::Undo(rescue) => ("Undo a captioned action?", undo(ctx, rescue.clone())),
    };
    html! { <Dialog {title} closed={ctx.link().callback(|()| Message::Sheet(None))}>{ content }</Dialog> }
}

fn button(ctx: &Context<Player>, id: &'static str, label: String, message: impl Fn() -> Message + 'static) -> Html {
    let onclick = ctx.link().batch_callback(move |_| vec![Message::Sheet(None), message()]);
    html! { <button type="button" data-testid={id} {onclick}>{ label }</button> }
}

fn restore(ctx: &Context<Player>, preview: &RestorePreview) -> Html {
    let line = |class: &'static str, effect: &str, files: &[String]| {
        (!files.is_empty()).then(|| html! { <p {class}>{ format!("{effect} {}.", listed(files)) }</p> })
    };
    html! {
        <>
            <p>{ "A restore takes every file back to the time of the backup." }</p>
            if *preview == RestorePreview::default() { <p>{ "No file has changed since." }</p> }
            { line("good", "It brings back", &preview.recovered) }
            { line("bad", "It undoes your newer writes of", &preview.reverted) }
            { line("bad", "It deletes what the backup lacks:", &preview.removed) }
            <div class="actions">{ button(ctx, "restore-confirm", preview.label(), || Message::Act(Action::Give(RESTORE))) }</div>
        </>
    }
}

fn replace(ctx: &Context<Player>, files: &[String]) -> Html {
    html! {
        <>
            <p>{ "This page keeps one backup, so a new one replaces the old one." }</p>
            <p class="bad">{ format!("Only the old one has {}.", listed(files)) }</p>
            <div class="actions">{ button(ctx, "replace-confirm", "Replace it".to_owned(), || Message::Follow(Step::ReplaceBackup)) }</div>
        </>
    }
}

fn pairs(ctx: &Context<Player>, trials: &[Trial]) -> Html {
    let item = |Trial { killed, lost }: &Trial| {
        let (class, result) = if lost.is_empty() {
            ("good", "nothing lost".to_owned())
        } else {
            ("bad", format!("{} lost", list(lost, 2, "files")))
        };
        html! { <li>{ listed(killed) }{ ": " }<span {class}>{ result }</span></li> }
    };
    let failure = trials.iter().find(|trial| !trial.lost.is_empty());
    html! {
        <>
            if let Some(Trial { killed, lost }) = failure {
                <p data-testid="pairs-verdict">
                    <b class="bad">{ format!("Killing {} would lose {}.", listed(killed), listed(lost)) }</b>
                    { " Change your cluster, wait for the new copies, and try again." }
                </p>
            } else {
                <p data-testid="pairs-verdict"><b class="good">{ "Every file survives any two kills." }</b>{ " You have finished the guide." }</p>
                <div class="actions">
                    <a class="button next" href="#/course" data-testid="guide-course">{ "Take the course" }</a>
                    { button(ctx, "guide-search", "Try to break it".to_owned(), || Message::Search(true)) }
                    { button(ctx, "guide-demo", "Make a demo".to_owned(), || Message::MakeDemo) }
                </div>
            }
            <p>{ "The page killed each pair of servers at once, in a copy of your cluster. The backup doesn't count." }</p>
            <ul class="pairs">{ for trials.iter().map(item) }</ul>
        </>
    }
}

fn undo(ctx: &Context<Player>, rescue: Option<Rescue>) -> Html {
    html! {
        <>
            <p>{ "A demo is one run without undos. It would leave out the captions that you have added since your last action." }</p>
            <p>{ "To show both outcomes, share this demo first. Or keep the action, and repeat the story with another file." }</p>
            <div class="actions">{ button(ctx, "undo-confirm", "Undo anyway".to_owned(), move || Message::ConfirmUndo(rescue.clone())) }</div>
        </>
    }
}
