//! The settings of primary–replica groups, above all which acknowledgements a write needs.

use serde::{Deserialize, Serialize};

use crate::notation::{AtLeastOne, Delay, Period, Value, exact, table};
use crate::replication::acks::{AckWhenWord, AcksForm};
use crate::replication::settings::timed;
use crate::replication::{AckTerms, AckWhen, Acks, ControlPolicy};
use crate::sim::Span;

/// What a primary does with an update that gets too few acknowledgements for too long.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WhenShort {
    /// It waits forever, and its window stays full. The client may time out on its own.
    Wait,
    /// It reports an unknown outcome to the client, and continues. The update stays in the log, as with `wtimeout` in
    /// `MongoDB`.
    TimeOut {
        /// How long it waits.
        after: Span,
    },
    /// It acknowledges alone from then on, until a replica has caught up: semi-synchronous replication as in
    /// `MySQL`, whose default is 10 s.
    GoAsync {
        /// How long it waits.
        after: Span,
    },
}

/// The settings of all primary–replica groups of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// How many replicas must acknowledge.
    pub acks: Acks,
    /// What their acknowledgement means.
    pub ack_when: AckWhen,
    /// How many updates may be in flight at once. With 1, the minimum, each ack allows the next update.
    pub window: usize,
    /// Writes are refused with fewer in-sync servers than this, including the primary (Kafka's `min.insync.replicas`).
    /// 1 never refuses.
    pub min_in_sync: usize,
    /// What happens when acks are missing.
    pub when_short: WhenShort,
    /// Whether a server that has promised an epoch rejects messages from earlier primaries.
    pub fencing: bool,
    /// The primary resends an update that is unacknowledged for this long.
    pub resend_after: Span,
    /// The primary gives up on an in-sync replica that acknowledged nothing for this long.
    pub drop_after: Span,
    /// How many updates a log keeps, but at least two windows. A server that lags further gets a full copy.
    pub log_limit: usize,
    /// How long a replica takes to apply an update once it is on disk.
    pub apply_time: Span,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            acks: Acks::All,
            ack_when: AckWhen::OnDisk,
            window: 1,
            min_in_sync: 1,
            when_short: WhenShort::Wait,
            fencing: true,
            resend_after: Span::from_millis(150),
            drop_after: Span::from_millis(400),
            log_limit: 64,
            apply_time: Span::ZERO,
        }
    }
}

/// What happens when acks are missing.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "WhenShort"))]
enum WhenShortForm {
    /// The update waits forever.
    Wait,
    /// After this time the primary reports that the outcome is unknown.
    TimeOut(Period),
    /// After this time the primary replicates asynchronously, until a replica has caught up.
    GoAsync(Period),
}

impl From<WhenShortForm> for WhenShort {
    fn from(form: WhenShortForm) -> Self {
        match form {
            WhenShortForm::Wait => Self::Wait,
            WhenShortForm::TimeOut(Period(after)) => Self::TimeOut { after },
            WhenShortForm::GoAsync(Period(after)) => Self::GoAsync { after },
        }
    }
}

impl From<WhenShort> for Value {
    fn from(when: WhenShort) -> Self {
        match when {
            WhenShort::Wait => Self::Word("wait"),
            WhenShort::TimeOut { after } => {
                Self::Table { text: timed("time_out", after), label: format!("give up after {}", exact(after)) }
            }
            WhenShort::GoAsync { after } => {
                Self::Table { text: timed("go_async", after), label: format!("go async after {}", exact(after)) }
            }
        }
    }
}

table!(Settings {
    /// How many replicas must acknowledge an update before the primary acknowledges it to the client: "all" in-sync
    /// replicas (the default), "none", or a number.
    acks: AcksForm,
    /// What an acknowledgement means: the update was "received", is "in memory", "on disk" (the default) or "applied",
    /// so that clients that read from the replica see it.
    ack_when: AckWhenWord,
    /// How many updates may be in flight at once. With 1, the minimum and the default, each ack allows the next update.
    window: AtLeastOne,
    /// The primary refuses writes when fewer servers than this are in sync, counting itself. With 1, the default, it
    /// never refuses.
    min_in_sync: AtLeastOne,
    /// What the primary does when an update gets too few acks. With "wait" (the default) it waits forever. With
    /// `{ time_out = "2 s" }` it reports an unknown outcome after that time. With `{ go_async = "1 s" }` it falls back
    /// to asynchronous replication after that time, until a replica has caught up.
    when_short: WhenShortForm,
    /// Whether a server that has promised an epoch rejects messages from earlier primaries. Defaults to true.
    fencing: bool,
    /// The primary resends an update that is still unacknowledged after this long. Defaults to "150 ms".
    resend_after: Period,
    /// The primary drops an in-sync replica that has acknowledged nothing for this long. Defaults to "400 ms".
    drop_after: Period,
    /// How many updates the log keeps. A server that lags further behind gets a full copy. Defaults to 64.
    log_limit: AtLeastOne,
    /// How long a replica takes to apply an update once it is on disk. Defaults to zero.
    apply_time: Delay,
});

impl Settings {
    /// The conditions for acknowledging a write to the client.
    #[must_use]
    pub fn ack_terms(&self) -> AckTerms {
        AckTerms {
            by: self.acks,
            when: self.ack_when,
            in_sync_min: self.min_in_sync,
            may_go_async: matches!(self.when_short, WhenShort::GoAsync { .. }),
            is_fenced: self.fencing,
        }
    }

    /// How many replicas a group must have so that a write can ever be acknowledged, if the primary waits for them.
    #[must_use]
    pub fn replicas_needed(&self) -> usize {
        match (self.acks, self.when_short) {
            (Acks::Count(count), WhenShort::Wait) => count,
            (Acks::Count(_) | Acks::None | Acks::All, _) => 0,
        }
    }

    /// The total time that the members need to finish reacting to a silent server on their own.
    #[must_use]
    pub fn patience(&self) -> Span {
        let short = match self.when_short {
            WhenShort::Wait => Span::ZERO,
            WhenShort::TimeOut { after } | WhenShort::GoAsync { after } => after,
        };
        self.drop_after + self.resend_after + short
    }

    /// The settings as label and value pairs, for display.
    #[must_use]
    pub fn rows(&self, control: &ControlPolicy) -> Vec<(&'static str, String)> {
        let means = match self.ack_when {
            AckWhen::Received => "received",
            AckWhen::InMemory => "in memory",
            AckWhen::OnDisk => "on disk",
            AckWhen::Applied => "applied",
        };
        let acked_by = match self.acks {
            Acks::None => format!("the primary alone, {means}"),
            Acks::Count(1) => format!("1 replica, {means}"),
            Acks::Count(count) => format!("{count} replicas, {means}"),
            Acks::All => format!("all in-sync replicas, {means}"),
        };
        let window = if self.window == 1 { "1 update".to_owned() } else { format!("{} updates", self.window) };
        let fenced = if self.fencing { "fenced" } else { "not fenced" };
        let mut rows = vec![
            ("Protocol", "Primary–replica".to_owned()),
            ("Acknowledged after", acked_by),
            ("Window", window),
            ("Failover", format!("{} · {fenced}", control.failover_in_words())),
            ("Suspected after", control.suspicion_in_words()),
        ];
        let milliseconds = |span: Span| span.as_micros() / 1_000;
        match self.when_short {
            WhenShort::Wait => {}
            WhenShort::TimeOut { after } => {
                rows.push(("Too few acks", format!("times out after {} ms", milliseconds(after))));
            }
            WhenShort::GoAsync { after } => {
                rows.push(("Too few acks", format!("goes asynchronous after {} ms", milliseconds(after))));
            }
        }
        if self.min_in_sync > 1 {
            rows.push(("Writes refused below", format!("{} in-sync servers", self.min_in_sync)));
        }
        rows.extend(control.unusual_rows());
        rows
    }
}
