//! What a failure costs: lost writes, and time without writes.

use replicarium_engine::sim::{Span, Time};

/// A shorter wait is not counted as an outage.
const SHORTEST_OUTAGE: Span = Span::from_millis(200);
const SECOND: Span = Span::from_millis(1_000);
pub(super) const NOT_KNOWN: &str = "Not known";

/// Which acknowledged writes are lost. A greater value is worse.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum DataLoss {
    /// None in the runs that were tried.
    #[default]
    NotFound,
    /// Consecutive writes over this long a time.
    Writes(Span),
    /// Writes for as long as a server is cut off.
    WhileCutOff,
    /// Those since the last sync to disk, which happens at this interval.
    SinceSync(Span),
    /// Those that had not reached a backup, which receives them at this interval.
    SinceBackup(Span),
    /// Those since the last snapshot, whose age depends on the load.
    SinceSnapshot,
    /// Even the data from before the run.
    Everything,
}

/// How long no write is acknowledged. A greater value is worse.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum WriteOutage {
    /// Never for long in the runs that were tried.
    #[default]
    NotFound,
    /// The system recovers by itself after this time.
    For(Span),
    /// Until an operator promotes a replica.
    UntilPromotion,
    /// Until the network is repaired.
    UntilHealed,
    /// Until the failed machines run again.
    UntilRestart,
    /// Until a backup is restored.
    UntilRestore,
    /// Writes still fail after all repairs.
    Indefinite,
}

impl DataLoss {
    /// Its name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::NotFound => "not-found",
            Self::Writes(_) => "writes",
            Self::WhileCutOff => "while-cut-off",
            Self::SinceSync(_) => "since-sync",
            Self::SinceBackup(_) => "since-backup",
            Self::SinceSnapshot => "since-snapshot",
            Self::Everything => "everything",
        }
    }

    /// For how long a time writes are lost at most. None if nothing limits that. The latest writes count as a second.
    #[must_use]
    pub fn bound(self) -> Option<Span> {
        match self {
            Self::NotFound => Some(Span::ZERO),
            Self::Writes(span) if span < SECOND => Some(SECOND),
            Self::SinceSync(interval) | Self::SinceBackup(interval) => Some(interval),
            _ => None,
        }
    }

    /// `write` is the system's word for one.
    pub(super) fn text(self, write: &str) -> String {
        match self {
            Self::NotFound => "No loss found".to_owned(),
            Self::Writes(span) if span < SECOND => format!("The latest {write}s"),
            Self::Writes(span) => format!("{} of {write}s, or more", duration(span)),
            Self::WhileCutOff => format!("The {write}s during the cut"),
            Self::SinceSync(interval) | Self::SinceBackup(interval) => {
                format!("Up to {} of {write}s", duration(interval))
            }
            Self::SinceSnapshot => format!("The {write}s since the last snapshot"),
            Self::Everything => "All data".to_owned(),
        }
    }

    /// Like [`Self::text`], for a loss that the real system may exceed.
    pub(super) fn doubtful_text(self, write: &str) -> String {
        match self {
            Self::NotFound => NOT_KNOWN.to_owned(),
            Self::Writes(span) if span < SECOND => format!("The latest {write}s, or more"),
            Self::SinceSync(interval) | Self::SinceBackup(interval) => Self::Writes(interval).doubtful_text(write),
            _ => self.text(write),
        }
    }
}

impl WriteOutage {
    /// Its name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::NotFound => "not-found",
            Self::For(_) => "temporary",
            Self::UntilPromotion => "until-promotion",
            Self::UntilHealed => "until-healed",
            Self::UntilRestart => "until-restart",
            Self::UntilRestore => "until-restore",
            Self::Indefinite => "indefinite",
        }
    }

    /// How long it lasts. None if it waits for a repair.
    #[must_use]
    pub fn bound(self) -> Option<Span> {
        match self {
            Self::NotFound => Some(Span::ZERO),
            Self::For(span) => Some(span),
            _ => None,
        }
    }

    /// It completes "Writes stop".
    pub(super) fn text(self, follower: &str) -> String {
        match self {
            Self::NotFound => "No outage found".to_owned(),
            Self::For(span) if span < SECOND => "For under a second".to_owned(),
            Self::For(span) => format!("For about {}", duration(span + Span::from_millis(500))),
            Self::UntilPromotion => format!("Until you promote a {follower}"),
            Self::UntilHealed => "Until the network heals".to_owned(),
            Self::UntilRestart => "Until a restart or replacement".to_owned(),
            Self::UntilRestore => "Until a backup is restored".to_owned(),
            Self::Indefinite => "Until you intervene".to_owned(),
        }
    }

    /// The outage of a client that waits from `start` to `end`, given the times of the operator's repairs.
    pub(super) fn new(start: Time, end: Option<Time>, repairs: &[(Time, Self)]) -> Self {
        let Some(end) = end else { return Self::Indefinite };
        let awaited = repairs.iter().filter(|(at, _)| start < *at && *at <= end).map(|(_, outage)| *outage).max();
        let length = end.since(start);
        if length < SHORTEST_OUTAGE { Self::NotFound } else { awaited.unwrap_or(Self::For(length)) }
    }
}

/// In whole seconds, or in a larger unit if that is exact.
pub(super) fn duration(span: Span) -> String {
    let seconds = span.as_micros() / SECOND.as_micros();
    let units = [(86_400, 2, "days"), (3_600, 1, "h"), (60, 1, "min")];
    let exact = units.into_iter().find(|(size, least, _)| seconds.is_multiple_of(*size) && seconds / size >= *least);
    let (size, _, unit) = exact.unwrap_or((1, 0, "s"));
    format!("{} {unit}", seconds / size)
}
