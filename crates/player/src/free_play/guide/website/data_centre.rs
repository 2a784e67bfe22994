//! The designs, experiments and words of *Survive a data centre*.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::ZoneId;
use replicarium_table::advice::Situation;
use replicarium_table::redesign::Redesign;
use replicarium_table::website::{FEW, MANY};

use super::experiment::Experiment;
use crate::free_play::guide::WebsiteStep;
use crate::free_play::step::{Advice, Design, Layout, Step, TableStep, Trigger};

const A: ZoneId = ZoneId(0);
const B: ZoneId = ZoneId(1);
const C: ZoneId = ZoneId(2);

const ONE_BALANCER: Layout = Layout {
    title: "1 balancer",
    zones: &[A, A, B, B],
    balancers: &[0],
    instances: &[1, 2],
    primary: 1,
    coordinator: &[],
};
const STANDBY: Layout = Layout { title: "1 balancer + 1 standby", balancers: &[0, 1], ..ONE_BALANCER };
const ONE_ZONE: Layout = Layout { title: "Balancers in 1 zone", ..STANDBY };
const TWO_ZONES: Layout = Layout { title: "Balancers in 2 zones", balancers: &[0, 2], ..ONE_BALANCER };
const COORDINATOR_IN_TWO: Layout = Layout { title: "Coordinator in 2 zones", coordinator: &[0, 1, 3], ..TWO_ZONES };
const COORDINATOR_IN_THREE: Layout =
    Layout { title: "Coordinator in 3 zones", zones: &[A, A, B, B, C], coordinator: &[0, 4, 3], ..TWO_ZONES };
const FLAWED: Layout = Layout { balancers: &[0], ..COORDINATOR_IN_THREE };

pub(super) const PUZZLE: Design = Design { calls_per_second: MANY, has_one_copy: true, ..design(&FLAWED) };

const fn design(layout: &'static Layout) -> Design {
    Design {
        instances: 2,
        shares_load: true,
        calls_per_second: FEW,
        read_from: ReadTarget::Primary,
        waits_for_acks: true,
        has_one_copy: false,
        layout: Some(layout),
    }
}

/// What the headline is about before an experiment.
#[derive(Clone, Copy)]
pub(super) enum Subject {
    Balancer,
    SingleServers,
    Coordinator,
}

/// An experiment, and the words before and after it.
#[derive(Clone, Copy)]
pub(super) struct Script {
    pub(super) experiment: Experiment,
    pub(super) subject: Subject,
    pub(super) question: &'static str,
    /// Whether the words below are about a website that has survived.
    pub(super) survives: bool,
    pub(super) conclusion: &'static str,
    /// The button beside the conclusion, and the design to which it leads.
    pub(super) label: &'static str,
    pub(super) next: Design,
}

const KILL_BALANCER: Script = Script {
    experiment: Experiment { design: design(&ONE_BALANCER), trigger: Trigger::KillBalancer },
    subject: Subject::Balancer,
    question: "The website has two instances, and its file has four copies.",
    survives: false,
    conclusion: "Its instances are running, but the balancer was a single point of failure.",
    label: "Next: A standby",
    next: design(&ONE_BALANCER),
};
const KILL_WITH_STANDBY: Script = Script {
    experiment: Experiment { design: design(&STANDBY), trigger: Trigger::KillBalancer },
    subject: Subject::Balancer,
    question: "Does the website survive the same kill now?",
    survives: true,
    conclusion: "Visitors only had to wait. What if a whole data centre fails?",
    label: "Next: Zones",
    next: design(&ONE_ZONE),
};
const CUT_BALANCERS: Script = Script {
    experiment: Experiment { design: design(&ONE_ZONE), trigger: Trigger::CutPower(A) },
    subject: Subject::SingleServers,
    question: "But one zone has both balancers.",
    survives: false,
    conclusion: "The standby lost its power together with the balancer.",
    label: "Move the standby",
    next: design(&TWO_ZONES),
};
const CUT_ONE_BALANCER: Script = Script {
    experiment: Experiment { design: design(&TWO_ZONES), trigger: Trigger::CutPower(A) },
    subject: Subject::Balancer,
    question: "Now each zone has a balancer, an instance and the file.",
    survives: true,
    conclusion: "The coordinator named a new primary. But what if it fails too?",
    label: "Next: Who decides?",
    next: design(&COORDINATOR_IN_TWO),
};
const CUT_MAJORITY: Script = Script {
    experiment: Experiment { design: design(&COORDINATOR_IN_TWO), trigger: Trigger::CutPower(A) },
    subject: Subject::Coordinator,
    question: "So far it was outside both zones. A failover needs 2 of its 3 nodes.",
    survives: false,
    conclusion: "Without a majority, the coordinator names no new primary.",
    label: "Add a third zone",
    next: design(&COORDINATOR_IN_THREE),
};
const CUT_MINORITY: Script = Script {
    experiment: Experiment { design: design(&COORDINATOR_IN_THREE), trigger: Trigger::CutPower(A) },
    subject: Subject::Coordinator,
    question: "Now no zone has a majority of its own.",
    survives: true,
    conclusion: "Any two of the three zones have a majority, so no single one is needed.",
    label: "Next: Your turn",
    next: PUZZLE,
};

/// The script of a step's problem, and that of its cure. The first step has no cure yet.
pub(super) fn scripts(step: WebsiteStep) -> Option<[Script; 2]> {
    Some(match step {
        WebsiteStep::OneBalancer => [KILL_BALANCER; 2],
        WebsiteStep::BalancerStandby => [KILL_BALANCER, KILL_WITH_STANDBY],
        WebsiteStep::Zones => [CUT_BALANCERS, CUT_ONE_BALANCER],
        WebsiteStep::Majority => [CUT_MAJORITY, CUT_MINORITY],
        _ => return None,
    })
}

/// No command changes the number of the coordinator's nodes, so no scene can.
pub(super) fn restore_nodes(situation: &Situation<'_>) -> Option<Advice> {
    let nodes = COORDINATOR_IN_THREE.coordinator.len();
    if usize::from(situation.session.settings().coordinators) == nodes {
        return None;
    }
    let step = Step::Table(TableStep::Redesign(Redesign::Coordinator { nodes, servers: Vec::new() }));
    Some(Advice::with_step(
        format!("In this guide, the coordinator has {nodes} nodes."),
        format!("Use {nodes} nodes"),
        step,
    ))
}
