//! Code must not branch on a file's protocol family. The protocol's `Description` has what it needs.

use super::project;
use super::source::Source;

/// Names that query the family. Released programs may still use them.
const QUESTIONS: [&str; 7] =
    ["Redundancy", "redundancy", "is_leaderless", "HAS_LEADERLESS", "DecidedBy", "DECIDED_BY", "SpreadView"];
/// Methods that do the same. A `Property` answers instead.
const CALLS: [&str; 3] = ["sites", "has_peers", "runs_user_code"];
/// These decide how the world runs a group. The checks and the layers above the world must not use them.
const RUNTIME_QUESTIONS: [&str; 2] = ["elects_leader", "is_managed"];

/// The modules outside `replication` that build the released views.
const VIEWS: [&str; 5] =
    ["world", "world::queries::files", "world::view::file", "world::assessment::quorums", "session::description"];

fn questions(module: &[String], source: &Source) -> Vec<String> {
    let name = module.join("::");
    let layer = module.first().map_or("", String::as_str);
    let is_runtime =
        layer == "world" && module.get(1).is_none_or(|folder| folder != "ledger" && folder != "assessment");
    let is_forbidden = |word: &&String| {
        let is_question = QUESTIONS.contains(&word.as_str()) || word.to_lowercase().contains("leaderless");
        (is_question && !VIEWS.contains(&name.as_str()))
            || (RUNTIME_QUESTIONS.contains(&word.as_str()) && !is_runtime && layer != "scenario")
    };
    let paths = source.paths.iter().chain(source.imports.iter().map(|import| &import.path));
    let calls = source.calls.iter().filter(|call| CALLS.contains(&call.as_str()));
    paths.flatten().filter(is_forbidden).chain(calls).map(|word| format!("{name} asks {word}")).collect()
}

#[test]
fn only_the_protocols_and_the_released_views_name_a_family() {
    let sources = project();
    let is_exempt = |module: &[String]| module.first().is_some_and(|layer| layer == "replication");
    let outside = sources.iter().filter(|(module, _)| !is_exempt(module));
    let violations: Vec<String> = outside.flat_map(|(module, source)| questions(module, source)).collect();
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

/// Whether a description has roles, quorums or shards is a question about its family in disguise.
#[test]
#[ignore = "slow"]
fn a_description_is_asked_for_the_property_that_matters() {
    let is_disguised = |pair: &[Vec<String>]| match (pair[0].as_slice(), pair[1].as_slice()) {
        ([part], [test]) => {
            ["roles", "quorums", "shards_needed"].contains(&part.as_str()) && test.starts_with("is_some")
        }
        _ => false,
    };
    let sources = project();
    let is_exempt = |module: &[String]| module[0] == "replication" || module.join("::") == "check::invariants";
    let askers = sources.iter().filter(|(module, source)| {
        !module.is_empty() && !is_exempt(module) && source.paths.windows(2).any(is_disguised)
    });
    let askers: Vec<String> = askers.map(|(module, _)| module.join("::")).collect();
    assert_eq!(askers, [""; 0], "use `has_leader`, `waits_for_quorums` and the like");
    assert!(Source::read("fn f() {\n    protocol.quorums().is_some()\n}\n").paths.windows(2).any(is_disguised));
}

#[test]
fn a_family_query_is_detected_as_a_method_and_as_a_pattern() {
    let source = Source::read(
        "fn f() {\n    contract.is_leaderless() || world.elects_leader(g) || matches!(r, Redundancy::Replicas)\n}\n",
    );
    let asked =
        |module: &[&str]| questions(&module.iter().map(|part| (*part).to_owned()).collect::<Vec<_>>(), &source).len();
    assert_eq!([asked(&["analysis", "why"]), asked(&["world", "ledger"]), asked(&["world", "runtime"])], [3, 3, 2]);
}

#[test]
fn asking_for_sites_peers_or_user_code_is_detected() {
    let text = "fn f(sites: u8) {\n    one.sites().is_some() || one.has_peers() || all.any(Kind::runs_user_code) || two.sites == 2\n}\n";
    let asked = questions(&["stage".to_owned()], &Source::read(text));
    assert_eq!(asked, ["stage asks sites", "stage asks has_peers", "stage asks runs_user_code"]);
}
