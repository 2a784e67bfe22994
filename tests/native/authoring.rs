//! The parser accepts the forms that an author would guess, and its errors show the correct form.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

fn read(text: &str) -> Result<Scenario, String> {
    let text = format!("version = 2\n{text}\n[[files]]\nname = \"a\"\ntext = \"one\"\n");
    Scenario::parse("mine.toml", &text).map_err(|error| error.to_string())
}

/// A scenario with an entry for each line, all at the same time.
fn planned(commands: &str) -> Result<Scenario, String> {
    read(&commands.lines().map(|line| ["[[at]]\ntime = \"1 s\"\n", line, "\n"].concat()).collect::<String>())
}

#[test]
fn a_short_form_gives_the_same_plan_as_the_long_one() {
    for (short, long) in [
        (r#"read = "a""#, r#"read = { file = "a" }"#),
        (r#"delete = { file = "a" }"#, r#"delete = "a""#),
        (r#"add_server = "A""#, r#"add_server = { zone = "A" }"#),
        (r#"partition = "S1""#, r#"partition = { side = ["S1"] }"#),
        (r#"partition = ["S1", "S2"]"#, r#"partition = { side = ["S1", "S2"] }"#),
        (r#"partition = [["S1"], ["S2", "S3"]]"#, r#"partition = { side = ["S1"] }"#),
        (r#"partition = [["S2", "S3"], ["S1"]]"#, r#"partition = { side = ["S1"] }"#),
        (r#"cut_one_way = ["S1", "S2"]"#, r#"cut_one_way = { from = "S1", to = "S2" }"#),
        (r#"crash = ["S1", "S2"]"#, "crash = \"S1\"\ncrash = \"S2\""),
        (r#"kill = ["S3", "S2"]"#, "kill = \"S3\"\nkill = \"S2\""),
        (r#"crash = "coordinator""#, r#"crash_coordinator = "coordinator""#),
        (r#"restart = ["S1", "coordinator"]"#, "restart = \"S1\"\nrestart_coordinator = \"coordinator\""),
        (r#"cut = ["C1", "S1"]"#, r#"cut = ["client 1", "S1"]"#),
        ("clock = { server = \"S1\", offset = \"20\u{a0}ms\" }", r#"clock = { server = "S1", offset = "20 ms" }"#),
    ] {
        let plan = |text| planned(text).unwrap_or_else(|error| panic!("{text}: {error}")).plan;
        assert_eq!(plan(short), plan(long), "{short}");
    }
    let expects = |verdict| read(&format!("[[expect]]\nverdict = \"{verdict}\"")).unwrap().expectations;
    assert_eq!(expects("lost"), expects("lost after it was acknowledged"));
}

#[test]
fn invalid_input_is_rejected_with_the_correct_form() {
    for (wrong, said) in vec![
        (planned(r#"partition = [["S1"], ["S2"]]"#), "two sides of the same size"),
        (planned(r#"partition = [["S1"], ["S2"], ["S3"]]"#), "a partition has two sides"),
        (planned(r#"partition = [["S1"], ["S1", "S2"]]"#), "a node is on both sides"),
        (planned(r#"cut = ["S1", "S2", "S3"]"#), r#"expected 2 entries, not 3; for example, write cut = ["S1", "S2"]"#),
        (planned(r#"cut_one_way = ["S1"]"#), r#"as in ["S1", "S2"]"#),
        (planned("crash = []"), r#"a list such as ["S1", "S2"]"#),
        (planned(r#"crash = ["S1", "S9"]"#), "at[1].crash: there is no server S9"),
        (planned(r#"rot = { server = "S1" }"#), r#"missing field `file`; for example, write file = "notes.txt""#),
        (read("[[at]]\ntime = \"1 s\"\ncrash = [\"S1\", \"S2\"]\nkill = \"S3\""), "expected only one command"),
        (read("[protocol]\nacks = \"majority\""), "a majority is 1 for three servers"),
        (read("title = “Mine”"), "line 2: invalid TOML"),
        (read("title = “Mine”"), "the line has curly quotes"),
        (read("```toml\nseed = 1\n```"), "the line is a Markdown code fence"),
        (read("seed\u{a0}= 1"), "the line has a no-break space"),
    ] {
        let error = wrong.expect_err(said);
        assert!(error.contains(said), "{error}");
    }
}

#[test]
fn a_scenarios_descriptions_are_optional() {
    let scenario = read("").unwrap();
    assert_eq!([scenario.title(), &scenario.teaches, scenario.story(), scenario.invitation()], ["mine", "", "", ""]);
}

#[cfg(feature = "schema")]
mod every_field {
    use replicarium_scenario::{Override, Scenario, scenario_schema};
    use serde_json::Value;

    /// Collects the keys of all fields below this part of the schema.
    fn gather(root: &Value, schema: &Value, key: &str, keys: &mut Vec<String>) {
        if let Some(name) = schema["$ref"].as_str() {
            gather(root, root.pointer(&name[1..]).expect("it is defined"), key, keys);
        }
        for choice in ["anyOf", "oneOf"].iter().filter_map(|kind| schema[kind].as_array()).flatten() {
            gather(root, choice, key, keys);
        }
        if schema["items"].is_object() {
            gather(root, &schema["items"], &format!("{key}[1]"), keys);
        }
        for (name, inner) in schema["properties"].as_object().into_iter().flatten() {
            let key = if key.is_empty() { name.clone() } else { format!("{key}.{name}") };
            gather(root, inner, &key, keys);
            keys.push(key);
        }
    }

    /// No field takes a date, so a date is invalid everywhere.
    #[test]
    fn shows_a_valid_example_when_it_has_the_wrong_type() {
        let schema: Value = serde_json::from_str(&scenario_schema()).unwrap();
        let mut keys = Vec::new();
        gather(&schema, &schema, "", &mut keys);
        assert!(keys.len() > 300, "only {} fields were found", keys.len());
        let without_example = |key: &String| {
            let wrong = [Override { key: key.clone(), value: "1979-05-27".to_owned() }];
            let error = Scenario::parse_with("mine.toml", "version = 2\n", &wrong).expect_err(key);
            let expected = error.message.split_once("expected").map_or("", |(_, expected)| expected);
            let has_value = expected.contains(|letter: char| letter == '"' || letter == '`' || letter.is_ascii_digit());
            let shows_one = has_value || expected.contains("true or false") || expected.contains("for example");
            (!shows_one).then(|| format!("{key}: {}", error.message))
        };
        assert_eq!(keys.iter().filter_map(without_example).collect::<Vec<_>>(), Vec::<String>::new());
    }
}

#[test]
fn a_refused_fault_fails_a_scenario_unless_it_is_random_or_expected() {
    let failures = |rest: &str| {
        let text = format!("version = 2\nuntil = '3 s'\n{rest}");
        let mut session = Session::new(&Arc::new(Scenario::parse("own.toml", &text).unwrap()), 1);
        session.advance(session.start() + Span::from_millis(3_000));
        assert!(session.refused() > 0, "{text}");
        let results = session.check_expectations().into_iter();
        results.filter(|one| one.fulfilment == Fulfilment::Failed).map(|one| one.sentence).collect::<Vec<_>>()
    };
    let twice = "at = [{ time = '1 s', crash = 'S3' }, { time = '2 s', crash = 'S3' }]";
    let holds = "expect = [{ count = 'stale reads', at_most = 0 }]";
    let counts = "count = 'commands of the plan refused'";
    for failing in [holds.to_owned(), format!("expect = [{{ time = '1.5 s', {counts}, at_most = 0 }}]")] {
        let [sentence] = &failures(&format!("{twice}\n{failing}"))[..] else { panic!("{failing}") };
        assert!(sentence.starts_with("At 2 s, the planned fault crash = \"S3\" was refused: S3 "), "{sentence}");
    }
    for passing in [
        twice.to_owned(),
        format!("{twice}\nexpect = [{{ {counts}, at_least = 1 }}]"),
        format!("at = [{{ time = '1 s', restart = 'S3' }}]\n{holds}"),
        format!(
            "at = [{{ time = '0 s', kill = ['S1', 'S2', 'S3'] }}]\nchaos.crash = {{ per_minute = 200, lasts = '0.2 s' }}\n{holds}"
        ),
    ] {
        assert_eq!(failures(&passing), Vec::<String>::new(), "{passing}");
    }
}

#[test]
fn a_refused_planned_command_is_an_event_that_a_seek_undoes() {
    let scenario = Arc::new(planned("crash = \"S2\"\ncrash = \"S2\"").unwrap());
    let mut session = Session::new(&scenario, 1);
    session.advance(session.start() + Span::from_millis(2_000));
    let [refusal] = &session.refusals()[..] else { panic!("{:?}", session.refusals()) };
    let sentence = session.sentence(refusal);
    assert!(sentence.starts_with("The scheduled command crash = \"S2\" was refused: S2 "), "{sentence}");
    assert_eq!((refusal.at, session.refused()), (session.start() + Span::from_millis(1_000), 1));
    session.seek(session.start());
    assert_eq!(session.refusals(), []);
}

#[test]
fn chaos_without_any_fault_has_a_notice() {
    let notice = |text: &str| Session::new(&Arc::new(read(text).unwrap()), 1).chaos_notice(Span::from_millis(5_000));
    let chaos = |rate| {
        format!("[[at]]\ntime = \"1 s\"\nread = \"a\"\n[chaos]\ncrash = {{ per_minute = {rate}, lasts = \"1 s\" }}")
    };
    assert!(notice(&chaos("0.01")).is_some_and(|notice| notice.starts_with("Chaos generated no faults with seed 1.")));
    assert_eq!((notice(&chaos("60")), notice("")), (None, None));
}
