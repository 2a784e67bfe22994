//! Removes from an exercise's file what students must not see.
//!
//! The site's build includes this file too, so it uses nothing but the TOML libraries.

use toml_edit::visit_mut::{self, VisitMut};
use toml_edit::{DocumentMut, Formatted, Item, KeyMut, Value};
use toml_parser::Source;
use toml_parser::lexer::TokenKind;
use toml_writer::{ToTomlValue as _, TomlStringBuilder};

/// The first line of a student's copy. It tells the lint that the sections are missing on purpose.
pub(crate) const HEADER: &str = "# Student copy";
const PRIVATE_KEYS: [&str; 3] = ["solution", "wrong", "teacher"];

/// The text without solutions, wrong tries, teacher's notes, comments and the scenario's variations. `None` if it is not TOML.
///
/// Every string keeps its kind of quotes, because a drawn value is pasted between them.
pub(crate) fn redact(text: &str) -> Option<String> {
    let mut document: DocumentMut = without_comments(&text.replace("\r\n", "\n")).parse().ok()?;
    for key in PRIVATE_KEYS {
        document.remove(key);
    }
    let keeps_variations = chooses_variation(&document.to_string());
    ScenarioCleaner { keeps_variations }.visit_document_mut(&mut document);
    Some(format!("{HEADER}\n{}\n", document.to_string().trim()))
}

/// This works on tokens, since an embedded scenario is valid TOML only after its `{{names}}` are filled in.
fn without_comments(toml: &str) -> String {
    let source = Source::new(toml);
    let tokens = source.lex().filter(|token| token.kind() != TokenKind::Comment);
    tokens.filter_map(|token| source.get(token)).map(|raw| raw.as_str()).collect()
}

/// Whether a key or a setting is called `variation`, so that the exercise may run one.
fn chooses_variation(toml: &str) -> bool {
    toml.split("variation").skip(1).any(|rest| rest.trim_start().starts_with('='))
}

/// Leaves out each `[[try]]` with its subtables, since it shows a way to the outcome and its answer.
fn without_variations(toml: &str) -> String {
    let source = Source::new(toml);
    let mut kept = String::new();
    let mut statement = String::new();
    let mut depth = 0;
    let mut is_in_variation = false;
    for token in source.lex() {
        statement.extend(source.get(token).map(|raw| raw.as_str()));
        match token.kind() {
            TokenKind::LeftSquareBracket | TokenKind::LeftCurlyBracket => depth += 1,
            TokenKind::RightSquareBracket | TokenKind::RightCurlyBracket => depth -= 1,
            TokenKind::Newline | TokenKind::Eof if depth == 0 => {
                let is_header = statement.trim_start().starts_with('[');
                let mut words = statement.split(|character| "[].=\"' \t\n".contains(character));
                let names_variation = words.find(|word| !word.is_empty()) == Some("try");
                if is_header {
                    is_in_variation = names_variation;
                }
                if !is_in_variation && !names_variation {
                    kept.push_str(&statement);
                }
                statement.clear();
            }
            _ => {}
        }
    }
    kept + &statement
}

/// Cleans each `scenario.text` and `task.scenario`, which is a TOML document in a string.
struct ScenarioCleaner {
    keeps_variations: bool,
}

impl VisitMut for ScenarioCleaner {
    fn visit_table_like_kv_mut(&mut self, key: KeyMut<'_>, item: &mut Item) {
        if key.get() == "scenario"
            && let Some(text) = scenario_text(item)
            && let Item::Value(Value::String(string)) = text
            && let Some(cleaned) = cleaned_scenario(string, self.keeps_variations)
        {
            *text = Item::Value(cleaned);
        }
        visit_mut::visit_table_like_kv_mut(self, key, item);
    }
}

fn scenario_text(scenario: &mut Item) -> Option<&mut Item> {
    if scenario.is_str() { Some(scenario) } else { scenario.as_table_like_mut()?.get_mut("text") }
}

/// `None` if the string needs no change.
fn cleaned_scenario(string: &Formatted<String>, keeps_variations: bool) -> Option<Value> {
    let mut cleaned = without_comments(string.value());
    if !keeps_variations {
        cleaned = without_variations(&cleaned);
    }
    if cleaned == *string.value() {
        return None;
    }
    let builder = TomlStringBuilder::new(&cleaned);
    let is_literal = string.display_repr().starts_with('\'');
    let quoted = match builder.as_ml_literal() {
        Some(literal) if is_literal => literal,
        _ => builder.as_ml_basic(),
    };
    Some(quoted.to_toml_value().parse().expect("the writer's output is valid TOML"))
}
