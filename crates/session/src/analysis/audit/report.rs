//! An audit's findings, as text and as data.

use replicarium_engine::check::Scope;
use replicarium_engine::sim::{ClientId, NodeId, Time};
use replicarium_engine::text::listed;
use serde::Serialize;

use super::fault::Fault;

/// The maximum number of harms that a finding's sentence spells out. Its `harms` list has them all.
const CLAUSES_LIMIT: usize = 4;

/// What faults can do to clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Harm {
    /// Acknowledged data is lost.
    LosesData,
    /// A file can't be read, though it may not be lost.
    StopsReads,
    /// A file can't be written.
    StopsWrites,
    /// A service is down.
    StopsService,
    /// A service answers, but gets more calls than it can serve.
    OverloadsService,
}

impl Harm {
    /// The verb phrase that precedes the names of the files or services.
    fn clause(self) -> &'static str {
        match self {
            Self::LosesData => "loses",
            Self::StopsReads => "blocks reads of",
            Self::StopsWrites => "blocks writes to",
            Self::StopsService => "stops the service",
            Self::OverloadsService => "overloads the service",
        }
    }
}

/// One harm, with the files or services that suffer it for the same reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct HarmDone {
    /// The harm.
    pub harm: Harm,
    /// The names of the affected files or services, in alphabetical order.
    pub files: Vec<String>,
    /// The only client affected, because of its own cut link; none if all clients are.
    pub client: Option<ClientId>,
    /// The reason, as a clause.
    pub reason: String,
    /// How the harm comes about.
    #[serde(skip)]
    pub mechanism: Mechanism,
}

/// How a harm comes about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mechanism {
    /// The faults alone cause it.
    Faults,
    /// A read gets an answer, but a corrupt one.
    CorruptRead,
    /// It needs writes that are in flight, made during the fault, or retried.
    Writes,
}

impl HarmDone {
    /// The harm as a predicate, as in `blocks reads of a.txt for C1 because …`.
    #[must_use]
    pub fn describe(&self) -> String {
        self.clause(self.harm.clause())
    }

    fn clause(&self, what: &str) -> String {
        let Self { files, client, reason, .. } = self;
        let plural =
            if matches!(self.harm, Harm::StopsService | Harm::OverloadsService) && files.len() > 1 { "s" } else { "" };
        let whom = client.map_or_else(String::new, |client| format!(" for {client}"));
        let what = match self.mechanism {
            Mechanism::CorruptRead => "corrupts reads of".to_owned(),
            Mechanism::Writes if files.len() > 1 => format!("{what} acknowledged writes to"),
            Mechanism::Writes => format!("{what} an acknowledged write to"),
            Mechanism::Faults => what.to_owned(),
        };
        format!("{what}{plural} {}{whom} because {reason}", list(files))
    }
}

/// A minimal set of faults and its harms. No subset causes the same harms, nor does replacing a fault with a weaker
/// one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// One fault, or two that happen together.
    pub faults: Vec<Fault>,
    /// The harms, worst first.
    pub harms: Vec<HarmDone>,
    /// The finding as text.
    pub sentence: String,
}

impl Finding {
    /// Whether the faults cause this harm only while writes are in flight. The same faults may have another finding for
    /// the idle cluster. [`Audit::writes_in_flight`](super::Audit::writes_in_flight) says how to replay it.
    #[must_use]
    pub fn needs_writes_in_flight(&self) -> bool {
        is_in_flight(&self.harms)
    }

    /// Whether it takes a cut link of a client, and loses nothing. No design of the servers prevents that.
    #[must_use]
    pub fn only_blocks_a_client(&self) -> bool {
        let is_client_link = |fault: &Fault| {
            matches!(
                fault,
                Fault::LinkCut { first: NodeId::Client(_), .. } | Fault::LinkCut { second: NodeId::Client(_), .. }
            )
        };
        self.faults.iter().any(is_client_link) && self.harms.iter().all(|done| done.harm != Harm::LosesData)
    }
}

fn is_in_flight(harms: &[HarmDone]) -> bool {
    harms.iter().any(|done| done.mechanism == Mechanism::Writes)
}

/// The result of an audit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct AuditFindings {
    /// The time from which every fault was tried, in microseconds of virtual time.
    pub at: Time,
    /// The minimal sets of faults that lose acknowledged data or stop reads, writes or services: single faults first.
    pub findings: Vec<Finding>,
    /// The harms that exist without any further fault.
    pub already: Vec<HarmDone>,
    /// The single faults that cause no harm, and leave replication between sites working. It is empty if acknowledged
    /// data is already lost, or if a [`Fault::DelayedRequest`] loses a write.
    pub survived: Vec<Fault>,
    /// The single faults that had caused no harm when the settling time ran out, so their outcome is unknown. If there
    /// are any, `survived` is empty.
    pub unsettled: Vec<Fault>,
    /// How many single faults were tried.
    pub singles_tried: usize,
    /// How many pairs were tried.
    pub pairs_tried: usize,
    /// False if the audit was stopped before it had tried all planned cases.
    pub is_complete: bool,
    /// Sentences about what was skipped, and why.
    pub notes: Vec<String>,
    /// What it left out when it tried the single faults.
    #[serde(skip)]
    pub scope: Scope,
}

impl AuditFindings {
    /// The single faults that cause this harm: the single points of failure.
    pub fn single_points(&self, harm: Harm) -> impl Iterator<Item = &Finding> + '_ {
        let does = move |finding: &&Finding| finding.harms.iter().any(|done| done.harm == harm);
        self.findings.iter().filter(|finding| finding.faults.len() == 1).filter(does)
    }

    /// One sentence for each harm that exists without any further fault.
    #[must_use]
    pub fn already_sentences(&self) -> Vec<String> {
        clauses(&self.already).into_iter().map(|clause| format!("{}.", capital(&clause))).collect()
    }

    /// The audit's answer in a sentence or two: the worst harm that it found, and how many faults that takes.
    #[must_use]
    pub fn summary(&self) -> String {
        let worst_of = |faults: usize| {
            let findings = self.findings.iter().filter(|finding| finding.faults.len() == faults);
            let findings = findings.filter(|finding| !finding.only_blocks_a_client());
            findings.flat_map(|finding| &finding.harms).map(|done| done.harm).min()
        };
        let blocks_client = self.findings.iter().any(|one| one.faults.len() == 1 && one.only_blocks_a_client());
        let client =
            if blocks_client && worst_of(1).is_none() { " A cut link of a client blocks that client." } else { "" };
        let already = match self.already.iter().map(|done| done.harm).min() {
            Some(Harm::LosesData) => "Acknowledged data is lost even without a further fault. ",
            Some(_) => "Requests fail even without a further fault. ",
            None => "",
        };
        let place = if self.findings.iter().any(Finding::only_blocks_a_client) { " in the cluster itself" } else { "" };
        let all_clear = self.scope.all_clear(&format!("The audit found no single point of failure{place}"));
        let found = match (worst_of(1), worst_of(2)) {
            (Some(Harm::LosesData), _) => "A single fault can lose acknowledged data.",
            (Some(_), Some(Harm::LosesData)) => {
                "A single fault can make requests fail, and two can lose acknowledged data."
            }
            (Some(Harm::OverloadsService), _) => "A single fault can overload a service.",
            (Some(_), _) => "A single fault can make requests fail.",
            (None, Some(Harm::LosesData)) => "Two faults together can lose acknowledged data.",
            (None, Some(_)) => "Two faults together can make requests fail.",
            (None, None) if !self.already.is_empty() => "",
            (None, None) if !self.is_complete || !self.unsettled.is_empty() => {
                "The audit stopped before it had an answer."
            }
            (None, None) => &all_clear,
        };
        let sentences = [already, found, client].map(str::trim);
        sentences.into_iter().filter(|sentence| !sentence.is_empty()).collect::<Vec<_>>().join(" ")
    }
}

/// Describes a finding. It spells out the first few harms and counts the rest.
pub(super) fn sentence(faults: &[Fault], harms: &[HarmDone]) -> String {
    let subject = faults.iter().map(|fault| fault.describe()).collect::<Vec<_>>().join(" together with ");
    let mut clauses = clauses(harms);
    let omitted = clauses.len().saturating_sub(CLAUSES_LIMIT);
    clauses.truncate(CLAUSES_LIMIT);
    match omitted {
        0 => {}
        1 => clauses.push("causes one more problem".to_owned()),
        count => clauses.push(format!("causes {count} more problems")),
    }
    let subject = if is_in_flight(harms) { format!("With writes in flight, {subject}") } else { capital(&subject) };
    format!("{subject} {}.", clauses.join(". It also "))
}

/// Each harm as a predicate. Reads and writes that are blocked for the same reason share one.
fn clauses(harms: &[HarmDone]) -> Vec<String> {
    let like = |one: &HarmDone, other: &HarmDone| {
        (&one.files, one.client, &one.reason) == (&other.files, other.client, &other.reason)
    };
    let of_harm = |harm: Harm| harms.iter().filter(move |done| done.harm == harm);
    let mut clauses: Vec<String> = Vec::new();
    for done in harms {
        match done.harm {
            Harm::StopsReads if of_harm(Harm::StopsWrites).any(|writes| like(writes, done)) => {
                clauses.push(done.clause("blocks reads and writes of"));
            }
            Harm::StopsWrites if of_harm(Harm::StopsReads).any(|reads| like(reads, done)) => {}
            _ => clauses.push(done.describe()),
        }
    }
    clauses
}

fn list<T: std::fmt::Display>(items: &[T]) -> String {
    match items.len() {
        0 => "nothing".to_owned(),
        1..=6 => listed(items),
        count => {
            let first: Vec<String> = items[..5].iter().map(ToString::to_string).collect();
            format!("{} and {} more", first.join(", "), count - 5)
        }
    }
}

fn capital(text: &str) -> String {
    let mut characters = text.chars();
    characters.next().map_or_else(String::new, |first| first.to_uppercase().collect::<String>() + characters.as_str())
}
