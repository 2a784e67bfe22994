//! Recognizes what `grade` itself has written.

use crate::text::is_number;

/// How a format begins, and a text that it contains.
struct Signature {
    start: &'static str,
    marker: &'static str,
}

const SIGNATURES: [Signature; 10] = [
    Signature { start: "submission,name,seed,score,maximum,passed,", marker: "" },
    Signature { start: "student_name,student_id,student_email,", marker: "" },
    Signature { start: "Student,ID,SIS User ID,SIS Login ID,Section,", marker: "" },
    Signature { start: "[\n  {\n    \"file\": ", marker: "" },
    Signature { start: "[\n  {\n    \"student\": {", marker: "" },
    Signature { start: "<!doctype html>", marker: ": class results</title>" },
    Signature { start: "<?xml", marker: "\n<testsuites name=" },
    Signature { start: "{\n", marker: "\n  \"stdout_visibility\": " },
    Signature { start: "{\n", marker: "\n  \"format_errors\": " },
    Signature { start: "{\n", marker: "\"classroom50/" },
];

/// `is_worksheet` recognizes the header of a Moodle worksheet.
pub fn is_report(bytes: &[u8], is_worksheet: fn(&str) -> bool) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let text = text.trim_start_matches('\u{feff}');
    SIGNATURES.iter().any(|format| text.starts_with(format.start) && text.contains(format.marker))
        || text.lines().next().is_some_and(is_worksheet)
        || is_table(text)
}

/// A table begins with `Title (short-name), 3 points` or `Title, 2 exercises, 5 points`.
fn is_table(text: &str) -> bool {
    let Some((heading, _)) = text.split_once("\n\n") else { return false };
    let Some((title, points)) = heading.rsplit_once(", ") else { return false };
    let has_points =
        points.trim_end_matches('s').strip_suffix(" point").is_some_and(|n| is_number(&n.replace(',', "")));
    has_points && !title.contains('\n') && [")", " exercise", " exercises"].iter().any(|end| title.ends_with(end))
}
