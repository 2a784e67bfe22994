//! Finds and reads the scenario that the user names.

use std::fmt::Write as _;
use std::io::Read as _;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context as _, Result, bail};
use clap::Args;
use replicarium_engine::text;
use replicarium_scenario::{OVERRIDES_LIMIT, Override, SCENARIO_SIZE_LIMIT_BYTES, Scenario, override_from_line};
use replicarium_session::LINK_LIMIT_CHARACTERS;

use crate::host::Host;
use crate::input::Input;
use crate::length::Length;
use crate::{link, suggest};

/// Which scenario is meant, and how it is to be changed.
#[derive(Args)]
pub struct Choice {
    /// A built-in scenario (see `replicarium scenarios`), a TOML file, a share link, or `-` for standard input.
    pub scenario: String,
    /// Override a setting, such as `protocol.acks=none`, `acks=1` or "fencing off". Can be repeated.
    #[arg(long, value_name = "KEY=VALUE")]
    pub set: Vec<String>,
    /// Run one of the scenario's variations, chosen by its number or the start of its title. `replicarium scenarios`
    /// lists the built-in variations.
    #[arg(long = "try", value_name = "WHICH")]
    pub variation: Option<String>,
}

impl Choice {
    /// Loads the scenario or link, with its overrides and variation.
    pub fn load(&self, host: &dyn Host) -> Result<Input> {
        let input = self.unvaried(host)?;
        if let Some(notice) = &input.engine_notice {
            host.note(notice);
        }
        varied(input, self.variation.as_deref())
    }

    fn unvaried(&self, host: &dyn Host) -> Result<Input> {
        let overrides = self.overrides()?;
        if let Some(scenario) = Scenario::by_slug(&self.scenario) {
            return Input::from_scenario(Arc::clone(scenario)).with(&overrides);
        }
        if let Some(link) = link::in_argument(host, &self.scenario)? {
            return Input::from_link(link)?.with(&overrides);
        }
        let source = self.read(host)?;
        if let Some(link) = link::in_text(&source) {
            return Input::from_link(link).with_context(|| self.source())?.with(&overrides);
        }
        let scenario = Scenario::parse_with(&self.file_name(), &source, &overrides)?;
        if let Some(advice) = scenario.advice() {
            host.note(&format!("{}: {advice}", text::shortened(&self.file_name())));
        }
        Ok(Input::from_scenario(Arc::new(scenario)))
    }

    /// Applies this choice's overrides to an input that was already read.
    pub fn change(&self, read: &Input) -> Result<Input> {
        read.clone().with(&self.overrides()?)
    }

    fn overrides(&self) -> Result<Vec<Override>> {
        if self.set.len() > OVERRIDES_LIMIT {
            bail!("--set was given {} times, but the limit is {OVERRIDES_LIMIT}", self.set.len());
        }
        self.set.iter().map(|setting| parse_override(setting)).collect()
    }

    fn is_standard_input(&self) -> bool {
        self.scenario == "-"
    }

    fn file_name(&self) -> String {
        if self.is_standard_input() { "standard input".to_owned() } else { self.scenario.clone() }
    }

    /// The input's name in error messages.
    fn source(&self) -> String {
        if self.is_standard_input() {
            "standard input".to_owned()
        } else {
            format!("the scenario {}", text::quoted(&self.scenario))
        }
    }

    fn unknown(&self) -> String {
        let name = text::quoted(&self.scenario);
        let known = Scenario::all().iter().map(|scenario| scenario.slug());
        let meant = suggest::nearest(&self.scenario, known).map(|meant| format!("; did you mean {meant}?"));
        format!(
            "{name} is neither a file nor a built-in scenario (`replicarium scenarios` lists them){}",
            meant.unwrap_or_default()
        )
    }

    fn read(&self, host: &dyn Host) -> Result<String> {
        // Enough for the longest link with its address, and for refusing a scenario, which must be shorter.
        let limit = (LINK_LIMIT_CHARACTERS + SCENARIO_SIZE_LIMIT_BYTES) as u64;
        let mut bytes = Vec::new();
        let source = match host.open_input(Path::new(&self.scenario)) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => bail!(self.unknown()),
            opened => opened,
        };
        let read = source.and_then(|source| source.take(limit).read_to_end(&mut bytes));
        read.with_context(|| format!("{} can't be read", self.source()))?;
        if bytes.len() > SCENARIO_SIZE_LIMIT_BYTES && str::from_utf8(&bytes).ok().and_then(link::in_text).is_none() {
            bail!("{} exceeds the size limit of {SCENARIO_SIZE_LIMIT_BYTES} bytes", self.source());
        }
        Ok(replicarium_scenario::decode_text(&self.source(), &bytes)?)
    }

    /// The command that repeats a run, without `--seed`.
    pub fn repeat(&self, length: Length) -> String {
        let mut words = vec!["replicarium run".to_owned(), quoted(&self.scenario)];
        words.extend(self.set.iter().map(|setting| format!("--set {}", quoted(setting))));
        words.extend(self.variation.iter().map(|wanted| format!("--try {}", quoted(wanted))));
        words.extend(length.repeat());
        words.join(" ")
    }
}

fn parse_override(setting: &str) -> Result<Override> {
    let expected =
        || format!("--set expects a key and a value, as in policy.failover=manual, not {}", text::quoted(setting));
    override_from_line(setting).with_context(expected)
}

/// Applies the variation that the user names, if any.
pub fn varied(mut input: Input, wanted: Option<&str>) -> Result<Input> {
    if let Some(wanted) = wanted {
        let number = find_try(&input.scenario, wanted)?;
        input.scenario = Arc::new(input.scenario.varied(Some(number))?);
    }
    Ok(input)
}

/// Finds a variation by its number or by the beginning of its title.
fn find_try(scenario: &Scenario, wanted: &str) -> Result<usize> {
    let titles = || scenario.tries.iter().map(|one| one.title.as_str());
    let mut what = "matches no variation";
    if let Ok(number) = wanted.parse::<usize>() {
        if (1..=scenario.tries.len()).contains(&number) {
            return Ok(number);
        }
    } else {
        let wanted = wanted.to_lowercase();
        let begins = |title: &str| !wanted.is_empty() && title.to_lowercase().starts_with(&wanted);
        let found: Vec<usize> =
            (1..).zip(titles()).filter(|(_, title)| begins(title)).map(|(number, _)| number).collect();
        match found[..] {
            [] => {}
            [number] => return Ok(number),
            _ => what = "matches several variations",
        }
    }
    let there: Vec<String> = (1..).zip(titles()).map(|(number, title)| format!("{number} ({title})")).collect();
    let wanted = text::quoted(wanted);
    if there.is_empty() {
        bail!("--try {wanted}: the scenario {} has no variations", text::quoted(scenario.slug()));
    }
    bail!("--try {wanted} {what}; choose from {}", there.join(", "))
}

/// Quotes a word for a shell if it needs that. Control characters use the `$'…'` syntax of bash, zsh and ksh.
pub fn quoted(word: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "-_./=:,+@".contains(letter);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }
    if word.chars().all(text::is_harmless) {
        return format!("'{}'", word.replace('\'', r"'\''"));
    }
    let mut quoted = "$'".to_owned();
    for letter in word.chars() {
        // Writing to a string does not fail.
        let _ = match letter {
            '\'' | '\\' => write!(quoted, "\\{letter}"),
            letter if text::is_harmless(letter) => write!(quoted, "{letter}"),
            letter => write!(quoted, "\\U{:08x}", u32::from(letter)),
        };
    }
    quoted.push('\'');
    quoted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_for_a_shell_stay_one_word() {
        assert_eq!(quoted("three-copies"), "three-copies");
        assert_eq!(quoted("protocol.acks=20 ms"), "'protocol.acks=20 ms'");
        assert_eq!(quoted("it's"), r"'it'\''s'");
        assert_eq!(quoted("it's\u{1b}[2J\\\u{202e}é"), r"$'it\'s\U0000001b[2J\\\U0000202eé'");
    }

    #[test]
    fn a_setting_has_a_key_and_a_value() {
        let set = parse_override("policy.detector.after = 20 ms").unwrap();
        assert_eq!((set.key.as_str(), set.value.as_str()), ("policy.detector.after", "20 ms"));
        let loose = parse_override("fencing off").unwrap();
        assert_eq!((loose.key.as_str(), loose.value.as_str()), ("protocol.fencing", "false"));
        let loose = parse_override("acks = 1").unwrap();
        assert_eq!((loose.key.as_str(), loose.value.as_str()), ("protocol.acks", "1"));
        assert!(parse_override("protocol.acks").is_err() && parse_override("=none").is_err());
    }
}
