//! Opens a run, in slices of a few milliseconds.

use replicarium_session::{Opening, Session};
use replicarium_stage::snippet::FIGURE_SERVERS_LIMIT;

use crate::free_play::saved::Record;
use crate::options::STORY_SERVERS_LIMIT;
use crate::source::Source;

/// Why a run is opened.
pub(super) enum Purpose {
    /// The player has nothing else to show. A story begins at `step`, and free play continues from `record`.
    First { step: Option<usize>, record: Record },
    /// It replaces the run of free play or of the story that is shown.
    Rerun,
    /// The search has found it.
    Failure,
    /// It has the search's remedies.
    Fixed,
    /// It is the player's own again, after a failure.
    Return,
}

enum Phase {
    Opening(Box<Opening>),
    /// It may still wait for the part of the program that shows it.
    Open(Box<Session>),
    Failed(String),
}

pub(super) struct Opener {
    phase: Phase,
    pub(super) source: Source,
    pub(super) purpose: Purpose,
}

impl Opener {
    pub(super) fn new(source: Source, purpose: Purpose) -> Self {
        Self::with(source.opening(), source, purpose)
    }

    pub(super) fn with(opening: Result<Opening, String>, source: Source, purpose: Purpose) -> Self {
        Self { phase: opening.map(Box::new).map_or_else(Phase::Failed, Phase::Opening), source, purpose }
    }

    pub(super) fn is_open(&self) -> bool {
        matches!(self.phase, Phase::Open(_))
    }

    /// Works while `has_time` returns true. Returns the session once it is open.
    pub(super) fn step(&mut self, has_time: impl FnMut() -> bool) -> Result<Option<Session>, String> {
        if let Phase::Opening(opening) = &mut self.phase
            && let Some(opened) =
                opening.go_on(has_time).map_err(|error| format!("This link can't be opened: {error}."))?
        {
            check_size(&opened.session)?;
            self.phase = Phase::Open(Box::new(opened.session));
        }
        match &self.phase {
            Phase::Opening(_) => Ok(None),
            Phase::Open(session) => Ok(Some(Session::clone(session))),
            Phase::Failed(error) => Err(error.clone()),
        }
    }
}

fn check_size(session: &Session) -> Result<(), String> {
    let servers = session.view().servers.len();
    let limit = if session.steps().is_empty() { FIGURE_SERVERS_LIMIT } else { STORY_SERVERS_LIMIT };
    if servers > limit {
        return Err(format!(
            "This run has {servers} servers, and the simple view shows at most {limit}. Open it in the lab."
        ));
    }
    Ok(())
}
