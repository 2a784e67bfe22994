//! *Why* a file is lost or stale under primary–replica replication.

use super::*;

#[test]
fn one_copy_killed() {
    let mut session = with_policy(Policy::default(), &[NOTES, DRAFT]);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 900);
    let found = explained(&session, "draft.txt");
    assert_eq!(found.trouble, Trouble::Lost);
    assert_eq!(kinds(&session, &found), ["UpdateLogged", "OperationDone", "ServerKilled"]);
    assert!(found.summary.contains("only S1 had it on disk"), "{}", found.summary);
    let report = remedy(&session, "draft.txt");
    assert_eq!(
        report.remedy.as_ref().map(|remedy| remedy.fix.changes()),
        Some([super::copies("draft.txt", 2)].as_slice())
    );
    assert!(report.sentence.starts_with("Keep 2 copies of draft.txt. The cost is"), "{}", report.sentence);
    let mut saved = with_policy(Policy::default(), &[NOTES, ("draft.txt", Placement::EveryServer)]);
    give(&mut saved, Command::Kill { server: S1 });
    run(&mut saved, 900);
    assert_eq!(verdict(&saved, "draft.txt"), Verdict::Safe);
}

fn kill_after_an_early_ack(acks: Acks) -> Session {
    let mut session = with_policy(
        Policy { primary_replica: Settings { acks, ..Settings::default() }, ..Policy::default() },
        &[NOTES],
    );
    write(&mut session, "one");
    write(&mut session, "two");
    run(&mut session, 30);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 900);
    session
}

#[test]
fn no_acks_and_a_failover() {
    let mut session = kill_after_an_early_ack(Acks::None);
    let found = explained(&session, "notes.txt");
    // The first write is a cause too, because the second had to wait for its ack.
    let expected = ["OperationStarted", "UpdateAnswered", "OperationDone", "ServerKilled", "Promoted"];
    assert_eq!(kinds(&session, &found), expected);
    assert!(
        found
            .summary
            .contains("only S1 had it on disk. Then the disk of S1 was lost, and S2 became primary without it")
    );
    assert_eq!(changes(&session, "notes.txt"), [own(SettingRemedy::AcksOf { replicas: 1 })]);
    assert_eq!(verdict(&kill_after_an_early_ack(Acks::Count(1)), "notes.txt"), Verdict::Safe);
    // Overwriting the lost write does not hide the loss.
    write(&mut session, "another");
    run(&mut session, 900);
    let found = explained(&session, "notes.txt");
    assert_eq!(kinds(&session, &found)[5], "OperationDone");
    assert!(found.steps[5].sentence.ends_with("This write replaced the lost v3."));
}

#[test]
fn a_remedy_restores_settings_that_an_operator_weakened() {
    // The scenario requires all acks. An operator then switches to none, and also changes an irrelevant setting.
    let repairs = PolicyChange::Control(ControlChange::RepairAfter(Span::from_millis(2_000)));
    let weakened = |rules: Vec<PolicyChange>| {
        let mut session = with_policy(Policy::default(), &[NOTES]);
        run(&mut session, 50);
        give(&mut session, Command::SetPolicy { changes: rules });
        write(&mut session, "one");
        write(&mut session, "two");
        run(&mut session, 30);
        give(&mut session, Command::Kill { server: S1 });
        run(&mut session, 900);
        session
    };
    let session = weakened(vec![PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::None)), repairs]);
    assert_eq!(verdict(&session, "notes.txt"), Verdict::LostAcknowledged);
    assert_eq!(changes(&session, "notes.txt"), [own(SettingRemedy::AcksOf { replicas: 1 })]);
    // With only the irrelevant change, the same run keeps the file.
    assert_ne!(verdict(&weakened(vec![repairs]), "notes.txt"), Verdict::LostAcknowledged);
}

#[test]
fn a_search_in_the_smallest_slices_finds_the_same_remedy() {
    let session = kill_after_an_early_ack(Acks::None);
    let whole = remedy(&session, "notes.txt");
    let mut search = Remedies::new(&session, "notes.txt").expect("it is lost");
    let mut pieces = 0;
    while search.go_on(|| false).is_some() {
        pieces += 1;
    }
    assert_eq!(search.finish(), whole);
    assert!(pieces > 20 * whole.runs, "{pieces} pieces for {} runs", whole.runs);
}

fn power_cut(ack_when: AckWhen) -> Session {
    let policy = Policy { primary_replica: Settings { ack_when, ..Settings::default() }, ..Policy::default() };
    let settings = WorldSettings { servers: vec![ZoneId(0); 3], policy, ..WorldSettings::default() };
    let mut session = session_with(settings, &[NOTES]);
    let condition = DiskCondition { slow_factor: 20, ..DiskCondition::default() };
    for server in [S1, S2, S3] {
        give(&mut session, Command::SetDisk { server, condition });
    }
    write(&mut session, "in memory only");
    // Long enough for acks from the same zone, but not from another one.
    run(&mut session, 35);
    give(&mut session, Command::ZoneOutage { zone: ZoneId(0) });
    run(&mut session, 300);
    give(&mut session, Command::ZoneReturn { zone: ZoneId(0) });
    run(&mut session, 900);
    session
}

#[test]
fn acks_before_the_disk_and_a_power_cut() {
    for when in [AckWhen::Received, AckWhen::InMemory] {
        let session = power_cut(when);
        let found = explained(&session, "notes.txt");
        assert_eq!(
            kinds(&session, &found),
            [["DiskChanged"; 3].as_slice(), &["UpdateAnswered", "OperationDone", "ZoneFailed", "Promoted"]].concat()
        );
        assert!(found.summary.contains("Then S1, S2 and S3 lost v2 from memory"), "{}", found.summary);
        assert_eq!(changes(&session, "notes.txt"), [own(SettingRemedy::AckOnDisk)]);
    }
    assert_ne!(verdict(&power_cut(AckWhen::OnDisk), "notes.txt"), Verdict::LostAcknowledged);
}

#[test]
fn rot_without_checksums() {
    let rotten = |checksums: bool| {
        let mut session = with_policy(
            Policy { control: ControlPolicy { checksums, ..ControlPolicy::default() }, ..Policy::default() },
            &[NOTES],
        );
        give(&mut session, Command::Rot { server: S1, file: "notes.txt".to_owned(), bit: 9 });
        read(&mut session, "notes.txt", ReadFrom::Primary);
        session
    };
    let session = rotten(false);
    let found = explained(&session, "notes.txt");
    assert_eq!(found.trouble, Trouble::Corrupt);
    assert_eq!(kinds(&session, &found), ["OperationDone", "CopyRotted", "OperationFound"]);
    assert_eq!(changes(&session, "notes.txt"), [control(ControlRemedy::Checksums)]);
    let session = rotten(true);
    assert!(session.why("notes.txt").is_err(), "the copy was repaired and the read went well");
}

#[test]
fn rot_of_the_only_copy() {
    let mut session = with_policy(Policy::default(), &[DRAFT]);
    give(&mut session, Command::Rot { server: S1, file: "draft.txt".to_owned(), bit: 9 });
    run(&mut session, 300);
    let found = explained(&session, "draft.txt");
    assert_eq!(kinds(&session, &found), ["UpdateLogged", "OperationDone", "CopyRotted"]);
    let report = remedy(&session, "draft.txt");
    let found = report.remedy.expect("more copies save it");
    assert_eq!(found.fix.changes(), [super::copies("draft.txt", 2)]);
}

#[test]
fn manual_promotion_of_a_server_that_lacks_updates() {
    let policy = Policy {
        control: ControlPolicy { failover: Failover::Manual, ..ControlPolicy::default() },
        ..Policy::default()
    };
    let mut session = with_policy(policy, &[NOTES]);
    give(&mut session, Command::Crash { server: S3 });
    run(&mut session, 700);
    write(&mut session, "S3 lacks this");
    run(&mut session, 300);
    for server in [S1, S2] {
        give(&mut session, Command::Crash { server });
    }
    give(&mut session, Command::Restart { server: S3 });
    run(&mut session, 400);
    give(&mut session, Command::Promote { server: S3 });
    run(&mut session, 900);
    assert_eq!(verdict(&session, "notes.txt"), Verdict::LostAcknowledged, "S1 and S2 would discard it");
    write(&mut session, "in the place of it");
    run(&mut session, 900);
    let found = explained(&session, "notes.txt");
    // The crash of S2 is no cause: with manual failover, S2 would not have become primary anyway.
    let expected = [
        "ServerCrashed",
        "UpdateAnswered",
        "OperationDone",
        "ServerCrashed",
        "ServerRestarted",
        "PromotionAsked",
        "Promoted",
        "OperationDone",
    ];
    assert_eq!(kinds(&session, &found), expected);
    let report = remedy(&session, "notes.txt");
    let found = report.remedy.expect("to wait for S1 or S2 keeps the update, and refuses the one in its place");
    assert_eq!(
        (found.fix.changes(), found.evidence.commands_skipped),
        ([control(ControlRemedy::AutomaticFailover)].as_slice(), 1)
    );
}

fn two_primaries(fencing: bool) -> Session {
    let policy = Policy {
        primary_replica: Settings { fencing, acks: Acks::Count(1), ..Settings::default() },
        ..Policy::default()
    };
    let mut session = with_policy(policy, &[NOTES]);
    let client = NodeId::Client(ClientId(1));
    for (first, second) in
        [(NodeId::Server(S1), COORDINATOR), (client, COORDINATOR), (NodeId::Server(S1), NodeId::Server(S2))]
    {
        give(&mut session, Command::CutLink { first, second });
    }
    run(&mut session, 700);
    write(&mut session, "to the old primary, which S3 still follows");
    run(&mut session, 900);
    session
}

#[test]
fn two_primaries_without_fencing() {
    let session = two_primaries(false);
    let found = explained(&session, "notes.txt");
    assert_eq!(found.trouble, Trouble::Lost);
    assert!(kinds(&session, &found).contains(&"Promoted".to_owned()), "{found:#?}");
    assert!(
        found.steps.iter().any(|step| step.sentence.contains("Without fencing, no server rejects its updates")),
        "{found:#?}"
    );
    // The client is cut off from the coordinator, however many nodes that has, so it can't find the new primary.
    let found = remedy(&session, "notes.txt").remedy.expect("fencing helps");
    assert_eq!((found.fix.changes(), found.withholds), ([own(SettingRemedy::Fencing)].as_slice(), true));
    assert_ne!(verdict(&two_primaries(true), "notes.txt"), Verdict::LostAcknowledged);
}

#[test]
fn all_in_sync_servers_killed() {
    let mut session = with_policy(Policy::default(), &[NOTES]);
    for server in [S1, S2, S3] {
        give(&mut session, Command::Kill { server });
    }
    run(&mut session, 300);
    let found = explained(&session, "notes.txt");
    assert!(found.summary.ends_with("Then the disks of S1, S2 and S3 were lost."), "{}", found.summary);
    assert_eq!(found.steps.len(), 5);
    assert_eq!(changes(&session, "notes.txt"), [], "a fourth server would be killed with the others");
}

#[test]
fn a_server_promoted_with_the_write_is_not_blamed_for_its_loss() {
    let mut session = with_policy(Policy::default(), &[NOTES]);
    for server in [S2, S1, S3] {
        give(&mut session, Command::Kill { server });
        run(&mut session, 1_000);
    }
    let found = explained(&session, "notes.txt");
    assert!(found.summary.ends_with("the disks of S1, S2 and S3 were lost."), "{}", found.summary);
}

#[test]
fn a_single_server_needs_two_changes() {
    let mut session = session_with(WorldSettings::with_servers(1), &[DRAFT]);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 300);
    let report = remedy(&session, "draft.txt");
    let found = report.remedy.map(|remedy| remedy.fix.changes().to_vec());
    assert_eq!(found, Some(vec![super::copies("draft.txt", 2), RemedyChange::OneMoreServer]));
}

#[test]
fn no_setting_helps_if_every_server_is_unreachable() {
    let mut session = with_policy(Policy::default(), &[NOTES]);
    for server in [S1, S2, S3] {
        give(&mut session, Command::CutLink { first: NodeId::Client(ClientId(1)), second: NodeId::Server(server) });
    }
    read(&mut session, "notes.txt", ReadFrom::Primary);
    let search = Remedies::new(&session, "notes.txt").expect("the read failed").finish();
    assert_eq!((search.is_complete, search.runs), (false, 0));
    let report = remedy(&session, "notes.txt");
    assert_eq!(report.remedy, None);
    assert_eq!(report.sentence, "None of the tested changes prevents the outage.");
    assert!(report.runs > 10);
}

fn last_in_sync(min_in_sync: usize) -> Session {
    let mut session = with_policy(
        Policy { primary_replica: Settings { min_in_sync, ..Settings::default() }, ..Policy::default() },
        &[NOTES],
    );
    for server in [S2, S3] {
        give(&mut session, Command::Crash { server });
    }
    run(&mut session, 900);
    write(&mut session, "S1 alone");
    run(&mut session, 300);
    give(&mut session, Command::Kill { server: S1 });
    for server in [S2, S3] {
        give(&mut session, Command::Restart { server });
    }
    run(&mut session, 900);
    session
}

#[test]
fn the_in_sync_set_shrinks_to_the_primary_which_is_killed() {
    let session = last_in_sync(1);
    let found = explained(&session, "notes.txt");
    assert_eq!(
        kinds(&session, &found),
        ["ServerCrashed", "ServerCrashed", "InSyncChanged", "UpdateAnswered", "OperationDone", "ServerKilled"]
    );
    let report = remedy(&session, "notes.txt");
    let found = report.remedy.expect("to refuse the write keeps what was acknowledged");
    assert_eq!(found.fix.changes(), [own(SettingRemedy::MinInSync { servers: 2 })]);
    assert_eq!((found.evidence.before.acknowledged, found.evidence.with.acknowledged), (2, 1));
    assert_ne!(verdict(&last_in_sync(2), "notes.txt"), Verdict::LostAcknowledged);
}

fn degraded(when_short: WhenShort) -> Session {
    let policy = Policy {
        primary_replica: Settings { acks: Acks::Count(1), when_short, ..Settings::default() },
        ..Policy::default()
    };
    let mut session = with_policy(policy, &[NOTES]);
    for other in [S2, S3] {
        give(&mut session, Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(other) });
    }
    write(&mut session, "S1 goes on alone");
    run(&mut session, 500);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 900);
    session
}

#[test]
fn semi_synchronous_replication_that_degraded() {
    let session = degraded(WhenShort::GoAsync { after: Span::from_millis(200) });
    let found = explained(&session, "notes.txt");
    assert_eq!(
        kinds(&session, &found),
        ["LinkCut", "LinkCut", "WentAsync", "UpdateAnswered", "OperationDone", "ServerKilled", "Promoted"]
    );
    // A fourth server would be cut off like the other replicas.
    let report = remedy(&session, "notes.txt");
    let found = report.remedy.expect("to wait keeps what was acknowledged");
    assert_eq!((found.fix.changes(), found.withholds), ([own(SettingRemedy::WaitForAcks)].as_slice(), true));
    assert!(
        found.sentence.contains("plus one fewer acknowledged write or deletion in this run."),
        "{}",
        found.sentence
    );
    assert_ne!(verdict(&degraded(WhenShort::Wait), "notes.txt"), Verdict::LostAcknowledged);
}

/// A run with random faults under a random policy.
fn random_run(seed: u64) -> Session {
    let mut stream = Streams::new(seed).stream(Purpose::DiskSync, (9, 9));
    let mut pick = |below: u64| stream.below(below);
    let mut policy = Policy::default();
    let own = &mut policy.primary_replica;
    own.acks = [Acks::None, Acks::Count(1), Acks::All][usize::try_from(pick(3)).expect("small")];
    own.ack_when = [AckWhen::Received, AckWhen::InMemory, AckWhen::OnDisk][usize::try_from(pick(3)).expect("small")];
    own.fencing = pick(2) == 0;
    policy.control.checksums = pick(2) == 0;
    policy.primary_replica.window = 1 + usize::try_from(pick(3)).expect("small");
    let mut session = with_policy(policy, &[NOTES, DRAFT, ("ring.txt", Placement::Ring { factor: 2 })]);
    for round in 0..30 {
        let server = ServerId(1 + u16::try_from(pick(3)).expect("small"));
        let other = NodeId::Server(ServerId(1 + server.0 % 3));
        let file = ["notes.txt", "draft.txt", "ring.txt"][usize::try_from(pick(3)).expect("small")].to_owned();
        let content = Content::new(format!("round {round}").as_bytes());
        let command = match pick(14) {
            0 => Command::Crash { server },
            1 => Command::Kill { server },
            2 | 3 => Command::Restart { server },
            4 => Command::Pause { server },
            5 => Command::Resume { server },
            6 => Command::CutLink { first: NodeId::Server(server), second: other },
            7 => Command::HealAll,
            8 => Command::Rot { server, file, bit: pick(100) },
            9 => Command::Read { file, from: ReadFrom::Server(server) },
            10 => Command::Promote { server },
            _ => Command::Write { file, content, placement: Placement::EveryServer },
        };
        // Commands that don't apply in the current state are refused.
        let _ = session.apply(command);
        run(&mut session, pick(200));
    }
    session
}

#[test]
#[ignore = "slow"]
fn random_runs_are_explained_by_real_events() {
    let mut lost = 0;
    let mut explanations = 0;
    for seed in 0..150 {
        let session = random_run(seed);
        for row in session.view().ledger.rows {
            let must =
                matches!(row.verdict, Verdict::LostAcknowledged | Verdict::LostUnacknowledged | Verdict::Unavailable);
            match session.why(&row.name) {
                Ok(found) => {
                    explanations += 1;
                    lost += usize::from(found.trouble == Trouble::Lost);
                    let causes =
                        found.causes.iter().flat_map(|causes| causes.necessary.iter().chain(&causes.contributing));
                    let causes: Vec<_> = causes.collect();
                    let others = found.steps.iter().filter(|step| !causes.contains(&&step.event)).count();
                    assert_eq!(others + causes.len(), found.steps.len(), "seed {seed}: each cause is a step");
                    assert!(found.causes.iter().all(|causes| causes.is_complete), "seed {seed}: {found:#?}");
                    assert!((1..=11).contains(&others), "seed {seed}: {found:#?}");
                    assert!(found.steps.windows(2).all(|pair| pair[0].event < pair[1].event), "seed {seed}");
                    for step in &found.steps {
                        let event = session.events().find(step.event).expect("a real event");
                        assert!(step.sentence.starts_with(&session.sentence(&event)), "seed {seed}: {}", step.sentence);
                    }
                    let unfounded = found.trouble == Trouble::Lost && !found.summary.contains(" Then ");
                    assert!(!unfounded, "seed {seed}: {} {found:#?}", row.reason);
                }
                Err(error) => assert!(!must, "seed {seed}: {error}, but {:?}: {}", row.verdict, row.reason),
            }
        }
    }
    assert!(lost > 20 && explanations > 100, "{lost} of {explanations}");
}

#[test]
fn an_explanation_uses_the_policy_at_the_time_of_the_event() {
    let mut session = two_primaries(false);
    let before = explained(&session, "notes.txt");
    give(
        &mut session,
        Command::SetPolicy { changes: vec![PolicyChange::PrimaryReplica(SettingChange::Fencing(true))] },
    );
    run(&mut session, 100);
    let after = explained(&session, "notes.txt");
    assert_eq!((&after.summary, &after.steps), (&before.summary, &before.steps));
    assert!(
        after.steps.iter().any(|step| step.sentence.contains("Without fencing, no server rejects its updates")),
        "{after:#?}"
    );

    let mut session = with_policy(
        Policy { primary_replica: Settings { min_in_sync: 3, ..Settings::default() }, ..Policy::default() },
        &[NOTES],
    );
    give(&mut session, Command::Crash { server: S3 });
    run(&mut session, 900);
    write(&mut session, "too few");
    run(&mut session, 900);
    let before = explained(&session, "notes.txt").summary;
    assert!(before.contains("fewer servers were in sync than the 3"), "{before}");
    give(&mut session, Command::SetPolicy { changes: vec![PolicyChange::PrimaryReplica(SettingChange::MinInSync(1))] });
    assert_eq!(explained(&session, "notes.txt").summary, before);
}

#[test]
fn too_many_required_acks_remain_the_explanation_after_the_policy_changes() {
    let mut session = with_policy(
        Policy { primary_replica: Settings { acks: Acks::Count(2), ..Settings::default() }, ..Policy::default() },
        &[],
    );
    let content = Content::new(b"x");
    let command = Command::Write { file: "b".to_owned(), content, placement: Placement::Ring { factor: 2 } };
    give(&mut session, command);
    run(&mut session, 4_000);
    let before = explained(&session, "b").summary;
    assert!(before.ends_with("could not collect more acks than the file has replicas."), "{before}");
    give(
        &mut session,
        Command::SetPolicy { changes: vec![PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(1)))] },
    );
    assert_eq!(explained(&session, "b").summary, before);
}

#[test]
fn the_remedy_for_a_stale_copy_keeps_it_fresh() {
    let scenario = Scenario::by_slug("stale-reads@1").expect("it is built in");
    let stale = |session: &Session| {
        let rows = session.view().ledger.rows;
        let row = rows.iter().find(|row| row.name == "w0001.txt").expect("it is written");
        row.copies.iter().filter(|(_, health)| *health == CopyHealth::Stale).count()
    };
    let mut session = Session::new(scenario, scenario.seed);
    run(&mut session, 1_100);
    let found = explained(&session, "w0001.txt");
    assert!(found.summary.starts_with("The copy of w0001.txt on S3 is stale"), "{}", found.summary);
    assert_eq!(stale(&session), 1);
    let report = remedy(&session, "w0001.txt");
    let remedies: Vec<_> = report.remedy.iter().chain(&report.alternative).collect();
    assert!(!remedies.is_empty(), "{}", report.sentence);
    for remedy in remedies {
        let set = |with: Scenario, setting: &Override| with.set(&setting.key, &setting.value).expect("it can be set");
        let with = remedy.settings.iter().fold(Scenario::clone(scenario), set);
        let mut again = Session::new(&Arc::new(with), scenario.seed);
        run(&mut again, 1_100);
        assert_eq!(stale(&again), 0, "{}", remedy.sentence);
    }
}
