//! Compares the ledger's verdicts with what real clients get from a copy of the world, while faults are in effect.
//!
//! Every client reads every file through the protocol. A read takes time, so a verdict is wrong only if the reads
//! contradict it and the ledger repeats it after every step until they have ended.

use std::collections::BTreeMap;

use replicarium_engine::check::{Acknowledged, CopyHealth, Oracle as _};
use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Copy, ReadsAnywhere};
use replicarium_engine::sim::{ClientId, Content, LinkQuality, NodeId, OperationId, Time};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, EventKind, ReadFrom, World};
use replicarium_session::Session;

use super::model::{Failure, failure};

/// The name of this check.
pub const CHECK: &str = "verdicts-match-reads";
/// The length of the first pass over all files, in timing units. Doubtful files are then examined one by one.
const FIRST_LOOK_UNITS: u64 = 5;
/// How many full timeouts clients wait before a file counts as unreadable.
const ROUNDS: usize = 3;

/// What the ledger says of a file at one moment.
struct Claim {
    row: LedgerRow,
    acknowledged: Option<Acknowledged>,
    /// Whether an earlier write was lost, which says nothing about the last one.
    has_earlier_loss: bool,
    has_checksums: bool,
}

impl Claim {
    /// Whether this answer confirms the verdict. At least one client must get such an answer.
    fn is_confirmed_by(&self, found: Option<&Copy>) -> bool {
        let content = found.and_then(|copy| copy.content.as_ref());
        let is_current =
            found.is_some_and(|copy| self.is_acknowledged(copy) || Some(copy.version) > self.row.acknowledged);
        let is_corrupt = content.is_some_and(Content::is_corrupt);
        match self.row.verdict {
            Verdict::Safe => is_current && content.is_some() && !is_corrupt,
            // Without checksums a client gets the corrupt copy, which the ledger has to name.
            Verdict::AtRisk if is_corrupt => {
                is_current
                    && !self.has_checksums
                    && (self.lists(CopyHealth::Corrupt) || self.row.reason.contains("is corrupt"))
            }
            Verdict::AtRisk => is_current && content.is_some(),
            Verdict::Deleted => content.is_none(),
            Verdict::Unavailable | Verdict::LostAcknowledged | Verdict::LostUnacknowledged | Verdict::Pending => true,
        }
    }

    /// Whether no client may get an answer like this one.
    fn is_refuted_by(&self, found: Option<&Copy>) -> bool {
        let is_sound = |copy: &&Copy| !copy.content.as_ref().is_some_and(Content::is_corrupt);
        let is_acknowledged = found.filter(is_sound).is_some_and(|copy| self.is_acknowledged(copy));
        match self.row.verdict {
            Verdict::LostAcknowledged if self.has_earlier_loss => false,
            // A former primary may serve a copy that it will have to drop.
            Verdict::LostAcknowledged => {
                is_acknowledged && !self.lists(CopyHealth::Fresh) && !self.row.reason.contains("which is only on")
            }
            _ => is_acknowledged && !self.row.is_reachable,
        }
    }

    fn needs_confirmation(&self) -> bool {
        self.row.is_reachable || matches!(self.row.verdict, Verdict::Safe | Verdict::AtRisk)
    }

    fn is_acknowledged(&self, copy: &Copy) -> bool {
        self.acknowledged.is_some_and(|last| last.revision == copy.revision())
    }

    fn lists(&self, health: CopyHealth) -> bool {
        self.row.copies.iter().any(|(_, found)| *found == health)
    }

    fn is_repeated_by(&self, world: &World) -> bool {
        let row = world.ledger_row(self.row.file);
        let has_fresh = row.copies.iter().any(|(_, health)| *health == CopyHealth::Fresh);
        (row.verdict, row.is_reachable, has_fresh)
            == (self.row.verdict, self.row.is_reachable, self.lists(CopyHealth::Fresh))
    }
}

/// Checks every current verdict.
pub fn check(session: &Session) -> Result<(), Failure> {
    let mut world = session.copy_of_world();
    let has_checksums = world.policy().checksums;
    let claim = |row: LedgerRow| Claim {
        acknowledged: world.acknowledged(row.file),
        has_earlier_loss: !world.lost_versions(row.file).is_empty(),
        row,
        has_checksums,
    };
    let claims: Vec<Claim> = world.ledger().rows.into_iter().map(claim).collect();
    world.silence_clients();
    let mut copy = world.clone();
    let until = world.now() + world.settings().timing().units(FIRST_LOOK_UNITS);
    let mut reads = Reads::start(&mut copy, claims.iter());
    while reads.step(&mut copy, until) {}
    for (place, claim) in claims.iter().enumerate() {
        if reads.contradiction(place, claim).is_some()
            && let Some(contradiction) = examine(world.clone(), claim)
        {
            let LedgerRow { name, verdict, reason, is_reachable, .. } = &claim.row;
            let said = format!("{verdict:?}, reachable: {is_reachable}, \"{reason}\"");
            return failure(
                CHECK,
                format!("at {} the ledger says of {name}: {said}, but {contradiction}", world.now()),
            );
        }
    }
    Ok(())
}

/// The contradiction between reads and the verdict, if there is one and the verdict doesn't change meanwhile.
fn examine(mut world: World, claim: &Claim) -> Option<&'static str> {
    reset_link_quality(&mut world);
    let mut contradiction = None;
    for _ in 0..ROUNDS {
        let mut reads = Reads::start(&mut world, [claim].into_iter());
        loop {
            if !claim.is_repeated_by(&world) {
                return None;
            }
            if reads.is_refuted(0, claim) {
                return reads.contradiction(0, claim);
            }
            if !reads.step(&mut world, Time::from_millis(u64::from(u32::MAX))) {
                break;
            }
        }
        contradiction = Some(reads.contradiction(0, claim)?);
    }
    contradiction
}

/// Resets slow and lossy links, since no verdict can predict a lost message. Cuts remain.
pub fn reset_link_quality(world: &mut World) {
    let servers = world.servers().map(NodeId::Server);
    let coordinators = world.view().coordinator.nodes.into_iter().map(|node| NodeId::Coordinator(node.id));
    let nodes: Vec<NodeId> = servers.chain(coordinators).chain(world.clients().map(NodeId::Client)).collect();
    for (place, from) in nodes.iter().enumerate() {
        for to in &nodes[place + 1..] {
            let command = Command::SetLink { from: *from, to: *to, both_ways: true, quality: LinkQuality::default() };
            world.apply(command).expect("every link can be set");
        }
    }
}

/// The reads of all clients, each with the index of its file's claim.
struct Reads {
    open: BTreeMap<OperationId, usize>,
    answers: Vec<(usize, Option<Copy>)>,
}

impl Reads {
    fn start<'a>(world: &mut World, claims: impl Iterator<Item = &'a Claim>) -> Self {
        let clients: Vec<ClientId> = world.clients().collect();
        let mut open = BTreeMap::new();
        for (place, claim) in claims.enumerate() {
            let group = world.group_of(claim.row.file).expect("a file has a group");
            let any_will_do = world.contract(group).promises.reads_anywhere == ReadsAnywhere::AsFromPrimary;
            // Successive reads from any member go to the members in turn.
            let from_members = vec![ReadFrom::Any; if any_will_do { claim.row.copies.len() } else { 0 }];
            for client in &clients {
                for from in [ReadFrom::Primary].iter().chain(&from_members) {
                    let read = Command::Read { file: claim.row.name.clone(), from: *from };
                    let operation = world.apply_as(*client, read).expect("the file is known").expect("a read begins");
                    open.insert(operation, place);
                }
            }
        }
        Self { open, answers: Vec::new() }
    }

    /// Runs one step. Returns false if all reads have ended or the time is up.
    fn step(&mut self, world: &mut World, until: Time) -> bool {
        if self.open.is_empty() || world.next_at().is_none_or(|at| at > until) {
            return false;
        }
        world.step();
        for event in world.fresh_events() {
            if let EventKind::OperationFound { operation, .. } | EventKind::OperationRefused { operation, .. } =
                event.kind
                && let Some(place) = self.open.remove(&operation)
                && let Some(Outcome::Found(copy)) = world.outcome_of(operation)
            {
                self.answers.push((place, copy.clone()));
            }
        }
        world.drop_events();
        true
    }

    fn copies(&self, place: usize) -> impl Iterator<Item = Option<&Copy>> {
        self.answers.iter().filter(move |(of, _)| *of == place).map(|(_, copy)| copy.as_ref())
    }

    fn is_refuted(&self, place: usize, claim: &Claim) -> bool {
        self.copies(place).any(|found| claim.is_refuted_by(found))
    }

    fn contradiction(&self, place: usize, claim: &Claim) -> Option<&'static str> {
        if self.is_refuted(place, claim) {
            Some("a client reads the acknowledged version")
        } else if !claim.needs_confirmation() || self.copies(place).any(|found| claim.is_confirmed_by(found)) {
            None
        } else if self.copies(place).next().is_none() {
            Some("no client gets an answer")
        } else {
            Some("every client that is answered gets something else")
        }
    }
}

#[cfg(feature = "mutations")]
mod tests {
    use std::sync::Arc;

    use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};
    use replicarium_scenario::Scenario;

    use super::*;

    /// The check's result at the end of a plan, without and with a mutation of the ledger.
    fn violations(plan: &str, mutation: Mutation) -> [Option<String>; 2] {
        let head = "version = 2\ntitle = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\nuntil = \"3 s\"\n";
        let text = format!("{head}files = [{{ name = \"a\", text = \"one\" }}]\n{plan}");
        let scenario = Scenario::parse("verdicts.toml", &text).unwrap_or_else(|error| panic!("{error}"));
        let mut session = Session::new(&Arc::new(scenario), 1);
        session.advance(session.start() + replicarium_engine::sim::Span::from_millis(3_000));
        [None, Some(mutation)].map(|mutation| {
            break_on_purpose(mutation);
            let violation = check(&session).err().map(|failure| failure.detail);
            break_on_purpose(None);
            violation
        })
    }

    #[test]
    fn a_ledger_that_ignores_cuts_is_caught() {
        let plan = r#"at = [{ time = "100 ms", partition = { side = ["S1"], direction = "into" } }]"#;
        let [with_rule, without] = violations(plan, Mutation::LedgerIgnoresCuts);
        assert_eq!(with_rule, None);
        assert!(without.as_ref().is_some_and(|said| said.ends_with("no client gets an answer")), "{without:?}");
    }

    #[test]
    fn a_ledger_that_ignores_an_undone_deletion_is_caught() {
        let plan = r#"protocol = { acks = "none" }
at = [
  { time = "100 ms", cut = ["S1", "S2"] },
  { time = "100 ms", cut = ["S1", "S3"] },
  { time = "150 ms", delete = "a" },
  { time = "250 ms", kill = "S1" },
]"#;
        let [with_rule, without] = violations(plan, Mutation::LedgerIgnoresUndoneDeletions);
        assert_eq!(with_rule, None);
        assert!(without.as_ref().is_some_and(|said| said.ends_with("gets something else")), "{without:?}");
    }
}
