//! The names of servers, zones and clients: in the format, in commands, and in everything that a session says.

#[path = "../support/naming.rs"]
mod naming;

use std::sync::Arc;

use replicarium_course::Exercise;
use replicarium_engine::sim::{ClientId, Span, ZoneId};
use replicarium_report::{AuditReport, ComparisonReport, ConsistencySummary, LedgerReport, MetricsReport, WhyReport};
use replicarium_scenario::{Scenario, command_from_line};
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditSettings, Causality, Comparison, Contender, Remedies};
use serde_json::Value;

const CLUSTER: &str = r#"version = 2
[cluster]
zones = ["East Coast", "East Coast", "Dublin"]
names = ["db-east", "The old one", "東京 <b>"]
[[clients]]
name = "Alice"
zone = "Dublin"
"#;

const PLAN: &str = r#"
[[files]]
name = "alice"
text = "db-east"
copies = "one server db-east"
[[services]]
name = "web"
mode = "active-standby"
servers = ["db-east", "東京 <b>"]
[[at]]
time = "1 s"
crash = ["The old one"]
[[at]]
time = "2 s"
partition = ["db-east", "Alice"]
[[at]]
time = "3 s"
zone_outage = "Dublin"
[[at]]
time = "4 s"
read = { file = "alice", from = "db-east", client = "Alice" }
[[expect]]
primary = "db-east"
[[step]]
text = "A step"
event = "fault"
node = "The old one"
highlight = ["db-east", "Alice"]
[[try]]
title = "Again"
note = "Again"
answer = "Again"
at = [{ time = "1 s", add_server = "Dublin" }]
expect = [{ server = "The old one", status = "crashed" }]
"#;

fn parse(text: &str) -> Result<Scenario, String> {
    Scenario::parse("mine.toml", text).map_err(|error| error.to_string())
}

fn run(scenario: &Arc<Scenario>) -> Session {
    let mut session = Session::new(scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

#[test]
fn a_name_works_wherever_an_id_does() {
    let ids = [("\"db-east", "\"S1"), ("server db-east", "server S1"), ("The old one", "S2"), ("東京 <b>", "S3")];
    let ids = ids.into_iter().chain([("Alice", "client 1"), ("Dublin", "B"), ("text = \"S1", "text = \"db-east")]);
    let with_ids = ids.fold(PLAN.to_owned(), |plan, (name, id)| plan.replace(name, id));
    let plain = "version = 2\n[cluster]\nzones = [\"A\", \"A\", \"B\"]\n[[clients]]\nzone = \"B\"\n";
    let named = parse(&format!("{CLUSTER}{PLAN}")).unwrap();
    for other in [format!("{CLUSTER}{with_ids}"), format!("{plain}{with_ids}")] {
        let presentation = named.presentation.clone();
        assert_eq!(Scenario { source: named.source.clone(), presentation, ..parse(&other).unwrap() }, named);
    }
    assert_eq!(named.presentation.steps, parse(&format!("{plain}{with_ids}")).unwrap().presentation.steps);
    assert_eq!(named.presentation.names, named.names());
    assert_eq!(named.varied(Some(1)).unwrap().names(), named.names());
}

#[test]
fn letters_keep_their_meaning_beside_names() {
    let scenario = parse("version = 2\ncluster.zones = [\"Oslo\", \"A\", \"Oslo\", \"Rome\"]").unwrap();
    assert_eq!(scenario.settings.servers, [1, 0, 1, 2].map(ZoneId));
    let rearranged = scenario.set("cluster.zones", "[\"C\", \"Oslo\"]").unwrap();
    assert_eq!(rearranged.settings.servers, [2, 1].map(ZoneId));
    assert_eq!(rearranged.names(), scenario.names());
}

#[test]
fn a_bad_name_is_refused_with_its_place() {
    let refusal = |name: &str| {
        let error =
            parse(&format!("version = 2\n[cluster]\nzones = [\"Oslo\"]\nnames = [\"db\", {name}]")).unwrap_err();
        assert!(error.contains("cluster.names[2]") && error.contains('4'), "{error}");
        error
    };
    let cases: [(&[&str], &str); 7] = [
        (&["", "  ", "\\u200d"], "is blank"),
        (&["db", "DB", "oslo"], "is already the name of"),
        (&["a\\nb", "a\\u202eb", "a\\u200bb"], "control character"),
        (&[" db2"], "begins or ends with a space"),
        (&["coordinator", "Coordinator 2", "none", "Primary", "any"], "keyword"),
        (&["S1", "s2", "C1", "client 1", "A", "zone b", "Amazon S3", "7"], "an ID such as S1"),
        (&["abcdefghijklmnopqrstuvwxy"], "at most 24 characters, not 25"),
    ];
    for (names, said) in cases {
        for name in names {
            let error = refusal(&format!("\"{name}\""));
            assert!(error.contains(said), "{name}: {error}");
        }
    }
    assert!(refusal("3").contains("expected a quoted name"));
    assert!(parse("version = 2\ncluster.zones = [\"a\"]").unwrap_err().contains("cluster.zones[1]"));
    assert!(parse("version = 2\nclients = [{ name = \"S1\" }]").unwrap_err().contains("clients[1].name"));
    assert!(parse("version = 2\ncluster.names = [\"S1\", \"db\"]").is_ok());
}

#[test]
fn an_unknown_name_lists_the_known_ones() {
    let servers = "the known names are \"db-east\", \"The old one\" and \"東京 <b>\"";
    for (command, known) in [
        ("kill = \"db-eats\"", servers),
        ("crash = \"Alice\"", servers),
        ("zone_outage = \"Paris\"", "the known names are \"East Coast\" and \"Dublin\""),
        ("cut = [\"db-east\", \"Bob\"]", "and \"Alice\""),
    ] {
        let error = parse(&format!("{CLUSTER}[[at]]\ntime = \"1 s\"\n{command}")).unwrap_err();
        assert!(error.contains(known), "{error}");
    }
}

#[test]
fn typed_commands_take_names() {
    let names = parse(CLUSTER).unwrap().names();
    let read = |line: &str| names.resolving(|| command_from_line(line, 1, ClientId(1)));
    for (by_name, by_id) in [
        ("kill db-east", "kill S1"),
        ("kill = \"The old one\"", "kill S2"),
        ("crash the old one", "crash S2"),
        ("cut DB-East and 東京 <b>", "cut S1 S3"),
        ("partition The old one, Alice", "partition S2 C1"),
        ("power cut in East Coast", "power cut A"),
        ("add server in Dublin", "add server B"),
        ("read alice from db-east", "read alice from S1"),
        ("rot alice on db-east", "rot alice on S1"),
        ("slow disk of db-east 5x", "slow disk S1 5x"),
        ("delete Alice", "delete Alice"),
    ] {
        assert_eq!(read(by_name), Ok(command_from_line(by_id, 1, ClientId(1)).unwrap()), "{by_name}");
    }
    assert!(read("kill db-west").unwrap_err().contains("\"db-east\""));
}

#[test]
fn an_exercise_takes_the_names_of_its_scenario() {
    let text = format!(
        "version = 1\nkind = \"break\"\ntitle = \"T\"\nsummary = \"S\"\ngoal = \"G\"\nminutes = 1\ntext = \"T\"\n\
         [scenario]\ntext = '''\n{CLUSTER}'''\n[allow]\ncommands = [\"kill\"]\nbecause = \"B\"\n\
         [[criterion]]\nid = \"a\"\ntitle = \"T\"\npoints = 1\nbecause = \"B\"\n\
         expect = [{{ server = \"db-east\", status = \"killed\" }}]\n\
         [[solution]]\ntitle = \"T\"\nat = [{{ time = \"1 s\", kill = \"db-east\" }}]\n"
    );
    Exercise::parse("mine.toml", &text).unwrap();
}

#[test]
fn a_link_keeps_the_names() {
    for scenario in [Arc::new(parse(&format!("{CLUSTER}{PLAN}")).unwrap()), naming::named("three-copies")] {
        let session = run(&scenario);
        let opened = Session::from_link(&session.to_link()).unwrap();
        assert!(!session.names().is_empty());
        assert_eq!((opened.names(), opened.trace_hash()), (session.names(), session.trace_hash()));
    }
}

#[test]
fn file_names_and_contents_are_not_renamed() {
    let rest =
        "[[files]]\nname = \"S1.txt\"\ntext = \"S1\"\n[[expect]]\nfile = \"S1.txt\"\nserver = \"S1\"\ntext = \"S2\"";
    let mut session = run(&Arc::new(parse(&format!("{CLUSTER}{rest}")).unwrap()));
    let sentence = &session.check_expectations()[0].sentence;
    assert!(sentence.contains("S1.txt on db-east contains \"S1\"") && sentence.contains("\"S2\""), "{sentence}");
    let write = command_from_line("write = { file = \"about S1\", text = \"\" }", 1, ClientId(1)).unwrap();
    session.apply(write).unwrap();
    session.advance(session.now() + Span::from_millis(500));
    let mut sentences = session.events().into_iter().map(|event| session.sentence(&event));
    assert!(sentences.any(|sentence| sentence.starts_with("db-east") && sentence.contains("about S1")));
}

/// The texts of a report, without the fields that hold IDs.
fn gather(value: &Value, texts: &mut Vec<String>) {
    match value {
        Value::String(text) => texts.push(text.clone()),
        Value::Array(values) => values.iter().for_each(|value| gather(value, texts)),
        Value::Object(fields) => {
            let is_id = |key: &str| ["server", "client", "of", "settings"].contains(&key);
            fields.iter().filter(|(key, _)| !is_id(key)).for_each(|(_, value)| gather(value, texts));
        }
        _ => {}
    }
}

#[test]
fn names_change_no_event_and_leave_no_id() {
    let mut texts = Vec::new();
    let is_small = |scenario: &&Arc<Scenario>| scenario.settings.servers.len() <= 9 && scenario.names().is_empty();
    for plain in Scenario::all().iter().filter(is_small) {
        let session = run(&naming::named(&plain.slug));
        assert_eq!(session.trace_hash(), run(plain).trace_hash(), "{}", plain.slug);
        texts.extend(session.events().into_iter().map(|event| session.sentence(&event)));
        // A file's contents are quoted as they are.
        let before_quote = |sentence: String| sentence.split(" contains \"").next().unwrap().to_owned();
        texts.extend(session.check_expectations().into_iter().map(|result| before_quote(result.sentence)));
        let reports =
            (LedgerReport::from(&session.ledger()), ConsistencySummary::new(&session), MetricsReport::new(&session));
        gather(&serde_json::to_value(reports).unwrap(), &mut texts);
    }
    naming::assert_no_ids(texts);
}

#[test]
fn the_analyses_leave_no_id() {
    let mut texts = Vec::new();
    for slug in ["ack-none", "split-brain", "stale-reads", "rot-caught", "raft-figure-8"] {
        let scenario = naming::named(slug);
        let session = run(&scenario);
        for row in session.ledger().rows {
            let (Ok(explanation), Ok(mut remedies)) = (session.why(&row.name), Remedies::new(&session, &row.name))
            else {
                continue;
            };
            while remedies.step().is_some() {}
            gather(&serde_json::to_value(WhyReport::new(&explanation, &remedies.finish())).unwrap(), &mut texts);
        }
        let mut audit = Audit::new(&session, AuditSettings { pairs: false, ..AuditSettings::default() });
        while audit.step().is_some() {}
        gather(&serde_json::to_value(AuditReport::new(&audit.finish(), &session.names())).unwrap(), &mut texts);
        let other = scenario.varied(Some(1)).map_or_else(|_| Arc::clone(&scenario), Arc::new);
        let [a, b] = [&scenario, &other].map(|one| Contender::new("run", Session::new(one, scenario.seed)));
        let mut comparison = Comparison::new(a, b, scenario.until);
        while !comparison.is_complete() {
            comparison.step();
        }
        gather(&serde_json::to_value(ComparisonReport::new(&comparison)).unwrap(), &mut texts);
        let mut causality = Causality::default();
        causality.refresh(&session);
        for event in session.events().incidents() {
            let finding = causality.finding(&session, event.id);
            texts.extend(finding.details.into_iter().chain([finding.headline]));
        }
    }
    naming::assert_no_ids(texts);
}
