//! Draws the dialogs that ask before work is lost, and those of the guides.

use replicarium_engine::text::listed;
use replicarium_table::view::verbatim::verbatim;
use replicarium_table::view::{SERVICE_VIEWS, ServiceViews};
use replicarium_table::website::WebsiteGuide;
use yew::prelude::*;

use super::screen::Screen;
use crate::free_play::guide::{LaterSteps, Topic, later};
use crate::parsed;
use crate::parts::part;
use crate::player::dialog::Sheet;
use crate::player::message::Control;
use crate::player::task::{self, Decide};
use crate::view::{backup_question, overwrite_question};

#[derive(Clone, Copy)]
pub(crate) struct GuidePart {
    pub(super) steps: LaterSteps,
    pub(super) draw: fn(&Screen<'_>, &Sheet) -> Html,
    pub(super) services: ServiceViews,
}

part!(pub(crate) GUIDE: GuidePart in guide = {
    for guide in WebsiteGuide::ALL {
        parsed::GUIDES.take(guide.slug());
    }
    GuidePart { steps: later::STEPS, draw, services: SERVICE_VIEWS }
});

part!(pub(super) TASKS: Decide in tasks = {
    // A backup and a new design change the scenario's settings.
    replicarium_scenario::load_reader();
    task::decide
});

pub(super) fn title(sheet: &Sheet) -> &'static str {
    match sheet {
        Sheet::Restore(_) => backup_question::RESTORE_TITLE,
        Sheet::Replace(_) => backup_question::REPLACE_TITLE,
        Sheet::Overwrite(_) => overwrite_question::TITLE,
        Sheet::Steps(_) => "Open a step",
        Sheet::Recap | Sheet::WebsiteRecap(_) => "What you saw",
        Sheet::Leave { .. } => "Leave your files behind?",
    }
}

fn draw(screen: &Screen<'_>, sheet: &Sheet) -> Html {
    let buttons: Html = sheet.controls().into_iter().map(|control| screen.button(control, false)).collect();
    let question = match sheet {
        Sheet::Steps(current) => return steps(screen, sheet, *current),
        Sheet::Recap => return recap(buttons),
        Sheet::WebsiteRecap(WebsiteGuide::Instances) => return website_recap(buttons),
        Sheet::WebsiteRecap(WebsiteGuide::DataCentre) => return data_centre_recap(buttons),
        Sheet::Restore(preview) => backup_question::restore(preview),
        Sheet::Replace(files) => backup_question::replace(files),
        Sheet::Overwrite(uploads) => overwrite_question::draw(uploads.iter().map(|upload| upload.name.as_str())),
        Sheet::Leave { files, is_saved, .. } => html! {
            <>
                <p>{ "This opens another run, which doesn't have what you wrote here." }</p>
                <p>{ verbatim(&format!("You wrote {}.", listed(files))) }</p>
                if *is_saved {
                    <p>{ "What you wrote is saved in the lab, under “Your runs”." }</p>
                } else {
                    <p class="bad">{ "What you wrote is not saved, and Undo won't bring it back." }</p>
                }
            </>
        },
    };
    html! { <>{ question }<div class="actions">{ buttons }</div></> }
}

fn steps(screen: &Screen<'_>, sheet: &Sheet, current: Topic) -> Html {
    let item = |(control, topic): (Control, &Topic)| {
        let is_current = *topic == current;
        html! { <li aria-current={is_current.then_some("step")}>{ screen.button(control, is_current) }</li> }
    };
    html! {
        <>
            <ol class="guide-steps">{ for sheet.controls().into_iter().zip(current.steps()).map(item) }</ol>
            <p class="guide-keys">{ "Press → or Page Down to continue, and ← or Page Up to undo." }</p>
        </>
    }
}

/// The course's first two lessons repeat the guide, so this leads to the third.
fn recap(buttons: Html) -> Html {
    html! {
        <>
            <ul class="recap" tabindex="-1" autofocus=true data-testid="recap">
                <li><b>{ "Redundancy" }</b>{ " removes a single point of failure." }</li>
                <li>
                    <b>{ "Failover" }</b>{ " replaces a dead primary. " }
                    <a href="#/course/failover" data-testid="guide-failover">{ "Watch a standby take over" }</a>
                </li>
                <li>
                    <b>{ "Replication" }</b>{ " copies every change, even mistakes. " }
                    <a href="#/course/redundancy-for-speed" data-testid="guide-load">{ "Watch replicas share the load" }</a>
                </li>
                <li><b>{ "Backups" }</b>{ " undo mistakes." }</li>
            </ul>
            <div class="actions">
                <a class="button next" href="#/website" data-testid="guide-website">{ "Next: Keep a website up" }</a>
                <a class="button" href="#/course/single-points" data-testid="guide-course">{ "Continue in the course" }</a>
                { buttons }
            </div>
        </>
    }
}

fn website_recap(buttons: Html) -> Html {
    html! {
        <>
            <ul class="recap" tabindex="-1" autofocus=true data-testid="recap">
                <li>{ "A " }<b>{ "standby" }</b>{ " takes over once a failure is noticed." }</li>
                <li>{ "Instances that " }<b>{ "share the load" }</b>{ " serve more visitors, and need spare capacity for a failure." }</li>
                <li>{ "The " }<b>{ "nearest copy" }</b>{ " is quick, but may be behind." }</li>
                <li>{ "A file with one copy is a " }<b>{ "single point of failure" }</b>{ ", however many instances read it." }</li>
            </ul>
            <div class="actions">
                <a class="button next" href="#/data-centre" data-testid="guide-data-centre">{ "Next: Survive a data centre" }</a>
                <a class="button" href="#/course/keep-the-website-up" data-testid="guide-challenge">{ "A graded challenge" }</a>
                { buttons }
            </div>
        </>
    }
}

fn data_centre_recap(buttons: Html) -> Html {
    html! {
        <>
            <ul class="recap" tabindex="-1" autofocus=true data-testid="recap">
                <li>{ "A lone " }<b>{ "load balancer" }</b>{ " is a single point of failure. A standby can take over its address." }</li>
                <li>{ "The servers of a " }<b>{ "zone" }</b>{ " fail together, so each part needs a spare in another zone." }</li>
                <li>{ "A failover needs a " }<b>{ "majority" }</b>{ " of the coordinator. With two zones, one holds that majority, so it takes a third." }</li>
            </ul>
            <div class="actions">
                <a class="button next" href="#/course/survive-a-data-centre" data-testid="guide-challenge">{ "Next: A graded challenge" }</a>
                { buttons }
            </div>
        </>
    }
}
