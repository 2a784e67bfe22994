//! The topics of captions.

/// What a caption is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    Opening,
    Summary,
    Request,
    Update,
    Ack,
    Answer,
    Failure,
    Failover,
    Loss,
    Repair,
    Other,
    Step,
}

impl Topic {
    /// Its name in a figure's events.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Opening => "opening",
            Self::Summary => "summary",
            Self::Request => "request",
            Self::Update => "update",
            Self::Ack => "ack",
            Self::Answer => "answer",
            Self::Failure => "failure",
            Self::Failover => "failover",
            Self::Loss => "loss",
            Self::Repair => "repair",
            Self::Other => "other",
            Self::Step => "step",
        }
    }
}
