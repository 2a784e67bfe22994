//! The two guides with a website. Each step compares two experiments, except for the last, which is a puzzle.
//!
//! The run pauses on each result, and only the visitor goes on. What is shown follows from the run's commands.

mod data_centre;
mod experiment;
mod layout;
mod puzzle;
mod scene;

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_stage::words::short_name;
use replicarium_table::advice::Situation;
use replicarium_table::claim::TableClaim;
use replicarium_table::claim::guide::GuideFact;
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::evidence::Evidence;
use replicarium_table::grid::service::Service;
use replicarium_table::verdicts::Verdict;
use replicarium_table::view::ControlScope;
use replicarium_table::website::{FEW, MANY, WEBSITE, WebsiteGuide};

use self::data_centre::{Script, Subject};
pub(crate) use self::experiment::OBSERVATION;
use self::experiment::{Experiment, Outcome};
pub(super) use self::puzzle::kill_each;
pub(crate) use self::puzzle::{Kill, with_kill};
use self::scene::{command_of, correction, fits, victim};
pub(super) use self::scene::{inspect, play as play_scene};
use super::{WebsiteStep, sample};
use crate::free_play::step::{Advice, Design, Scene, Step, Trigger};

const ONE_INSTANCE: Design = Design {
    instances: 1,
    shares_load: false,
    calls_per_second: FEW,
    read_from: ReadTarget::Nearest,
    waits_for_acks: true,
    has_one_copy: false,
    layout: None,
};
const STANDBY: Design = Design { instances: 2, ..ONE_INSTANCE };
const BUSY_STANDBY: Design = Design { calls_per_second: MANY, ..STANDBY };
const TWO_ACTIVE: Design = Design { shares_load: true, ..BUSY_STANDBY };
const THREE_ACTIVE: Design = Design { instances: 3, ..TWO_ACTIVE };
const NEAREST_COPY: Design = Design { waits_for_acks: false, ..THREE_ACTIVE };
const PRIMARY_COPY: Design = Design { read_from: ReadTarget::Primary, ..NEAREST_COPY };
const PUZZLE: Design = Design { has_one_copy: true, ..TWO_ACTIVE };

/// A caption of the visitor's moves the run on a little. It then still shows the result.
const SLACK: Span = Span::from_millis(100);

/// What the guide shows at one moment.
pub(crate) struct GuideFrame {
    /// None if the usual caption applies.
    fact: Option<ServiceFact>,
    pub(crate) advice: Advice,
    pub(crate) evidence: Evidence,
    pub(crate) pause: Option<Time>,
    pub(crate) shows_marks: bool,
    pub(crate) controls: ControlScope,
}

impl GuideFrame {
    pub(crate) fn new(fact: ServiceFact, advice: Advice, evidence: Evidence) -> Self {
        Self { fact: Some(fact), advice, evidence, pause: None, shows_marks: false, controls: ControlScope::Nothing }
    }

    /// The visitor has built something else, and so gets every control.
    fn off_script(advice: Advice) -> Self {
        let evidence = Evidence::default();
        Self { fact: None, advice, evidence, pause: None, shows_marks: true, controls: ControlScope::All }
    }

    /// The caption says one thing about the website. No bad news about a file is left out.
    pub(crate) fn replace_claims(&self, claims: &mut Vec<TableClaim>) {
        if let Some(fact) = self.fact.clone() {
            claims.retain(|claim| claim.is_bad_news() && !matches!(claim, TableClaim::OfService(..)));
            claims.push(TableClaim::OfService(WEBSITE.to_owned(), fact));
        }
    }
}

/// What the guide keeps between two pictures. None of it is saved.
#[derive(Clone, Default)]
pub(crate) struct Memory {
    /// Those of the step's problem and its cure.
    outcomes: Option<[Option<Outcome>; 2]>,
    kills: Option<Vec<Kill>>,
    hints: u8,
}

impl Memory {
    /// The run has changed.
    pub(crate) fn forget(&mut self, is_same_step: bool) {
        *self = Self { hints: if is_same_step { self.hints } else { 0 }, ..Self::default() };
    }

    pub(crate) fn add_hint(&mut self) {
        self.hints = self.hints.saturating_add(1);
    }

    pub(crate) fn show_all_hints(&mut self) {
        self.hints = u8::MAX;
    }

    pub(crate) fn keep_kills(&mut self, kills: Vec<Kill>) {
        self.kills = Some(kills);
    }
}

/// The experiment that shows a step's problem, and the one that shows its cure. The first step has no cure yet.
fn experiments(step: WebsiteStep) -> Option<[Experiment; 2]> {
    let of = |design, trigger| Experiment { design, trigger };
    Some(match step {
        WebsiteStep::OneInstance => [of(ONE_INSTANCE, Trigger::Kill); 2],
        WebsiteStep::Failover => [of(ONE_INSTANCE, Trigger::Kill), of(STANDBY, Trigger::Kill)],
        WebsiteStep::SharedLoad => [of(STANDBY, Trigger::MoreVisitors), of(BUSY_STANDBY, Trigger::ShareLoad)],
        WebsiteStep::SpareCapacity => [of(TWO_ACTIVE, Trigger::Kill), of(THREE_ACTIVE, Trigger::Kill)],
        WebsiteStep::Consistency => [of(NEAREST_COPY, Trigger::Write), of(PRIMARY_COPY, Trigger::Write)],
        _ => data_centre::scripts(step)?.map(|script| script.experiment),
    })
}

/// The design with which a step begins.
pub(super) fn first_design(step: WebsiteStep) -> Design {
    match (experiments(step), step.guide()) {
        (Some([problem, _]), _) => problem.design,
        (None, WebsiteGuide::Instances) => PUZZLE,
        (None, WebsiteGuide::DataCentre) => data_centre::PUZZLE,
    }
}

pub(super) fn moment(step: WebsiteStep, situation: &Situation<'_>, memory: &mut Memory) -> GuideFrame {
    if let Some(advice) = save_own_file(situation) {
        return GuideFrame::off_script(advice);
    }
    if step.guide() == WebsiteGuide::DataCentre
        && let Some(advice) = data_centre::restore_nodes(situation)
    {
        return GuideFrame::off_script(advice);
    }
    let Some([problem, cure]) = experiments(step) else {
        return puzzle::moment(step, situation, memory);
    };
    let Some((service, verdict)) =
        situation.grid.shown_service().and_then(|service| Some((service, situation.verdict(service)?)))
    else {
        return set_up(problem.design, situation);
    };
    let [of_problem, of_cure] =
        memory.outcomes.get_or_insert_with(|| [problem, cure].map(|experiment| experiment.outcome(situation.session)));
    let website = Website { step, situation, service, verdict };
    let is_current = |outcome: &&Outcome| outcome.is_latest && situation.session.now() <= outcome.end + SLACK;
    let before = of_problem.as_ref().map(|outcome| outcome.sample.clone());
    let mut samples = Vec::from_iter(before);
    let shown = if let Some(outcome) = of_cure.as_ref().filter(is_current) {
        if problem == cure {
            samples = vec![outcome.baseline.clone()];
        }
        website.observe(outcome, Evidence { samples, ..Evidence::default() }, website.after_cure())
    } else if let Some(outcome) = of_problem.as_ref().filter(is_current) {
        website.observe(outcome, Evidence::default(), website.after_problem())
    } else if problem != cure && website.has(cure.design) {
        Some(website.before(cure, Evidence { samples, live: Some(cure.title(None)), ..Evidence::default() }))
    } else if website.has(problem.design) {
        // The second step begins with the result of the first.
        samples.retain(|_| matches!(step, WebsiteStep::Failover | WebsiteStep::BalancerStandby));
        let live = if samples.is_empty() { None } else { Some(problem.title(None)) };
        Some(website.before(problem, Evidence { samples, live, ..Evidence::default() }))
    } else {
        None
    };
    shown.unwrap_or_else(|| set_up(problem.design, situation))
}

/// A kill of the guide may have taken the only copy of another file. After its undo, that file gets a second copy.
fn save_own_file(situation: &Situation<'_>) -> Option<Advice> {
    let is_sample =
        sample::row(situation).is_some_and(|row| situation.rescue.is_some_and(|rescue| rescue.file == row.name));
    if is_sample {
        return None;
    }
    situation
        .continue_rescue()
        .map(Advice::from_table)
        .filter(|advice| !matches!(advice.meant, Some(Command::Kill { .. })))
}

fn set_up(design: Design, situation: &Situation<'_>) -> GuideFrame {
    if sample::row(situation).is_none() && sample::create(situation).offer.is_none() {
        return GuideFrame::off_script(sample::create(situation));
    }
    let scene = Step::Scene(Scene { design, trigger: None, begins_step: false });
    GuideFrame::off_script(Advice::with_step(
        "This step needs another design. Your files stay.",
        "Set up this step",
        scene,
    ))
}

/// The website at one moment of a step.
struct Website<'a> {
    step: WebsiteStep,
    situation: &'a Situation<'a>,
    service: &'a Service,
    verdict: &'a Verdict,
}

/// The headline and the request beside a result.
struct Conclusion {
    fact: ServiceFact,
    advice: Advice,
}

fn go_on(text: &str, label: impl Into<String>, design: Design, trigger: Option<Trigger>) -> Advice {
    Advice::with_step(text, label, Step::Scene(Scene { design, trigger, begins_step: true }))
}

fn retry(text: &str, label: &str, design: Design, trigger: Option<Trigger>) -> Advice {
    Advice::with_step(text, label, Step::Scene(Scene { design, trigger, begins_step: false }))
}

impl Website<'_> {
    fn fact(&self) -> ServiceFact {
        ServiceFact::new(self.service, self.verdict, self.situation.session)
    }

    /// Whether the cluster has a design, or is about to.
    fn has(&self, design: Design) -> bool {
        fits(design, self.situation) || (correction(design, self.situation).is_none() && !self.situation.is_at_rest)
    }

    /// Asks for the action that starts an experiment.
    fn before(&self, experiment: Experiment, evidence: Evidence) -> GuideFrame {
        let advice = if fits(experiment.design, self.situation) { self.request(experiment) } else { None };
        let shows_marks =
            self.step <= WebsiteStep::Failover || (WebsiteStep::OneBalancer..=WebsiteStep::Zones).contains(&self.step);
        let fact = match (self.fact(), self.script(experiment)) {
            (ServiceFact::Runs { .. }, _) if self.step == WebsiteStep::Consistency => {
                ServiceFact::Reads(self.service.read_from)
            }
            (_, Some(script)) if self.verdict.serves_all() => ServiceFact::Guide(self.introduction(script.subject)),
            (fact, _) => fact,
        };
        GuideFrame { shows_marks, ..GuideFrame::new(fact, advice.unwrap_or_default(), evidence) }
    }

    fn script(&self, experiment: Experiment) -> Option<Script> {
        data_centre::scripts(self.step)?.into_iter().find(|script| script.experiment == experiment)
    }

    fn introduction(&self, subject: Subject) -> GuideFact {
        match subject {
            Subject::SingleServers if self.verdict.row.single_points.is_empty() => GuideFact::NoSinglePoint,
            Subject::Balancer | Subject::SingleServers => {
                GuideFact::BalancerOn(layout::balancer_servers(self.situation))
            }
            Subject::Coordinator => {
                let mut servers = self.situation.session.settings().coordinator_servers.clone();
                servers.sort_unstable();
                GuideFact::CoordinatorOn(servers)
            }
        }
    }

    fn scripted_request(&self, script: Script) -> Option<Advice> {
        let [_, cure] = data_centre::scripts(self.step)?;
        // This step begins with the result of the one before, and so asks for its cure at once.
        if self.step == WebsiteStep::BalancerStandby && script.experiment != cure.experiment {
            let command = correction(cure.experiment.design, self.situation)?;
            return Some(Advice::offer(
                "A standby takes the address once the balancer falls silent.",
                "Add a standby",
                command,
            ));
        }
        let command = command_of(script.experiment.trigger, self.situation)?;
        let label = match command {
            Command::Kill { server } => format!("Kill {server}"),
            Command::ZoneOutage { zone } => format!("Cut the power in {zone}"),
            _ => return None,
        };
        Some(Advice::offer(script.question, self.situation.grid.names.apply(label), command))
    }

    /// None if the run has had another result than the script.
    fn scripted_conclusion(&self, script: Script, begins_step: bool) -> Option<Conclusion> {
        let fact = match (script.survives, script.experiment.trigger) {
            (false, _) if self.verdict.is_down() => self.fact(),
            (true, Trigger::CutPower(zone)) if self.verdict.serves_all() => {
                ServiceFact::Guide(GuideFact::SurvivedOutage(zone))
            }
            (true, _) if self.verdict.serves_all() => {
                ServiceFact::Guide(GuideFact::TookAddress(layout::address_holder(self.situation)?))
            }
            _ => return None,
        };
        let scene = Step::Scene(Scene { design: script.next, trigger: None, begins_step });
        Some(Conclusion { fact, advice: Advice::with_step(script.conclusion, script.label, scene) })
    }

    fn request(&self, experiment: Experiment) -> Option<Advice> {
        if let Some(script) = self.script(experiment) {
            return self.scripted_request(script);
        }
        let Experiment { design, trigger } = experiment;
        let command = command_of(trigger, self.situation)?;
        let row = sample::row(self.situation)?;
        let server = victim(self.situation)?;
        let kill = |text: &str| Advice::offer(text, format!("Kill {server}"), command.clone());
        Some(match (self.step, trigger) {
            (WebsiteStep::OneInstance, _) => {
                kill(&format!("The file has {} copies, but the website has one instance.", row.contents().count()))
            }
            (WebsiteStep::Failover, _) if design == ONE_INSTANCE => Advice::from_table(self.situation.add_instance(
                self.service,
                2,
                "A standby is a second instance that waits.",
            )?),
            (WebsiteStep::Failover, _) => kill("Does the website survive the same kill now?"),
            (_, Trigger::MoreVisitors) => Advice::offer("What if more visitors come?", "More visitors", command),
            (_, Trigger::ShareLoad) => Advice::offer("A standby does nothing for speed.", "Share the load", command),
            (_, Trigger::Kill) => kill(&format!("Can the others serve everyone if {server} dies?")),
            (_, Trigger::Write) => retry(
                "Replicas now get changes in the background. Does everyone see one at once?",
                &format!("Change {}", short_name(&row.name)),
                design,
                Some(trigger),
            ),
            (_, Trigger::KillBalancer | Trigger::CutPower(_)) => return None,
        })
    }

    /// Shows an experiment, and then its result. None if that is not the one that the step explains.
    fn observe(&self, outcome: &Outcome, mut evidence: Evidence, conclusion: Option<Conclusion>) -> Option<GuideFrame> {
        let now = self.situation.session.now();
        let Conclusion { fact, advice } = if now < outcome.end {
            evidence.live = Some(outcome.sample.title.clone());
            Conclusion { fact: self.meanwhile(outcome), advice: Advice::default() }
        } else {
            evidence.samples.push(outcome.sample.clone());
            evidence.stale_read.clone_from(&outcome.stale_read);
            conclusion?
        };
        Some(GuideFrame { pause: Some(outcome.end.max(now)), ..GuideFrame::new(fact, advice, evidence) })
    }

    fn meanwhile(&self, outcome: &Outcome) -> ServiceFact {
        let is_outage_felt = self.situation.monitor.is_some_and(|monitor| monitor.visitors.is_outage_felt());
        let primary = sample::row(self.situation).and_then(|row| row.primary);
        match (self.fact(), primary) {
            (ServiceFact::Down, _) if !is_outage_felt => ServiceFact::Guide(GuideFact::Unanswered),
            (ServiceFact::Runs { .. }, Some(primary)) if outcome.stale_read.is_some() => {
                ServiceFact::Guide(GuideFact::WritesTo(primary))
            }
            (ServiceFact::Runs { .. }, _) if outcome.sample.has_write => ServiceFact::Reads(self.service.read_from),
            (fact, _) => fact,
        }
    }

    fn after_problem(&self) -> Option<Conclusion> {
        if let Some([problem, _]) = data_centre::scripts(self.step) {
            return self.scripted_conclusion(problem, false);
        }
        let fact = self.fact();
        let (fact, advice) = match (self.step, &fact) {
            (WebsiteStep::SharedLoad, ServiceFact::Overloaded { .. }) => {
                (fact, self.request(Experiment { design: BUSY_STANDBY, trigger: Trigger::ShareLoad })?)
            }
            (WebsiteStep::SpareCapacity, ServiceFact::Overloaded { .. }) => {
                (fact, retry("Two instances had no spare capacity.", "Try 3 instances", THREE_ACTIVE, None))
            }
            (WebsiteStep::Consistency, ServiceFact::Runs { .. }) => {
                let text = "What if every read goes to the primary?";
                let advice = retry(text, "Read from the primary", PRIMARY_COPY, Some(Trigger::Write));
                (ServiceFact::Guide(GuideFact::StaleRead), advice)
            }
            _ => return None,
        };
        Some(Conclusion { fact, advice })
    }

    fn after_cure(&self) -> Option<Conclusion> {
        if let Some([_, cure]) = data_centre::scripts(self.step) {
            return self.scripted_conclusion(cure, true);
        }
        let fact = self.fact();
        let (fact, advice) = match (self.step, &fact) {
            (WebsiteStep::OneInstance, ServiceFact::Down) => {
                (fact, go_on("Its only instance was a single point of failure.", "Next: Failover", ONE_INSTANCE, None))
            }
            (WebsiteStep::Failover, ServiceFact::TookOver(_)) => {
                let text = "Visitors only had to wait. What if more of them come?";
                (fact, go_on(text, "Next: More visitors", STANDBY, Some(Trigger::MoreVisitors)))
            }
            (WebsiteStep::SharedLoad, ServiceFact::Shared(_)) => {
                let label = format!("Next: Kill {}", victim(self.situation)?);
                (fact, go_on("What if one of them dies?", label, TWO_ACTIVE, Some(Trigger::Kill)))
            }
            (WebsiteStep::SpareCapacity, ServiceFact::Runs { active, .. }) => {
                let text = "The third instance was spare capacity, which is now used up.";
                (
                    ServiceFact::Guide(GuideFact::Copes(active.clone())),
                    go_on(text, "Next: Consistency", NEAREST_COPY, None),
                )
            }
            (WebsiteStep::Consistency, ServiceFact::Runs { .. }) => {
                let text = "The trip to the primary is the price of consistency.";
                (ServiceFact::Guide(GuideFact::NoStaleRead), go_on(text, "Next: Your turn", PUZZLE, None))
            }
            _ => return None,
        };
        Some(Conclusion { fact, advice })
    }
}
