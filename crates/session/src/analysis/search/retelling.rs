//! Tells a part of any run in steps, as a search tells its finds.

use replicarium_engine::sim::{Span, Time};

use super::targets::Target;
use super::{script, story};
use crate::session::Session;

impl Session {
    /// Replays the run as a story, with steps between two times and a conclusion. None if it can't be a scenario.
    #[doc(hidden)]
    #[must_use]
    pub fn retold(&self, (from, to): (Time, Time), conclusion: &str) -> Option<Self> {
        let mut past = self.clone();
        past.seek(to);
        let target = Target::new(&past.world, past.file_name(past.world.files().next()?).to_owned())?;
        let steps = story::steps(&past, past.events().before_time(from.max(past.start())).len(), &target, &[]);
        let until = past.now().since(past.start()).max(Span::from_millis(1));
        let tail = story::tables(&past, &steps, past.now(), conclusion);
        let scenario = script::run_scenario(&past, until, "title = \"A failed check\"\n", &tail).ok()?;
        let mut story = Self::new(&scenario, scenario.seed);
        story.advance(story.start() + until);
        Some(story)
    }
}
