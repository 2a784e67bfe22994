use crate::{Case, Recording, System};

const RECORD: &str = "record it with `REPLICARIUM_BLESS=1 cargo xtask test databases`";

#[test]
fn every_case_has_a_current_outcome() {
    for system in System::WITH_CASES {
        let cases = Case::load(system).unwrap();
        let recording = Recording::load(system).unwrap();
        assert!(!cases.is_empty() && !recording.versions.is_empty(), "{system:?}");
        for (name, case) in &cases {
            let outcome = recording.outcomes.get(name).unwrap_or_else(|| panic!("{name} has no outcome; {RECORD}"));
            assert_eq!(outcome.checksum, case.checksum(), "{name} has changed; {RECORD}");
            let recorded = case.steps.iter().filter(|step| step.action.is_recorded()).map(|step| &step.text);
            assert!(recorded.eq(outcome.answers.iter().map(|(step, _)| step)), "{name}");
            assert!(!outcome.survivors.is_empty(), "{name} ends with no node to read");
        }
        assert!(cases.keys().eq(recording.outcomes.keys()), "{system:?} has an outcome without a case");
        assert_eq!(toml::from_str::<Recording>(&recording.to_string()).unwrap(), recording);
    }
}

fn parse(system: System, rest: &str) -> anyhow::Result<Case> {
    Ok(Case::parse(system, &format!("[mine]\nabout = \"A\"\nnodes = 2\n{rest}"))?.remove("mine").unwrap())
}

#[test]
fn an_invalid_case_is_refused_with_its_place() {
    for (rest, expected) in [
        ("steps = ['explode n1']", "line 4"),
        ("steps = ['kill db']", "`db` is not a node"),
        ("steps = ['wait 5']", "whole seconds"),
        ("steps = ['cut n1 from']", "two groups"),
        ("steps = ['cut n1 from n1']", "both sides"),
        ("steps = ['write A on n1']", "letters a to z"),
        ("steps = ['heal', 'kill n3']", "case mine: step 2, `kill n3`: the case has no node n3"),
        ("steps = ['kill n1', 'read n1']", "n1 is down"),
        ("steps = ['destroy n1', 'restart n1']", "n1 is destroyed"),
        ("steps = ['pause n1']", "resume or kill"),
        ("steps = ['await a']", "no earlier step writes a"),
        ("steps = ['write a on n1', 'write a on n2']", "a new key"),
        ("steps = ['save n1']", "postgresql has no such step"),
        ("steps = ['write a on n1 with WAIT 1 100']", "must begin with"),
        ("steps = ['heal with care']", "takes no option"),
        ("steps = []\nsentinels = 3", "only Redis"),
        ("steps = []\non.n3.fsync = 'off'", "`on.n3` names no node"),
        ("steps = []\nsetings.fsync = 'off'", "unknown field"),
    ] {
        let error = format!("{:#}", parse(System::Postgresql, rest).unwrap_err());
        assert!(error.contains(expected), "{rest}: {error}");
    }
}

#[test]
fn the_checksum_covers_settings_and_unrecorded_steps() {
    let variants = [
        "steps = []",
        "steps = ['heal']",
        "steps = []\nsettings.fsync = 'off'",
        "steps = []\non.n1.fsync = 'off'",
        "steps = []\non.n2.fsync = 'off'",
    ];
    let checksums = variants.map(|rest| parse(System::Postgresql, rest).unwrap().checksum());
    assert_eq!(std::collections::BTreeSet::from(checksums).len(), variants.len());
}

#[test]
fn files_are_read_as_the_real_programs_read_them_or_not_at_all() {
    for program in crate::Program::ALL {
        let comparisons = program.load().unwrap();
        let read = comparisons.iter().filter(|one| program.agrees(one).unwrap()).count();
        assert!(4 * read > comparisons.len(), "{program:?}: only {read} were read");
    }
}
