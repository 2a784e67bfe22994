use replicarium_engine::sim::ZoneId;

use super::*;

fn parse(text: &str) -> Result<Command, String> {
    parse_command(text.parse().unwrap(), 1)
}

#[test]
fn a_command_without_a_time_reads_as_in_a_plan() {
    assert_eq!(parse("kill = \"S1\""), Ok(Command::Kill { server: ServerId(1) }));
    assert_eq!(parse("zone_outage = \"B\""), Ok(Command::ZoneOutage { zone: ZoneId(1) }));
    let rot = Command::Rot { server: ServerId(2), file: "notes.txt".to_owned(), bit: 9 };
    assert_eq!(parse("rot = { server = \"S2\", file = \"notes.txt\", bit = 9 }"), Ok(rot));
}

#[test]
fn a_wrong_command_is_refused_with_its_field_and_what_was_expected() {
    for (text, expected) in [
        ("kill = \"server one\"", "a server such as \"S1\""),
        ("kill = \"server one\"", "kill"),
        ("explode = \"S1\"", "unknown field `explode`"),
        ("kill = \"S1\"\ncrash = \"S2\"", "expected only one command, not 2"),
        ("", "expected a command, such as kill"),
        ("time = \"1 s\"\nkill = \"S1\"", "can't have a time"),
        (
            "link = { from = \"S1\", to = \"S2\", loss_percent = 300 }",
            "link.loss_percent: expected a number from 0 to 100",
        ),
    ] {
        let sentence = parse(text).unwrap_err();
        assert!(sentence.contains(expected) && !sentence.contains('\n'), "{text}: {sentence}");
    }
}

#[test]
fn the_error_of_set_copies_suggests_only_values_that_it_accepts() {
    let parse = |copies: &str| command_from_text(&format!("set_copies = {{ file = 'a', copies = {copies} }}"), 1);
    for invalid in ["'all'", "'one server S1'", "0"] {
        let message = parse(invalid).expect_err(invalid);
        assert!(message.ends_with("expected \"every server\" or a whole number from 1 to 255"), "{message}");
    }
    for valid in ["'every server'", "1", "255"] {
        assert!(parse(valid).is_ok(), "{valid}");
    }
}
