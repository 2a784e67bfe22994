//! Grades as `JUnit` XML: a suite for each student, a case for each criterion.

use anyhow::Result;
use quick_xml::Writer;
use quick_xml::events::{BytesDecl, BytesText, Event};
use replicarium_engine::text::visible;

use crate::results::Row;

pub fn junit(name: &str, rows: &[Row]) -> Result<String> {
    let mut writer = Writer::new_with_indent(Vec::new(), ' ', 2);
    writer.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
    let tests: usize = rows.iter().map(count).sum();
    let failures: usize = rows.iter().map(failures).sum();
    let errors = rows.iter().filter(|one| one.grade.is_none()).count();
    let suites = writer.create_element("testsuites").with_attributes([
        ("name", name),
        ("tests", &tests.to_string()),
        ("failures", &failures.to_string()),
        ("errors", &errors.to_string()),
    ]);
    suites.write_inner_content(|writer| rows.iter().try_for_each(|one| suite(writer, one)))?;
    let mut text = String::from_utf8(writer.into_inner())?;
    text.push('\n');
    Ok(text)
}

fn count(one: &Row) -> usize {
    one.grade.as_ref().map_or(1, |grade| grade.criteria.len())
}

fn failures(one: &Row) -> usize {
    one.grade.as_ref().map_or(0, |grade| grade.criteria.iter().filter(|one| !one.passed).count())
}

fn suite(writer: &mut Writer<Vec<u8>>, one: &Row) -> std::io::Result<()> {
    let file = visible(if one.file.is_empty() { one.label() } else { &one.file });
    let suite = writer.create_element("testsuite").with_attributes([
        ("name", &*file),
        ("tests", &count(one).to_string()),
        ("failures", &failures(one).to_string()),
        ("errors", if one.grade.is_none() { "1" } else { "0" }),
    ]);
    suite.write_inner_content(|writer| {
        let Some(grade) = &one.grade else {
            return case(writer, &file, "it can be graded", Some(("error", one.error.as_deref().unwrap_or_default())));
        };
        for criterion in &grade.criteria {
            let message = grade.refusal.as_deref().unwrap_or(&criterion.feedback);
            let failure = (!criterion.passed).then_some(("failure", message));
            case(writer, &file, &criterion.title, failure)?;
        }
        Ok(())
    })?;
    Ok(())
}

fn case(writer: &mut Writer<Vec<u8>>, class: &str, name: &str, failure: Option<(&str, &str)>) -> std::io::Result<()> {
    let name = visible(name);
    let case = writer.create_element("testcase").with_attributes([("classname", class), ("name", &*name)]);
    match failure {
        None => case.write_empty()?,
        Some((kind, message)) => case.write_inner_content(|writer| {
            let message = visible(message);
            let element = writer.create_element(kind).with_attribute(("message", &*message));
            element.write_text_content(BytesText::new(&message))?;
            Ok(())
        })?,
    };
    Ok(())
}
