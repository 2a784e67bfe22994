//! The scenarios' variations: each can be run, and makes the difference that it promises.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_scenario::{Condition, Counted, Override, Scenario};
use replicarium_session::{Fulfilment, Session};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{HEAD, error_message, run};

/// The ledger mentions the copy of a write that was never acknowledged.
#[wasm_bindgen_test(unsupported = test)]
fn a_later_version_that_the_primary_lacks_is_reported() {
    let scenario = Scenario::by_slug("paused-primary").expect("it is built in");
    let unfenced = Arc::new(scenario.varied(Some(1)).expect("it has a variation"));
    let mut session = Session::new(&unfenced, unfenced.seed);
    session.advance(session.start() + Span::from_millis(5_000));
    let rows = session.ledger().rows;
    assert!(rows[0].reason.contains("v1 is on S1 and S2. S3 has v2 instead"), "{}", rows[0].reason);
}

fn failures(session: &Session) -> Vec<String> {
    let results = session.check_expectations().into_iter();
    results.filter(|one| one.fulfilment != Fulfilment::Met).map(|one| one.sentence).collect()
}

#[wasm_bindgen_test(unsupported = test)]
fn each_built_in_scenario_has_variations_that_meet_their_expectations() {
    for scenario in Scenario::all() {
        assert!(!scenario.tries.is_empty(), "{} has nothing to try", scenario.slug);
        for (number, one) in (1..).zip(&scenario.tries) {
            let name = format!("{}, {}", scenario.slug, one.title);
            let varied = Arc::new(scenario.varied(Some(number)).expect("the variation is good"));
            assert_eq!((varied.tried(), &varied.invitation), (Some(one), &scenario.invitation));
            let session = run(&varied);
            assert_eq!(failures(&session), Vec::<String>::new(), "{name}");
            assert!(scenario.chaos.is_some() || session.refused() == 0, "{name}: a planned command was refused");
            // A variation that switches a safety rule off must expect the violation, and `failures` has checked that.
            let expects_violation = one.expectations.iter().any(|expected| {
                matches!(
                    expected.condition,
                    Condition::Count { counted: Counted::BrokenInvariants, least: Some(1..), .. }
                )
            });
            assert!(expects_violation || session.violations().is_empty(), "{name}: {:?}", session.violations());
        }
    }
}

/// At least one of a variation's expectations fails without it.
#[wasm_bindgen_test(unsupported = test)]
fn each_variation_makes_a_difference() {
    for scenario in Scenario::all() {
        for one in &scenario.tries {
            let mut unvaried = Scenario::clone(scenario);
            unvaried.expectations.clone_from(&one.expectations);
            let failed = failures(&run(&Arc::new(unvaried)));
            assert!(!failed.is_empty(), "{}: {:?} makes no difference", scenario.slug, one.title);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_variation_can_be_switched_and_combined_with_overrides() {
    let scenario = Scenario::by_slug("split-brain").expect("a built-in scenario");
    let fenced = scenario.varied(Some(1)).expect("the variation is good");
    assert!(fenced.settings.policy.primary_replica.fencing && fenced.variation == Some(1));
    assert_eq!(fenced.overrides, [Override { key: "variation".to_owned(), value: "1".to_owned() }]);
    let other = fenced.varied(Some(2)).expect("the variation is good");
    assert!(!other.settings.policy.primary_replica.fencing, "one at a time");
    assert_eq!(other.varied(None).as_ref(), Ok(&**scenario), "and back");
    let over = fenced.set("protocol.fencing", "false").expect("the setting is good");
    assert!(!over.settings.policy.primary_replica.fencing, "what is set later counts");
    let before = scenario.set("protocol.window", "7").and_then(|one| one.varied(Some(1))).expect("they go together");
    assert_eq!(
        (before.settings.policy.primary_replica.window, before.settings.policy.primary_replica.fencing),
        (7, true)
    );
    let error = scenario.varied(Some(3)).expect_err("there are two").to_string();
    assert_eq!(error, "split-brain.toml, set variation = 3, variation: there is no [[try]] 3; there are 2");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_link_keeps_the_variation() {
    let scenario = Scenario::by_slug("by-hand").expect("a built-in scenario");
    let session = run(&Arc::new(scenario.varied(Some(1)).expect("the variation is good")));
    let opened = Session::from_link(&session.to_checked_link().expect("it can be shared")).expect("it can be opened");
    assert_eq!((opened.scenario().variation, opened.trace_hash()), (Some(1), session.trace_hash()));
}

const STORY: &str = "[[at]]\ntime = \"1 s\"\nname = \"death\"\nkill = \"S1\"\n\
                     [[at]]\ntime = \"2 s\"\nwrite = { file = \"a\", size = \"1 kB\" }\n";
const EXPECT: &str = "[[try.expect]]\nprimary = \"S1\"\n";

/// Line 14 is the first of the variation.
fn with_try(rest: &str) -> String {
    format!("{STORY}[[try]]\ntitle = \"t\"\nnote = \"n\"\nanswer = \"a\"\n{rest}")
}

#[wasm_bindgen_test(unsupported = test)]
fn a_variation_removes_and_adds_planned_commands() {
    let added = "[[try.at]]\ntime = \"1500 ms\"\ncrash = \"S2\"\n";
    let text = format!("{HEAD}{}", with_try(&format!("without = [\"death\"]\nseed = 7\n{added}{EXPECT}")));
    let scenario = Scenario::parse("x.toml", &text).expect("the scenario is good");
    let varied = scenario.varied(Some(1)).expect("the variation is good");
    assert_eq!(varied.seed, 7);
    assert_eq!(varied.plan[0], scenario.tries[0].added[0]);
    assert_eq!(varied.plan[1..], scenario.plan[1..], "the write is the same to the byte");
    let error = scenario.set("files[1]", "{ name = \"b\", text = \"x\" }").and_then(|one| one.varied(Some(1)));
    assert_eq!(error.map(|one| one.files.len()), Ok(1));
}

#[wasm_bindgen_test(unsupported = test)]
fn errors_in_a_variation_name_their_line_and_field() {
    let cases = [
        (format!("set = [\"protocol.fencing\"]\n{EXPECT}"), "line 17, try[1].set[1]: expected a key and a value"),
        (
            format!("set = [\"protocol.window = 2\", \"protocol.window = 0\"]\n{EXPECT}"),
            "line 17, try[1].set[1]: protocol.window: invalid value: integer `0`",
        ),
        (format!("set = [\"policy.fence = true\"]\n{EXPECT}"), "line 17, try[1].set[1]: policy.fence: unknown field"),
        (format!("set = [\"story = x\"]\n{EXPECT}"), "line 17, try[1].set[1]: a variation can't set \"story\""),
        (format!("set = [\"at = []\"]\n{EXPECT}"), "line 17, try[1].set[1]: a variation can't set \"at\""),
        (format!("without = [\"life\"]\n{EXPECT}"), "line 17, try[1].without[1]: there is no [[at]] named"),
        (
            format!("[[try.at]]\ntime = \"1 s\"\nkill = \"S9\"\n{EXPECT}"),
            "line 19, try[1].at[1].kill: there is no server S9",
        ),
        ("seed = 7\n[[try.expect]]\nprimary = \"S9\"\n".to_owned(), "line 19, try[1].expect[1].primary: there is no"),
        (
            "seed = 7\n".to_owned(),
            "line 13, try[1]: expected 1 to 200 [[try.expect]] entries that state the variation's outcome",
        ),
        (EXPECT.to_owned(), "line 13, try[1]: expected something to change"),
        (format!("colour = 1\n{EXPECT}"), "line 17, try[1].colour: unknown field `colour`"),
        (format!("set = [\"cluster.zones = []\"]\n{EXPECT}"), "line 17, try[1].set[1]: cluster.zones: expected a zone"),
        (
            format!("set = [\"cluster.servers = 1\"]\n[[try.at]]\ntime = \"1 s\"\nkill = \"S3\"\n{EXPECT}"),
            "line 20, try[1].at[1].kill: there is no server S3",
        ),
    ];
    for (rest, expected) in cases {
        let found = error_message(&with_try(&rest));
        assert!(found.starts_with(&format!("scenarios/x.toml, {expected}")), "{found}\nfor {rest}");
    }
    let many = error_message(&format!("{STORY}{}", "[[try]]\ntitle = \"t\"\nnote = \"n\"\nanswer = \"a\"\n".repeat(9)));
    assert!(many.contains("try: expected at most 8 entries, not 9"), "{many}");
    let unnamed = error_message("[[at]]\ntime = \"1 s\"\nname = \"\"\nheal_all = true\n");
    assert!(unnamed.contains("at[1].name: expected a name of 1 to 60 characters"), "{unnamed}");
}
