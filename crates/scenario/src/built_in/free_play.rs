//! `scenarios/free-play.toml` as data, so that the front page starts without the reader. A test keeps the two equal.

use std::sync::Arc;

use replicarium_engine::client::ClientSettings;
use replicarium_engine::sim::{Content, ServerId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Placement, WorldSettings};

use crate::{Condition, Expectation, Presentation, SCENARIO_VERSION, Scenario, TimedCommand, Try, file};

const UNTIL: Span = Span::from_millis(500);
const NOTES: &str = "notes.txt";
const DRAFT: &str = "draft.txt";

impl Scenario {
    /// The text of the front page's scenario, for a program that is not to contain the others.
    #[doc(hidden)]
    pub const FREE_PLAY: &str = include_str!(concat!(env!("SCENARIOS"), "/free-play.toml"));

    /// The front page's scenario.
    #[doc(hidden)]
    #[must_use]
    pub fn free_play() -> Self {
        let client = ClientSettings { time_out: Span::from_millis(400), ..ClientSettings::default() };
        let mut settings = WorldSettings { clients: vec![client], ..WorldSettings::default() };
        settings.policy.control.repair_after = Span::from_millis(500);
        Self {
            slug: "free-play".to_owned(),
            title: "Free play".to_owned(),
            teaches: "A primary sends updates to its replicas, and their copies survive when it fails.".to_owned(),
            story: "A client stores two files in a cluster of three servers. S1, the primary, sends each update of \
                    notes.txt to both replicas and waits for their acks before it sends the next one. Only S1 has \
                    draft.txt."
                .to_owned(),
            invitation: "Kill S1: which files survive?".to_owned(),
            seed: file::SEED,
            until: UNTIL,
            settings,
            files: vec![
                (NOTES.to_owned(), Content::new(b"Meet at 5\n"), Placement::EveryServer.adjustable()),
                (DRAFT.to_owned(), Content::new(b"Dear Ann,\n"), Placement::OneServer(ServerId(1)).adjustable()),
            ],
            plan: vec![write_notes(0, b"Meet at 6\n"), write_notes(4, b"Meet at 7\n")],
            chaos: None,
            expectations: vec![
                expect(copies_of_notes(3), "Each update reaches both replicas."),
                expect(draft_is(Verdict::AtRisk), "Its only copy is on S1."),
            ],
            tries: vec![Try {
                title: "Kill S1 at 0.2 s".to_owned(),
                note: "S1 loses its disk.".to_owned(),
                answer: "notes.txt survives on S2 and S3. draft.txt is lost, because S1 had the only copy.".to_owned(),
                settings: Vec::new(),
                seed: None,
                without: Vec::new(),
                added: vec![TimedCommand {
                    at: Time::from_millis(200),
                    command: Command::Kill { server: ServerId(1) },
                }],
                expectations: vec![expect(draft_is(Verdict::LostAcknowledged), ""), expect(copies_of_notes(2), "")],
            }],
            variation: None,
            backups: Vec::new(),
            services: Vec::new(),
            workload_files: Vec::new(),
            presentation: Presentation::default(),
            version: SCENARIO_VERSION,
            system: None,
            source: Arc::from(Self::FREE_PLAY),
            overrides: Vec::new(),
        }
    }
}

fn write_notes(at_ms: u64, text: &[u8]) -> TimedCommand {
    let command =
        Command::Write { file: NOTES.to_owned(), content: Content::new(text), placement: Placement::EveryServer };
    TimedCommand { at: Time::from_millis(at_ms), command }
}

fn expect(condition: Condition, because: &str) -> Expectation {
    Expectation { at: UNTIL, because: because.to_owned(), condition }
}

fn copies_of_notes(count: u64) -> Condition {
    Condition::Copies { file: NOTES.to_owned(), count }
}

fn draft_is(verdict: Verdict) -> Condition {
    Condition::Verdict { file: Some(DRAFT.to_owned()), verdict }
}
