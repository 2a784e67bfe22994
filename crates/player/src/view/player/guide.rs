//! The prompt of free play: the guide's bar, the caption, and the button that follows the advice.

use replicarium_engine::world::CommandError;
use yew::prelude::*;

use super::sheets::{self, Sheet};
use super::{Message, Notice, Player};
use crate::action::Action;
use crate::board::backup::{RESTORE, RestorePreview};
use crate::free_play::advice::{Rescue, Step};
use crate::free_play::guide::{Guide, LaterSteps, Topic, later, pairs};
use crate::parts::{part, with_reader};
use crate::run::{Run, Table};
use crate::view::caption::parts_with;
use crate::view::terms::explained;
use crate::view::{board, loading};

#[derive(Clone, Copy)]
struct Later {
    steps: LaterSteps,
    follow: fn(&mut Player, &Context<Player>, Step),
    sheet: fn(&Sheet, &Context<Player>, &RestorePreview) -> Html,
}

part!(LATER: Later in guide = with_reader(Later { steps: later::STEPS, follow: Player::follow_later, sheet: sheets::draw }));

pub(super) fn prompt(ctx: &Context<Player>, run: &Run, table: &Table, offer_place: &NodeRef) -> Html {
    let explain = ctx.link().callback(Message::Notice);
    html! {
        <div class="prompt">
            <p class="caption">
                <span aria-live="polite" aria-atomic="true" data-testid="caption">{ parts_with(run.caption(), |text| explained(text, &explain)) }</span>
                { " " }
                <strong aria-live="polite" aria-atomic="true" data-testid="suggestion">{ explained(&table.advice.text, &explain) }</strong>
            </p>
            { bar(ctx, run.guide().topic) }
            <div class="offer" tabindex="-1" ref={offer_place}>{ board::offer(&table.advice, &ctx.link().callback(Message::Follow)) }</div>
        </div>
    }
}

fn bar(ctx: &Context<Player>, topic: Topic) -> Option<Html> {
    let place = format!("{} of {}: {}", topic.number()?, Topic::STEPS.len(), topic.title());
    Some(html! {
        <div class="guide" role="group" aria-label="Guide">
            <div aria-hidden="true">{ for Topic::STEPS.map(|step| html! { <i class={(step <= topic).then_some("is-reached")} /> }) }</div>
            <span aria-live="polite" data-testid="guide-step">{ place }</span>
            <button type="button" aria-label="Skip the guide" data-testid="guide-skip" onclick={ctx.link().callback(|_| Message::SkipGuide)}>{ "Skip" }</button>
        </div>
    })
}

impl Player {
    pub(super) fn follow(&mut self, ctx: &Context<Self>, step: Step) {
        self.notice = None;
        self.keep_focus();
        match step {
            Step::Give(command) => self.act(ctx, Action::Give(command)),
            Step::Rescue(rescue) => self.ask_to_undo(ctx, Some(rescue)),
            Step::BackToNow => drop(ctx.props().run.change(|run| run.seek_share(1.0))),
            _ => self.awaited_step = Some(step),
        }
    }

    /// The offer's button comes and goes. From its place, one Tab leads to the next offer.
    fn keep_focus(&self) {
        if let Some(place) = self.offer_place.cast::<web_sys::HtmlElement>()
            && place.matches(":focus-within") == Ok(true)
        {
            place.focus().ok();
        }
    }

    /// Continues with whatever has waited for the later steps, once they have arrived.
    pub(super) fn continue_guide(&mut self, ctx: &Context<Self>) {
        let run = &ctx.props().run;
        if let Some(later) = LATER.get() {
            if run.read(Run::lacks_later_steps) == Some(true) {
                run.change(|run| run.set_later_steps(later.steps));
            }
            if let Some(step) = self.awaited_step.take() {
                (later.follow)(self, ctx, step);
            }
        }
        let guide = run.read(Run::guide).unwrap_or_default();
        if std::mem::replace(&mut self.saved_guide, guide) != guide {
            self.save(ctx);
        }
    }

    fn follow_later(&mut self, ctx: &Context<Self>, step: Step) {
        let run = &ctx.props().run;
        let refusal = |error: CommandError| format!("That isn't possible: {error}.");
        let preview = run.read(|run| self.restore_preview(run)).unwrap_or_default();
        let result = match step {
            Step::WriteTwice(file) => run.change(|run| run.write_twice(&file).map_err(refusal)),
            Step::BackUp if !preview.recovered.is_empty() => return self.ask(Sheet::Replace(preview.recovered)),
            Step::BackUp | Step::ReplaceBackup => run.change(Run::back_up),
            Step::Restore if preview.undoes_writes() => return self.ask(Sheet::Restore),
            Step::Restore => return self.act(ctx, Action::Give(RESTORE)),
            Step::TryPairs => return self.try_pairs(ctx),
            Step::Give(_) | Step::Rescue(_) | Step::BackToNow => None,
        };
        if let Some(Err(sentence)) = result {
            return self.show_notice(ctx, sentence);
        }
        self.leave_story(ctx);
        self.is_playing = true;
        self.save(ctx);
    }

    fn ask(&mut self, question: Sheet) {
        self.sheet = Some(question);
    }

    fn restore_preview(&self, run: &Run) -> RestorePreview {
        self.table(run).map(|table| RestorePreview::of(run.view(), &table.board)).unwrap_or_default()
    }

    fn try_pairs(&mut self, ctx: &Context<Self>) {
        ctx.props().run.change(|run| {
            let Some(table) = run.table() else { return };
            let trials = pairs::try_all(run.session(), &table.board);
            if trials.iter().all(|trial| trial.lost.is_empty()) {
                run.set_guide(Guide::at(Topic::Finished, run.session().given()));
            }
            self.sheet = Some(Sheet::Pairs(trials));
        });
    }

    pub(super) fn ask_to_undo(&mut self, ctx: &Context<Self>, rescue: Option<Rescue>) {
        if ctx.props().run.read(Run::is_last_action_captioned) == Some(true) {
            self.sheet = Some(Sheet::Undo(rescue));
        } else {
            self.undo(ctx, rescue);
        }
    }

    pub(super) fn undo(&mut self, ctx: &Context<Self>, rescue: Option<Rescue>) {
        self.sheet = None;
        ctx.props().run.change(|run| match rescue {
            Some(rescue) => run.begin_rescue(rescue),
            None => run.undo(),
        });
        self.save(ctx);
        ctx.props().notify.emit(Notice::Action("undo", None));
    }

    /// The open dialog, or the download that it or the guide waits for.
    pub(super) fn guide_dialog(&self, ctx: &Context<Self>, run: &Run) -> Option<Html> {
        if let Some(later) = LATER.get() {
            return self.sheet.as_ref().map(|sheet| (later.sheet)(sheet, ctx, &self.restore_preview(run)));
        }
        let is_needed = self.sheet.is_some() || self.awaited_step.is_some() || run.lacks_later_steps();
        is_needed.then(|| html! { <div class="awaited">{ loading::wait_for(&LATER, ctx.link().callback(|()| Message::Loaded)) }</div> })
    }
}
