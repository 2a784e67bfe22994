//! A file has the same meaning with CRLF and LF line endings.

use replicarium_course::{Exercise, Submission};
use replicarium_scenario::Scenario;
use wasm_bindgen_test::wasm_bindgen_test;

fn crlf(text: &str) -> String {
    text.replace('\n', "\r\n")
}

#[wasm_bindgen_test(unsupported = test)]
fn a_scenario_stores_the_same_bytes_and_keeps_an_escaped_carriage_return() {
    let text = crlf("version = 2\n[[files]]\nname = 'a'\ntext = \"\"\"\none\ntwo\\r\n\"\"\"\n");
    let scenario = Scenario::parse("test.toml", &text).expect("it is a scenario");
    assert_eq!(scenario.files[0].1.bytes(), b"one\ntwo\r\n");
    let scenario = scenario.set("files[1].text", &crlf("'''\nthree\n'''")).expect("it is a text");
    assert_eq!(scenario.files[0].1.bytes(), b"three\n");
}

#[wasm_bindgen_test(unsupported = test)]
fn every_built_in_scenario_differs_only_in_its_source() {
    for built_in in Scenario::all() {
        let source = crlf(&built_in.source.replace("\r\n", "\n"));
        let read = Scenario::parse(&built_in.file_name(), &source).expect("it is read");
        assert_eq!(*read.source, source);
        assert_eq!(Scenario { source: built_in.source.clone(), ..read }, **built_in);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_exercise_is_the_same() {
    let text = include_str!("../../../exercises/which-setting.toml").replace("\r\n", "\n");
    let read = |text: &str| format!("{:?}", Exercise::parse("which-setting.toml", text).expect("it is an exercise"));
    assert_eq!(read(&crlf(&text)), read(&text));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_submission_is_the_same() {
    let text = "submission = 1\nexercise = 'lose-an-ok'\nrevision = 1\nseed = 1\nengine = '0.1.0'\n\
                [[at]]\ntime = '1 s'\nwrite = { file = 'a', text = \"\"\"\none\ntwo\n\"\"\" }\n";
    let read = |text: &str| Submission::read("mine.toml", text).expect("it is a submission");
    assert_eq!(read(&crlf(text)), read(text));
}
