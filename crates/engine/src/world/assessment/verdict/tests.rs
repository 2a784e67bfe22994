//! Tests the verdict for each state of the copies, and what it implies for the next failure.

use super::*;
use crate::sim::FileId;
use crate::world::ledger::{Ledger, LedgerRow};

const ONE: ServerId = ServerId(1);
const HEALTHS: [CopyHealth; 4] = [CopyHealth::Fresh, CopyHealth::Stale, CopyHealth::Corrupt, CopyHealth::Missing];

/// Version 2 was acknowledged. Each server is up or down, with a copy of some health; S1 is the primary if it is up.
fn evidence(servers: &[(bool, CopyHealth)]) -> FileEvidence {
    let holding =
        |(number, (is_up, health)): (u16, &(bool, CopyHealth))| Holding::copy(ServerId(number), *is_up, *health);
    let holdings: Vec<Holding> = (1..).zip(servers).map(holding).collect();
    let primary = holdings.first().filter(|first| first.is_up).map(|first| (first.server, first.health));
    FileEvidence {
        acknowledged: Some(Version(2)),
        deletion: None,
        writes: 1,
        under_way: false,
        holdings,
        paused: Vec::new(),
        served_by: ServedBy::Primary(primary),
        readers: Vec::new(),
        corrupt_reader: None,
        ahead: Vec::new(),
        lost_before: Vec::new(),
    }
}

/// All states of three servers.
fn all_states() -> impl Iterator<Item = [(bool, CopyHealth); 3]> {
    let one = || [true, false].into_iter().flat_map(|is_up| HEALTHS.map(|health| (is_up, health)));
    one().flat_map(move |first| one().flat_map(move |second| one().map(move |third| [first, second, third])))
}

#[test]
fn a_verdict_predicts_the_effect_of_the_next_failure() {
    for state in all_states() {
        let (verdict, reason) = evidence(&state).judge();
        let fresh = state.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count();
        let is_reachable = state.contains(&(true, CopyHealth::Fresh));
        let (leads, first) = state[0];
        let primary_lacks_it = leads && matches!(first, CopyHealth::Stale | CopyHealth::Missing);
        let expected = match verdict {
            // The data survives the failure of any one server.
            Verdict::Safe => {
                let without = |gone: usize| state.iter().enumerate().filter(move |(place, _)| *place != gone);
                (0..3).all(|gone| without(gone).any(|(_, one)| *one == (true, CopyHealth::Fresh)))
                    && leads
                    && first == CopyHealth::Fresh
            }
            Verdict::AtRisk => is_reachable && leads && !primary_lacks_it,
            Verdict::Unavailable => fresh > 0 && (!is_reachable || !leads),
            Verdict::LostAcknowledged => fresh == 0 || (is_reachable && primary_lacks_it),
            Verdict::LostUnacknowledged | Verdict::Pending | Verdict::Deleted => false,
        };
        assert!(expected, "{verdict:?}, {reason} {state:?}");
    }
}

#[test]
fn a_reason_names_the_servers_that_matter() {
    use CopyHealth::{Corrupt, Fresh, Missing, Stale};
    let up = |health| (true, health);
    let down = |health| (false, health);
    let cases = [
        (vec![up(Fresh), up(Fresh), up(Fresh)], "v2 is on S1, S2 and S3."),
        (vec![up(Fresh), up(Fresh), down(Fresh)], "v2 is on S1 and S2, and on the disk of S3, which is down."),
        (
            vec![up(Fresh), up(Fresh), down(Fresh), down(Fresh)],
            "v2 is on S1 and S2, and on the disks of S3 and S4, which are down.",
        ),
        (vec![up(Fresh), up(Stale), down(Fresh)], "v2 is on S1, and on the disk of S3, which is down."),
        (vec![up(Fresh), up(Stale)], "v2 is only on S1. Losing that disk would lose it."),
        (vec![up(Corrupt), up(Fresh)], "The copy on the primary S1 is corrupt, but v2 is intact on S2."),
        (vec![up(Stale), up(Fresh)], "The primary S1 does not have v2, which is only on S2."),
        (vec![up(Missing), up(Fresh), up(Fresh)], "The primary S1 does not have v2, which is only on S2 and S3."),
        (vec![down(Fresh), up(Stale)], "v2 is only on the disk of S1, which is down."),
        (vec![down(Fresh), down(Fresh)], "v2 is only on the disks of S1 and S2, which are down."),
        (vec![down(Fresh), up(Fresh)], "No primary serves it, but v2 is intact on S1 and S2."),
        (vec![up(Stale), up(Stale)], "v2 was acknowledged, but only stale copies are left on S1 and S2."),
        (vec![up(Stale), up(Corrupt)], "v2 was acknowledged, but only a corrupt copy is left on S2."),
        (vec![up(Missing)], "v2 was acknowledged, but no copy is left on any disk."),
    ];
    for (state, expected) in cases {
        assert_eq!(evidence(&state).judge().1, expected, "{state:?}");
    }
}

#[test]
fn a_paused_server_is_not_called_down() {
    use CopyHealth::Fresh;
    let said = |paused: &[u16]| {
        let paused = paused.iter().map(|number| ServerId(*number)).collect();
        FileEvidence { paused, ..evidence(&[(false, Fresh), (false, Fresh)]) }.judge().1
    };
    assert_eq!(said(&[]), "v2 is only on the disks of S1 and S2, which are down.");
    assert_eq!(said(&[1]), "v2 is only on the disks of S1 and S2, which are down or paused.");
    assert_eq!(said(&[1, 2]), "v2 is only on the disks of S1 and S2, which are paused.");
}

#[test]
fn a_server_with_a_later_unacknowledged_version_is_named() {
    let mut with_stray = evidence(&[(true, CopyHealth::Fresh); 3]);
    with_stray.ahead = vec![(ServerId(3), Version(3))];
    let stray = "S3 has v3 instead, which was never acknowledged and is not on the primary.";
    assert_eq!(with_stray.judge(), (Verdict::Safe, format!("v2 is on S1 and S2. {stray}")));
}

#[test]
fn a_file_readable_without_a_primary_is_at_risk_not_unavailable() {
    let copies = [(false, CopyHealth::Fresh), (true, CopyHealth::Fresh), (true, CopyHealth::Fresh)];
    assert_eq!(evidence(&copies).judge().0, Verdict::Unavailable);
    let judged = FileEvidence { readers: vec![ServerId(2), ServerId(3)], ..evidence(&copies) }.judge();
    let reason = "No primary accepts writes to it, but clients can still read v2 from S2 and S3.";
    assert_eq!(judged, (Verdict::AtRisk, reason.to_owned()));
}

#[test]
fn a_corrupt_copy_on_the_server_that_serves_reads_is_a_risk() {
    let copies = [(true, CopyHealth::Fresh), (true, CopyHealth::Fresh), (true, CopyHealth::Corrupt)];
    let judged = FileEvidence { corrupt_reader: Some(ServerId(3)), ..evidence(&copies) }.judge();
    let reason = "The copy on S3, which serves reads, is corrupt, but v2 is intact on S1 and S2.";
    assert_eq!(judged, (Verdict::AtRisk, reason.to_owned()));
}

#[test]
fn a_file_with_one_copy_is_at_risk_while_its_server_is_up() {
    let single = |is_up| FileEvidence { served_by: ServedBy::OnlyServer, ..evidence(&[(is_up, CopyHealth::Fresh)]) };
    assert_eq!(single(true).judge(), (Verdict::AtRisk, "Its only copy is on S1.".to_owned()));
    assert_eq!(single(false).judge().0, Verdict::Unavailable);
}

/// Judges a file from each server's share of it.
fn shared(writes: usize, served_by: ServedBy, servers: Vec<(bool, Share)>) -> (Verdict, String) {
    let holding = |(number, (is_up, share)): (u16, (bool, Share))| {
        let health = if share == Share::Nothing { CopyHealth::Missing } else { CopyHealth::Fresh };
        Holding { server: ServerId(number), is_up, health, share }
    };
    let holdings = (1..).zip(servers).map(holding).collect();
    FileEvidence { writes, holdings, served_by, ..evidence(&[]) }.judge()
}

#[test]
fn a_file_survives_while_enough_distinct_shards_are_left() {
    let shard = |is_up, index| (is_up, Share::Shard { index, needed: 2 });
    let lost = (true, Share::Nothing);
    let cases = [
        (
            vec![shard(true, 0), shard(true, 1), shard(true, 2)],
            Verdict::Safe,
            "Copies of v2 are on S1, S2 and S3. Reads survive the failure of any one server.",
        ),
        (
            vec![shard(true, 0), shard(true, 1), lost.clone()],
            Verdict::AtRisk,
            "Copies of v2 are on S1 and S2, but one more failure could make it unreadable.",
        ),
        (
            vec![shard(true, 0), shard(false, 1), lost.clone()],
            Verdict::Unavailable,
            "Copies of v2 are on S1 and S2, but too few servers are running.",
        ),
        (
            vec![shard(true, 0), lost.clone(), lost.clone()],
            Verdict::LostAcknowledged,
            "v2 was acknowledged, but the data left on S1 is incomplete.",
        ),
        (
            vec![shard(true, 1), shard(true, 1)],
            Verdict::LostAcknowledged,
            "v2 was acknowledged, but the data left on S1 and S2 is incomplete.",
        ),
        (vec![lost.clone(), lost], Verdict::LostAcknowledged, "v2 was acknowledged, but no copy is left on any disk."),
    ];
    for (servers, verdict, reason) in cases {
        assert_eq!(shared(1, ServedBy::Members { needed: 1 }, servers), (verdict, reason.to_owned()));
    }
}

#[test]
fn a_primary_changes_nothing_about_how_many_shards_are_enough() {
    let shard = |is_up, index| (is_up, Share::Shard { index, needed: 3 });
    let lost = (true, Share::Nothing);
    let cases = [
        (vec![shard(true, 0), shard(true, 1), shard(true, 2), shard(true, 3)], "v2 is on S1, S2, S3 and S4."),
        (
            vec![shard(true, 0), shard(true, 1), shard(true, 2), lost.clone()],
            "v2 is only on S1, S2 and S3. Losing one of those disks would lose it.",
        ),
        (
            vec![shard(true, 0), shard(true, 1), shard(true, 2), shard(false, 3)],
            "v2 is on S1, S2 and S3, and on the disk of S4, which is down.",
        ),
        (
            vec![shard(true, 0), shard(true, 1), shard(false, 2), lost.clone()],
            "Only part of v2 is available. The data is on S1 and S2, and on the disk of S3, which is down.",
        ),
        (
            vec![shard(true, 0), shard(true, 1), lost],
            "v2 was acknowledged, but the data left on S1 and S2 is incomplete.",
        ),
    ];
    let verdicts = [Verdict::Safe, Verdict::AtRisk, Verdict::AtRisk, Verdict::Unavailable, Verdict::LostAcknowledged];
    for ((servers, reason), verdict) in cases.into_iter().zip(verdicts) {
        let by_members = shared(1, ServedBy::Members { needed: 1 }, servers.clone()).0;
        let primary = ServedBy::Primary(Some((ONE, CopyHealth::Fresh)));
        assert_eq!(shared(1, primary, servers), (verdict, reason.to_owned()));
        assert_eq!(by_members, verdict, "{reason}");
    }
}

#[test]
fn all_concurrent_writes_must_survive_possibly_on_different_servers() {
    let siblings = |places: &[usize]| (true, Share::Siblings(places.to_vec()));
    let cases = [
        (vec![(true, Share::All), (true, Share::All)], Verdict::Safe),
        (vec![(true, Share::All), siblings(&[0])], Verdict::AtRisk),
        (vec![siblings(&[0]), siblings(&[1])], Verdict::AtRisk),
        (vec![siblings(&[0]), siblings(&[1]), siblings(&[1])], Verdict::AtRisk),
        (vec![siblings(&[0]), siblings(&[1]), siblings(&[0, 1])], Verdict::Safe),
        (vec![siblings(&[0]), siblings(&[0])], Verdict::LostAcknowledged),
    ];
    for (servers, verdict) in cases {
        let (found, reason) = shared(2, ServedBy::Members { needed: 1 }, servers);
        assert_eq!(found, verdict, "{reason}");
    }
    let two = vec![(true, Share::All), (true, Share::All)];
    assert_eq!(shared(1, ServedBy::Members { needed: 2 }, two).0, Verdict::AtRisk, "one alone would answer nobody");
}

#[test]
fn lost_deleted_and_unacknowledged_verdicts_take_precedence() {
    let fresh = || evidence(&[(true, CopyHealth::Fresh); 2]);
    let lost = FileEvidence { lost_before: vec![Version(1)], deletion: Some(Deletion::Acknowledged), ..fresh() };
    let reason = "v1 was acknowledged, then lost and replaced by another write.";
    assert_eq!(lost.judge(), (Verdict::LostAcknowledged, reason.to_owned()));
    for (deletion, reason) in [
        (Deletion::Acknowledged, "Its deletion was acknowledged."),
        (Deletion::Untold, "It was deleted, but the deletion was not acknowledged."),
    ] {
        let deleted = FileEvidence { deletion: Some(deletion), ..evidence(&[(true, CopyHealth::Missing)]) };
        assert_eq!(deleted.judge(), (Verdict::Deleted, reason.to_owned()));
    }
    let cases = [
        (CopyHealth::Stale, false, Verdict::Pending),
        (CopyHealth::Missing, true, Verdict::Pending),
        (CopyHealth::Missing, false, Verdict::LostUnacknowledged),
    ];
    for (health, under_way, expected) in cases {
        let unacknowledged = FileEvidence { acknowledged: None, under_way, ..evidence(&[(true, health)]) };
        assert_eq!(unacknowledged.judge().0, expected, "{health:?}, {under_way}");
    }
}

#[test]
fn the_headline_reports_the_worst_verdict() {
    let row = |name: &str, verdict| LedgerRow {
        file: FileId(0),
        name: name.to_owned(),
        acknowledged: Some(Version(1)),
        copies: vec![(ONE, CopyHealth::Fresh)],
        verdict,
        reason: String::new(),
        is_reachable: verdict != Verdict::Unavailable,
        obstacle: None,
        is_deletion: false,
    };
    let worst_first = [
        (Verdict::LostAcknowledged, "Lost: c, d. Intact, but unavailable: x."),
        (Verdict::Unavailable, "Intact, but unavailable: c, d."),
        (Verdict::AtRisk, "At risk: c, d."),
        (Verdict::Safe, "No acknowledged file depends on a single disk."),
    ];
    for (place, (worst, expected)) in worst_first.into_iter().enumerate() {
        let others = worst_first[place + 1..].iter().map(|(verdict, _)| row("x", *verdict));
        let rows = others.chain([row("c", worst), row("d", worst)]).collect();
        let (verdict, _, below) = Ledger { rows }.headline();
        assert_eq!((verdict, below.as_str()), (worst, expected));
    }
    assert_eq!(Ledger::default().headline().1, "No files yet.");
}
