//! The user's actions on the space-time diagram.

use replicarium_engine::sim::{EventId, Time};

/// The views of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum View {
    Table,
    #[default]
    Stage,
    SpaceTime,
}

/// Which events the diagram emphasizes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Filter {
    All,
    /// The past of the selected event; the rest is dimmed.
    Past,
    /// The past and the future of the selected event; the rest is dimmed.
    PastAndFuture,
    /// Client requests and responses; the rest is hidden.
    Clients,
}

impl Filter {
    pub(crate) const EACH: [Self; 4] = [Self::All, Self::Past, Self::PastAndFuture, Self::Clients];

    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::All => "All events",
            Self::Past => "Causal past",
            Self::PastAndFuture => "Past and future",
            Self::Clients => "Clients only",
        }
    }

    pub(crate) fn slug(self) -> &'static str {
        match self {
            Self::All => "all",
            Self::Past => "past",
            Self::PastAndFuture => "past-and-future",
            Self::Clients => "clients",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum SpaceTimeAct {
    Show(View),
    /// Switches to the diagram, or back.
    ToggleView,
    /// Continues the diagram's look-ahead.
    LookAhead,
    Hover(Option<EventId>),
    Pin(Option<EventId>),
    /// Deselects the event and shows the current time.
    Release,
    /// Selects the cause of the selected event.
    Cause,
    Effect,
    /// Selects the nearest event in the next lane (`true`) or the previous one.
    Lane(bool),
    /// Zooms in (`true`) or out.
    Zoom(bool),
    /// Pans by this many pixels.
    Pan(f64),
    Filter(Filter),
    Heartbeats,
    Fold,
    /// Seeks to the selected event.
    OpenMenu,
    Export,
    /// Seeks to the time at which a file was lost, and explains the loss.
    Why(String, Time),
}
