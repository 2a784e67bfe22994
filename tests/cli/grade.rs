//! `grade` and `lint`: scores in every output format, and rejected input.

use std::fs;

use crate::{replicarium, scratch};

pub(crate) const GOOD: &str = "submission = 1\nexercise = \"lose-an-ok\"\nrevision = 1\nengine = \"0.1.0\"\nseed = 61\n\
                    name = \"=Ada\"\n\n[[at]]\ntime = \"300 ms\"\nwrite = { file = \"notes.txt\", text = \"One.\" }\n\n\
                    [[at]]\ntime = \"305 ms\"\nwrite = { file = \"notes.txt\", text = \"Two.\" }\n\n\
                    [[at]]\ntime = \"338 ms\"\nkill = \"S1\"\n";

/// Writes a scratch file and returns its path.
fn file(folder: &str, name: &str, text: &str) -> String {
    let folder = scratch(folder);
    fs::create_dir_all(&folder).expect("a folder can be made");
    let path = folder.join(name);
    fs::write(&path, text).expect("it can be written");
    path.display().to_string()
}

#[test]
fn a_submission_is_graded_in_every_format() {
    let path = file("grade-forms", "ada.toml", GOOD);
    let graded = |format: &str| {
        let ended = replicarium(&["grade", "lose-an-ok", &path, "--format", format]);
        assert_eq!(ended.code, Some(0), "{format}: {}{}", ended.out, ended.err);
        ended
    };
    assert!(graded("table").out.contains("3 of 3 points: passed (seed 61)"));
    let json = graded("json").json();
    assert_eq!((&json[0]["grade"]["score"], &json[0]["grade"]["passed"]), (&3.into(), &true.into()));
    // A name that begins like a formula is escaped for spreadsheets.
    let csv = graded("csv").out;
    assert!(csv.lines().nth(1).is_some_and(|line| line.contains(",'=Ada,61,3,3,true,2,1,")), "{csv}");
    let junit = graded("junit").out;
    assert!(junit.contains("<testsuites name=\"lose-an-ok\" tests=\"2\" failures=\"0\" errors=\"0\">"), "{junit}");
    let gradescope = graded("gradescope").json();
    assert_eq!((&gradescope["score"], &gradescope["tests"][0]["max_score"]), (&3.into(), &2.into()));
    assert_eq!((&gradescope["visibility"], &gradescope["tests"][0]["status"]), (&"visible".into(), &"passed".into()));
    let prairielearn = graded("prairielearn").json();
    assert_eq!((&prairielearn["score"], &prairielearn["gradable"]), (&1.0.into(), &true.into()));
    let classroom = graded("classroom50").json();
    assert_eq!((&classroom["schema"], &classroom["score"]), (&"classroom50/result/v1".into(), &3.into()));
    let keys: Vec<&String> = classroom["tests"][0].as_object().expect("a table").keys().collect();
    assert_eq!(keys, ["max-score", "passed", "score", "test-name"]);
}

#[test]
fn an_assessment_says_what_happened_and_gives_no_advice() {
    let path = file("grade-assessment", "late.toml", &GOOD.replace("338 ms", "900 ms"));
    for format in ["json", "gradescope", "prairielearn"] {
        let [practice, assessment] = [&[][..], &["--assessment"]]
            .map(|flag| replicarium(&[&["grade", "lose-an-ok", &path, "--format", format], flag].concat()).out);
        assert!(
            practice.contains("Does S1 always send") && !assessment.contains("Does S1 always send"),
            "{assessment}"
        );
        let count = |report: &str| report.matches("No files lost acknowledged data").count();
        assert!(count(&assessment) > 0 && count(&assessment) == count(&practice), "{assessment}");
    }
}

#[test]
fn a_class_is_graded_at_once_with_a_reason_for_each_invalid_submission() {
    file("grade-class", "a.toml", GOOD);
    file("grade-class", "b.toml", &GOOD.replace("338 ms", "900 ms"));
    file("grade-class", "c.toml", &GOOD.replace("lose-an-ok", "another"));
    file("grade-class", "d.toml", "score = 100\n");
    file("grade-class", "e.toml", &GOOD.replace("kill = \"S1\"", "wipe = \"S1\""));
    file("grade-class", "f.toml", &GOOD.replace("seed = 61", "seed = 61\nscore = 9000"));
    file("grade-class", "g.toml", &GOOD.replace("0.1.0", "9.9.9"));
    let folder = scratch("grade-class").display().to_string();
    let ended = replicarium(&["grade", "lose-an-ok", &folder, "--format", "json", "--threads", "2"]);
    assert_eq!(ended.code, Some(1), "{}", ended.err);
    let json = ended.json();
    let scores: Vec<Option<u64>> = (0..6).map(|index| json[index]["grade"]["score"].as_u64()).collect();
    assert_eq!(scores, [Some(3), Some(1), None, None, Some(0), Some(3)]);
    let error = |index: usize| json[index]["error"].as_str().unwrap_or_default().to_owned();
    assert!(error(2).contains("it is a submission for the exercise \"another\""), "{}", error(2));
    assert!(error(3).contains("missing field"), "{}", error(3));
    let refusal = json[4]["grade"]["refusal"].as_str().unwrap_or_default();
    assert!(refusal.starts_with("Nothing is graded: the command wipe is locked"), "{refusal}");
    // The CSV and the table give the reasons too.
    let csv = replicarium(&["grade", "lose-an-ok", &folder, "--format", "csv"]).out;
    let line = |name: &str| {
        csv.lines()
            .find(|line| line.split(',').next().is_some_and(|path| path.ends_with(name)))
            .unwrap_or_default()
            .to_owned()
    };
    assert!(line("e.toml").contains("the command wipe is locked"), "{csv}");
    assert!(line("g.toml").contains("made with version 9.9.9 of the engine"), "{csv}");
    let table = replicarium(&["grade", "lose-an-ok", &folder]).out;
    assert!(table.contains("the command wipe is locked") && table.contains("version 9.9.9"), "{table}");
}

#[test]
fn an_invalid_submission_is_marked_as_not_gradable() {
    let forged = GOOD.to_owned() + "\n[[at]]\ntime = \"0.5 s\"\nwipe = \"S1\"\n";
    let path = file("grade-wrong", "forged.toml", &forged);
    let ended = replicarium(&["grade", "lose-an-ok", &path, "--format", "prairielearn"]).json();
    assert_eq!(ended["gradable"], false, "{ended}");
    let why = ended["format_errors"][0].as_str().unwrap_or_default();
    assert!(why.contains("the command wipe is locked"), "{why}");
    let path = file("grade-wrong", "x.toml", "\u{feff}garbage [[[");
    let ended = replicarium(&["grade", "lose-an-ok", &path, "--format", "prairielearn"]);
    assert_eq!((ended.code, &ended.json()["gradable"]), (Some(1), &false.into()));
    let big = file("grade-wrong", "big.toml", &"#".repeat(300_000));
    let ended = replicarium(&["grade", "lose-an-ok", &big, "--format", "gradescope"]);
    assert!(ended.out.contains("has more than 262144 bytes"), "{}", ended.out);
}

#[test]
fn wrong_usage_is_refused_in_one_sentence() {
    let nothing = file("grade-nothing", "a.txt", "No exercise.");
    let folder = std::path::Path::new(&nothing).parent().expect("it is in a folder").display().to_string();
    assert!(replicarium(&["lint", &folder]).refusal().contains("has no .toml file"));
    let path = file("grade-usage", "a.toml", GOOD);
    let refusal = |arguments: &[&str]| replicarium(arguments).refusal().to_owned();
    assert!(refusal(&["grade", "lose-an-okay", &path]).contains("did you mean lose-an-ok?"));
    assert!(refusal(&["grade", "lose-an-ok", &path, &path, "--format", "gradescope"]).contains("for one submission"));
    assert!(refusal(&["grade", "lose-an-ok", &path, "--field", "teacher=me"]).contains("--field expects one of"));
    let secret = file("grade-usage", "secret.txt", "seeds = []");
    assert!(refusal(&["grade", "lose-an-ok", &path, "--secret", &secret]).contains("expected 1 to 1000 seeds, not 0"));
}

/// The lint checks a folder's `course.toml`, which may only list exercises that exist.
#[test]
fn the_lint_reads_the_map_of_a_course() {
    let map = "version = 1\ntitle = \"Two\"\nabout = \"Two.\"\n\n[[exercise]]\nid = \"{id}\"\nkind = \"break\"\ntitle = \"One\"\nsummary = \"One.\"\nminutes = 5\n";
    for (id, code, said) in
        [("sound", 0, "course.toml: no problems"), ("missing", 1, "exercise missing: there is no missing.toml")]
    {
        let path = file(&format!("lint-map-{id}"), "sound.toml", include_str!("../../exercises/lose-an-ok.toml"));
        file(&format!("lint-map-{id}"), "course.toml", &map.replace("{id}", id));
        let folder = std::path::Path::new(&path).parent().expect("it is in a folder").display().to_string();
        let ended = replicarium(&["lint", &folder]);
        assert_eq!(ended.code, Some(code), "{}", ended.out);
        assert!(ended.out.contains(said), "{}", ended.out);
    }
}

/// The lint detects each of these defects in an otherwise valid exercise.
#[test]
fn the_lint_detects_each_defect() {
    let sound = include_str!("../fixtures/released/fa610d4f/exercises/lose-an-ok.toml");
    let lesson = include_str!("../../exercises/revisions/2/waiting-for-some.toml");
    let long = "long and longer ";
    let draws: String = ["a", "b", "c"].map(|name| format!("{name} = [\"\", \"-\", \"{long}\"]\n")).concat();
    let draws = format!("\n[draw]\n{draws}");
    let breakages = [
        (sound.replace("\"338 ms\", kill = \"S1\"", "\"338 ms\", kill = \"S2\""), "solution 1: it misses"),
        (sound.replace("misses = [\"lost\"]", "misses = []"), "expected the criteria that it misses"),
        (sound.replace("faults = 1", "fault = 1"), "unknown field `fault`"),
        (sound.replace("\"restart\", \"cut\"]", "\"restart\", \"cutt\"]"), "allow.commands[6]: \"cutt\" doesn't exist"),
        (sound.replace("[allow]", "[allow]\nsettings = [\"protocol.akcs\"]"), "\"protocol.akcs\" doesn't exist"),
        (sound.replace("\"kill\", \"crash\"", "\"crash\""), "solution 1: it misses lost: Nothing is graded"),
        (sound.replace("at_least = 1", "at_least = 0"), "all criteria hold when nothing is done"),
        (sound.replace("term:primary", "term:chief"), "the link \"term:chief\" leads nowhere"),
        (lesson.replace("lose-an-ok", "nowhere"), "there is no exercise \"nowhere\""),
        (lesson.replace("read = 2", "read = 9"), "no answer is right"),
        (lesson.replace("read = 1", "read = 2"), "2 answers are right"),
        (lesson.replace("belief = \"Replicas get what is new when they are asked for it.\"\n", ""), "needs a `belief`"),
        (lesson.replace("see = \"333 ms\"\n", ""), "needs `see`"),
        (lesson.replace("see = \"333 ms\"\n", "see = \"100 s\"\n"), "outside the run"),
        (sound.replace("Lose a write for", "<b>Lose</b> a write for"), "HTML such as \"<b>\" is left out"),
        // Most combinations of these values are valid.
        (sound.replace("title = \"", "title = \"{{a}}{{b}}{{c}}") + &draws, "expected a text of 1 to 60 characters"),
    ];
    for (number, (text, said)) in breakages.iter().enumerate() {
        assert!(text != sound && text != lesson, "breakage {number} changes nothing");
        let path = file("lint", &format!("broken-{number}.toml"), text);
        let ended = replicarium(&["lint", &path]);
        assert_eq!(ended.code, Some(1), "{said}: {}", ended.out);
        assert!(ended.out.contains(said), "{said}: {}", ended.out);
    }
    for text in [sound, lesson] {
        let path = file("lint", "sound.toml", text);
        let ended = replicarium(&["lint", &path]);
        assert_eq!(ended.code, Some(0), "{}", ended.out);
    }
}

#[test]
fn an_error_in_an_exercise_names_its_line_in_the_file() {
    let top = "version = 1\nkind = \"diagnose\"\ntitle = \"Kill {{victim}}\"\nsummary = \"S\"\ngoal = \"G\"\nminutes = 2\n\
               text = \"T\"\n[draw]\nvictim = [\"S1\"]\n[scenario]\n";
    for (rest, line) in [("name = \"three-copies\n", 11), ("text = '''\nversion = 2\nuntil = \"3 s\n'''\n", 13)] {
        let path = file("lint-places", "a.toml", &format!("{top}{rest}"));
        let report = replicarium(&["lint", &path]).out;
        assert!(report.contains(&format!(", line {line}:")) && !report.contains("[draw]"), "{report}");
    }
}

#[test]
fn an_autograder_gets_a_result_and_exit_code_0_whatever_the_student_submits() {
    let partial = file("autograder", "partial.toml", &GOOD.replace("338 ms", "900 ms"));
    let hostile = file("autograder", "html.toml", &GOOD.replace("lose-an-ok", "<b>x</b>"));
    let empty = scratch("autograder-empty");
    fs::create_dir_all(&empty).unwrap();
    for (path, score) in [(partial.as_str(), 1), (&hostile, 0), (empty.to_str().unwrap(), 0), ("no-such-folder", 0)] {
        let result = |format| {
            let ended = replicarium(&["grade", "lose-an-ok", path, "--autograder", "--format", format]);
            assert_eq!(ended.code, Some(0), "{path}: {}", ended.err);
            ended.json()
        };
        let gradescope = result("gradescope");
        assert_eq!((&gradescope["score"], &gradescope["output_format"]), (&score.into(), &"text".into()));
        assert_eq!(result("prairielearn")["gradable"], score > 0);
        let classroom = result("classroom50");
        assert_eq!((&classroom["max-score"], &classroom["tests"][0]["passed"]), (&3.into(), &false.into()));
        assert!(classroom["submission"].as_str().unwrap().starts_with("submit/"));
        assert!(["commit", "release", "review"].iter().all(|field| classroom[field].is_string()));
    }
    assert_eq!(replicarium(&["grade", "lose-an-ok", &partial, "--format", "gradescope"]).code, Some(1));
    // The teacher's mistake must not become the student's zero.
    assert!(replicarium(&["grade", "lose-an-okay", &partial, "--autograder"]).refusal().contains("did you mean"));
}
