//! The parts that a figure downloads before it is shown.

use replicarium_engine::replication::{ProtocolKind, load_protocol};
use replicarium_stage::view::diagrams;

use crate::parts::{NotLoaded, Part, part, with_protocols};
use crate::settings;
use crate::source::{PARSED_STORIES, STORIES};
use crate::view::player::story::{DIAGRAMS, STAGE};

type Nothing = ();

// The reader checks a scenario in a scratch world, which starts the servers of its protocol.
part!(READER: Nothing in reader = with_protocols(()));

// These protocols have built-in stories that run without the reader.
part!(PROTOCOL_3: Nothing in protocol_3 = with_protocol::<3>());
part!(PROTOCOL_4: Nothing in protocol_4 = with_protocol::<4>());
part!(PROTOCOL_7: Nothing in protocol_7 = with_protocol::<7>());

/// Most stories of these protocols have a diagram, which thus needs no request of its own.
fn with_protocol<const POSITION: usize>() {
    load_protocol::<POSITION>();
    DIAGRAMS.provide(diagrams::ALL);
}

fn part_with(protocol: ProtocolKind) -> &'static Part<Nothing> {
    match protocol.position() {
        3 => &PROTOCOL_3,
        4 => &PROTOCOL_4,
        7 => &PROTOCOL_7,
        _ => &READER,
    }
}

pub(crate) async fn load_for_link() -> Result<(), NotLoaded> {
    load_with_stage(&STORIES).await
}

pub(crate) async fn load_for_text() -> Result<(), NotLoaded> {
    load_with_stage(&READER).await
}

pub(crate) async fn load_for_story(slug: &str) -> Result<(), NotLoaded> {
    STAGE.prefetch();
    let take = PARSED_STORIES.load().await?;
    let Some(scenario) = take(slug) else { return load_with_stage(&STORIES).await };
    if settings::are_offered(&scenario) {
        DIAGRAMS.prefetch();
        READER.load().await?;
    }
    for number in [None].into_iter().chain((1..=scenario.tries.len()).map(Some)) {
        let Ok(form) = scenario.varied(number) else { continue };
        while let Some(protocol) = form.settings.missing_protocol() {
            part_with(protocol).load().await?;
        }
    }
    STAGE.load().await.map(drop)
}

async fn load_with_stage<T: Copy>(part: &Part<T>) -> Result<(), NotLoaded> {
    STAGE.prefetch();
    part.load().await?;
    STAGE.load().await.map(drop)
}
