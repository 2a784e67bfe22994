//! The steps of the website's guide.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, CopyCount, ServiceOption};
use replicarium_stage::words::short_name;
use replicarium_table::advice::service::{NOT_TRIED, send_visitors, share_load};
use replicarium_table::advice::{Advice, Situation, Step};
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::grid::row::FileRow;
use replicarium_table::grid::service::{InstanceState, Service};
use replicarium_table::monitor::Monitor;
use replicarium_table::origin::given;
use replicarium_table::verdicts::Verdict;
use replicarium_table::website::MANY;

use super::{Guide, WebsiteStep, is_settled, sample};

/// The visitors feel a kill or a write within this time.
const EFFECT: Span = Span::from_millis(400);

/// The website at one moment.
struct Website<'a> {
    now: &'a Situation<'a>,
    service: &'a Service,
    monitor: &'a Monitor,
    verdict: &'a Verdict,
}

/// Whether the visitor has seen the step's problem, so that its cure comes next.
pub(super) fn shows_problem(step: WebsiteStep, now: &Situation<'_>) -> bool {
    Website::of(now).is_some_and(|website| match step {
        WebsiteStep::SpareCapacity => website.verdict.is_overloaded() && website.last_kill().is_some(),
        WebsiteStep::SinglePoints => website.file().is_some_and(|row| {
            row.wanted == Some(CopyCount::Exactly(1)) && (row.contents().count() == 1 || now.is_at_rest)
        }),
        _ => false,
    })
}

pub(super) fn is_done(step: WebsiteStep, guide: &Guide, now: &Situation<'_>) -> bool {
    let Some(website) = Website::of(now) else { return false };
    let Website { service, monitor, verdict, .. } = website;
    let has_acted = !guide.commands(now).is_empty();
    let copes_with_many = service.calls_per_second >= MANY && verdict.serves_all();
    match step {
        WebsiteStep::OneInstance => {
            service.wanted > 1 || (verdict.is_down() && service.ready() == 0 && website.last_kill().is_some())
        }
        WebsiteStep::Failover => {
            has_acted && matches!(ServiceFact::succession(service, now.session), Some(ServiceFact::TookOver(_)))
        }
        WebsiteStep::SharedLoad => copes_with_many,
        WebsiteStep::SpareCapacity => {
            has_acted && copes_with_many && website.last_kill().is_some() && website.has_felt_action()
        }
        WebsiteStep::Consistency => {
            let first = guide.commands(now).first();
            let has_seen_old_text =
                monitor.visitors.last_old_text.zip(first).is_some_and(|(old, first)| old >= first.at);
            // If the copies are close to each other, no visitor may ever see one.
            let has_tried_twice =
                guide.commands(now).len() > 1 && ends_with_two_writes(now) && website.has_felt_action();
            (has_seen_old_text || has_tried_twice) && !now.has_requests()
        }
        WebsiteStep::SinglePoints => {
            guide.has_seen_problem
                && verdict.row.verdict == ServiceVerdict::Up
                && verdict.row.single_points.is_empty()
                && website.file().is_some_and(|row| row.wanted != Some(CopyCount::Exactly(1)))
        }
        WebsiteStep::Finished => has_acted,
    }
}

pub(super) fn prompt(step: WebsiteStep, guide: &Guide, now: &Situation<'_>) -> Advice {
    let Some(website) = Website::of(now) else {
        let add = now.grid.new_website().map(|add| Advice::offer("This guide needs a website.", "Add a website", add));
        return add.unwrap_or_default();
    };
    if let Some(advice) =
        website.undo_kill(step).or_else(|| now.end_outage(website.service)).or_else(|| now.continue_rescue())
    {
        return advice;
    }
    if website.service.calls_per_second == 0 {
        return send_visitors(website.service);
    }
    match step {
        WebsiteStep::OneInstance => website.kill_only_instance(),
        WebsiteStep::Failover => website.fail_over(),
        WebsiteStep::SharedLoad => website.share_many("Now what if more visitors come?").unwrap_or_default(),
        WebsiteStep::SpareCapacity => website.kill_under_load(guide),
        WebsiteStep::Consistency => website.write_while_reading(guide),
        WebsiteStep::SinglePoints => website.remove_every_mark(guide),
        WebsiteStep::Finished => {
            Advice::with_step(format!("No mark is left. {NOT_TRIED}"), "Finish the guide", Step::Recap)
        }
    }
}

fn ends_with_two_writes(now: &Situation<'_>) -> bool {
    given(now.session).rev().take(2).filter(|command| matches!(command, Command::Write { .. })).count() == 2
}

impl<'a> Website<'a> {
    fn of(now: &'a Situation<'a>) -> Option<Self> {
        let service = now.grid.shown_service()?;
        let monitor = now.monitor?;
        Some(Self { now, service, monitor, verdict: now.verdict(service)? })
    }

    fn file(&self) -> Option<&'a FileRow> {
        self.now.grid.row(self.service.reads.as_ref()?)
    }

    fn last_kill(&self) -> Option<ServerId> {
        if let Command::Kill { server } = given(self.now.session).next_back()? { Some(*server) } else { None }
    }

    fn has_felt_action(&self) -> bool {
        let session = self.now.session;
        session.commands().last().is_none_or(|last| session.now() >= last.at + EFFECT)
    }

    fn undo_kill(&self, step: WebsiteStep) -> Option<Advice> {
        if !self.now.can_undo {
            return None;
        }
        let server = self.last_kill()?;
        match step {
            WebsiteStep::Failover if self.service.wanted == 1 => {
                let text = format!("The only instance on {server} was a single point of failure.");
                let was_hit =
                    self.verdict.is_down() || ServiceFact::succession(self.service, self.now.session).is_some();
                if was_hit { Some(Advice::with_step(text, "Undo, and save it", Step::UndoKill)) } else { None }
            }
            WebsiteStep::SpareCapacity if self.verdict.is_overloaded() && self.service.shares_load => {
                Some(Advice::with_step("There was no spare capacity.", "Undo, and add capacity", Step::UndoKill))
            }
            _ => None,
        }
    }

    /// Offers to kill an active instance, if possible one that takes no primary with it.
    fn kill(&self, text: &str) -> Advice {
        let active = self.service.servers(InstanceState::Active);
        let server = active.into_iter().rev().min_by_key(|server| self.now.grid.leads_a_file(*server));
        server.map(|server| Advice::offer(text, format!("Kill {server}"), Command::Kill { server })).unwrap_or_default()
    }

    fn kill_only_instance(&self) -> Advice {
        match self.file().map(|row| row.contents().count()) {
            Some(copies @ 2..) => {
                self.kill(&format!("The file has {copies} copies, but the website has one instance."))
            }
            _ => self.kill("The website has one instance."),
        }
    }

    fn fail_over(&self) -> Advice {
        if self.service.shares_load {
            let standby = self.service.with_option(ServiceOption::active_standby());
            return Advice::offer("This step needs an instance that waits.", "Use a standby", standby);
        }
        let standby = self.now.add_instance(self.service, 2, "A standby is a second instance that waits.");
        standby.unwrap_or_else(|| self.kill("Does the website survive now?"))
    }

    /// The next step towards many visitors, whom two instances share. None if they do.
    fn share_many(&self, question: &str) -> Option<Advice> {
        let service = self.service;
        if service.calls_per_second < MANY {
            return Some(Advice::offer(question, "More visitors", service.with_traffic(MANY)));
        }
        if service.ready() < 2 && self.now.awaits_instance(service) {
            return Some(Advice::default());
        }
        if let Some(advice) = self.now.end_overload(service) {
            return Some(advice);
        }
        match self.now.add_instance(service, 2, "This step needs a second instance.") {
            None if !service.shares_load => Some(share_load(service)),
            second => second,
        }
    }

    fn kill_under_load(&self, guide: &Guide) -> Advice {
        if let Some(advice) = self.share_many("This step needs many visitors.") {
            return advice;
        }
        if !guide.commands(self.now).is_empty() && self.last_kill().is_some() && !self.has_felt_action() {
            return Advice::hint("Watch the chart.");
        }
        if !guide.has_seen_problem {
            return self.kill("What if one of them dies?");
        }
        let spare = self.now.add_instance(self.service, 3, "Two instances are busy, so add a third.");
        spare.unwrap_or_else(|| self.kill("Can the other two cope now?"))
    }

    fn write_while_reading(&self, guide: &Guide) -> Advice {
        let Self { now, service, .. } = self;
        if now.has_requests() {
            return Advice::default();
        }
        let Some(row) = sample::row(now) else { return sample::create(now) };
        let name = short_name(&row.name);
        if service.reads.as_ref() != Some(&row.name) {
            let reads = service.with_option(ServiceOption::Reads(Some(row.name.clone())));
            return Advice::offer("This step changes the website's file.", format!("Read {name}"), reads);
        }
        if let Some(advice) = self.share_many("This step needs many visitors.") {
            return advice;
        }
        if service.read_from == ReadTarget::Primary {
            let nearest = service.with_option(ServiceOption::ReadFrom(ReadTarget::Nearest));
            let has_coped = guide.commands(now).is_empty() && self.last_kill().is_some();
            let result = if has_coped { "The spare capacity was enough." } else { "" };
            return Advice::offer("Could reads be quicker?", "Read the nearest copy", nearest).after(result);
        }
        let was_write = matches!(guide.commands(now).last().map(|timed| &timed.command), Some(Command::Write { .. }));
        if !is_settled(row, now) || (was_write && !self.has_felt_action()) {
            return Advice::default();
        }
        let active = service.servers(InstanceState::Active);
        if let Some(server) = row.free_servers().find(|server| active.contains(server)) {
            return Advice::offer(
                "Each instance needs a copy nearby.",
                format!("Copy it to {server}"),
                row.copy_to(server),
            );
        }
        if let Some(server) = row.primary.filter(|primary| service.servers(InstanceState::Free).contains(primary)) {
            return Advice::offer(
                "The primary's server has no instance yet.",
                "Add an instance",
                service.start_on(server),
            );
        }
        let text =
            if was_write { "Change it again, and watch the chart." } else { "Does everyone see a change at once?" };
        Advice::offer(text, format!("Change {name}"), sample::change(row))
    }

    fn remove_every_mark(&self, guide: &Guide) -> Advice {
        let Some(row) = self.file() else { return self.write_while_reading(guide) };
        if guide.has_seen_problem {
            let cure = self.now.remove_mark(self.service, self.verdict).unwrap_or_else(|| self.now.second_copy(row));
            // It is the visitor's turn, so the advice only points at the cure.
            return Advice { offer: None, ..cure }.after("Remove every mark.");
        }
        if row.wanted == Some(CopyCount::Exactly(1)) {
            return Advice::default();
        }
        if let Some(rule) = self.now.grid.write_rules.iter().flat_map(|rules| &rules.changed).next() {
            let text = format!("This step doesn't go with the rule “{}”.", rule.label);
            return Advice::offer(text, "Drop the rule", rule.reset.clone());
        }
        let one_copy = Command::SetCopies { file: row.name.clone(), copies: CopyCount::Exactly(1), server: None };
        let text = if guide.commands(self.now).is_empty() && !ends_with_two_writes(self.now) {
            "A visitor got the old text after another got the new one. That breaks consistency."
        } else {
            "What if the file has only one copy?"
        };
        Advice::offer(text, "Next: one copy", one_copy)
    }
}
