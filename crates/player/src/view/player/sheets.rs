//! Draws the dialogs that ask before work is lost, and the one that ends the guide.

use replicarium_engine::text::listed;
use yew::prelude::*;

use super::screen::Screen;
use crate::board::backup::RestorePreview;
use crate::free_play::guide::pairs::{Trial, Trials};
use crate::parts::{part, with_reader};
use crate::player::dialog::Sheet;
use crate::player::task::{TASKS, Tasks};
use crate::story::list;

#[derive(Clone, Copy)]
pub(super) struct GuidePart {
    pub(super) tasks: Tasks,
    pub(super) draw: fn(&Screen<'_>, &Sheet) -> Html,
}

part!(pub(super) GUIDE: GuidePart in guide = with_reader(GuidePart { tasks: TASKS, draw }));

pub(super) fn title(sheet: &Sheet) -> &'static str {
    match sheet {
        Sheet::Restore(_) => "Restore the backup",
        Sheet::Replace(_) => "Replace the backup?",
        Sheet::Pairs(_) => "Any two kills",
        Sheet::Undo(_) => "Undo a captioned action?",
    }
}

fn draw(screen: &Screen<'_>, sheet: &Sheet) -> Html {
    let buttons: Html = sheet.controls().into_iter().map(|control| screen.button(control, false)).collect();
    let question = match sheet {
        Sheet::Pairs(trials) => return pairs(trials, buttons),
        Sheet::Restore(preview) => restore(preview),
        Sheet::Replace(files) => html! {
            <>
                <p>{ "This page keeps one backup, so a new one replaces the old one." }</p>
                <p class="bad">{ format!("Only the old one has {}.", listed(files)) }</p>
            </>
        },
        Sheet::Undo(_) => html! {
            <>
                <p>{ "A demo is one run without undos. It would leave out the captions that you have added since your last action." }</p>
                <p>{ "To show both outcomes, share this demo first. Or keep the action, and repeat the story with another file." }</p>
            </>
        },
    };
    html! { <>{ question }<div class="actions">{ buttons }</div></> }
}

fn restore(preview: &RestorePreview) -> Html {
    let line = |class: &'static str, effect: &str, files: &[String]| {
        (!files.is_empty()).then(|| html! { <p {class}>{ format!("{effect} {}.", listed(files)) }</p> })
    };
    html! {
        <>
            <p>{ "A restore takes every file back to the time of the backup." }</p>
            if *preview == RestorePreview::default() { <p>{ "No file has changed since." }</p> }
            { line("good", "It brings back", &preview.recovered) }
            { line("bad", "It undoes your newer writes of", &preview.reverted) }
            { line("bad", "It deletes the files that are not in the backup:", &preview.removed) }
        </>
    }
}

fn pairs(trials: &Trials, buttons: Html) -> Html {
    let item = |Trial { killed, lost }: &Trial| {
        let (class, result) = if lost.is_empty() {
            ("good", "nothing lost".to_owned())
        } else {
            ("bad", format!("{} lost", list(lost, 2, "files")))
        };
        html! { <li>{ listed(killed) }{ ": " }<span {class}>{ result }</span></li> }
    };
    html! {
        <>
            if let Some(Trial { killed, lost }) = trials.failure() {
                <p data-testid="pairs-verdict">
                    <b class="bad">{ format!("Killing {} would lose {}.", listed(killed), listed(lost)) }</b>
                    { " Change your cluster, wait for the new copies, and try again." }
                </p>
            } else {
                <p data-testid="pairs-verdict"><b class="good">{ "Every file survives any two kills." }</b>{ " You have finished the guide." }</p>
                <div class="actions">
                    <a class="button next" href="#/course" data-testid="guide-course">{ "Take the course" }</a>
                    { buttons }
                </div>
            }
            <p>{ "The page killed each pair of servers at once, in a copy of your cluster. The backup doesn't count." }</p>
            <ul class="pairs">{ for trials.all.iter().map(item) }</ul>
        </>
    }
}
