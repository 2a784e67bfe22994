//! Support for version 1 of the format, which kept the protocol's settings in `[policy]` along with those for handling
//! failures.

use std::borrow::Cow;

use replicarium_engine::replication::ProtocolKind;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// The section of the protocol's settings, now and in version 1.
const NOW: &str = "protocol";
const BEFORE: &str = "policy";

/// The settings that moved: those of primary–replica, the only file protocol in version 1.
fn moved() -> Vec<&'static str> {
    ProtocolKind::default().names()
}

/// The current key of a setting: `protocol.acks` for `policy.acks`.
#[must_use]
pub fn modern_key(key: &str) -> Cow<'_, str> {
    let name = key.strip_prefix(BEFORE).and_then(|rest| rest.strip_prefix('.'));
    match name {
        Some(name) if moved().into_iter().any(|own| Some(own) == name.split(['.', '[']).next()) => {
            Cow::Owned(format!("{NOW}.{name}"))
        }
        _ => Cow::Borrowed(key),
    }
}

/// Moves the settings of a version 1 document to their current section. Returns their names.
pub(crate) fn modernise(root: &mut DeTable<'_>) -> Vec<&'static str> {
    if is_version_1(root) { move_rules(root) } else { Vec::new() }
}

fn is_version_1(root: &DeTable<'_>) -> bool {
    matches!(root.get("version").map(Spanned::get_ref), Some(DeValue::Integer(one)) if one.as_str() == "1")
}

/// Handles an override of the whole policy that has rules of the protocol, such as `policy={acks=1}`. As in version 1, it
/// replaces all of those rules.
pub(crate) fn modernise_override(root: &mut DeTable<'_>, key: &str) {
    if key != BEFORE {
        return;
    }
    let policy = root.get(BEFORE).and_then(|policy| policy.get_ref().as_table());
    if !policy.is_some_and(|policy| moved().iter().any(|name| policy.contains_key(*name))) {
        return;
    }
    if let Some(DeValue::Table(protocol)) = root.get_mut(NOW).map(Spanned::get_mut) {
        for name in moved() {
            protocol.remove(name);
        }
    }
    move_rules(root);
}

fn move_rules(root: &mut DeTable<'_>) -> Vec<&'static str> {
    let Some(policy) = root.get_mut(BEFORE) else { return Vec::new() };
    let span = policy.span();
    let DeValue::Table(policy) = policy.get_mut() else { return Vec::new() };
    let names: Vec<&str> = moved().into_iter().filter(|name| policy.contains_key(*name)).collect();
    let moved: Vec<_> = names.iter().filter_map(|name| policy.remove_entry(*name)).collect();
    if moved.is_empty() {
        return names;
    }
    let key = Spanned::new(span.clone(), Cow::Borrowed(NOW));
    let now = root.entry(key).or_insert_with(|| Spanned::new(span, DeValue::Table(DeTable::new())));
    if let DeValue::Table(now) = now.get_mut() {
        now.extend(moved);
    }
    names
}

/// Advice on updating a text, if it has settings that moved.
pub(crate) fn advice(source: &str) -> Option<String> {
    let mut root = DeTable::parse(source).ok()?;
    let moved = modernise(root.get_mut());
    let list = match moved.as_slice() {
        [] => return None,
        [one] => (*one).to_owned(),
        [before @ .., last] => format!("{} and {last}", before.join(", ")),
    };
    let belongs = if moved.len() == 1 { "belongs" } else { "belong" };
    Some(format!("{list} now {belongs} in [{NOW}] instead of [{BEFORE}]; update the file and set version = 2"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;

    const HEAD: &str = "title = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\n";

    fn read(text: &str) -> Result<Scenario, String> {
        let (version, rest) = text.split_once('\n').unwrap();
        Scenario::parse("x.toml", &format!("{version}\n{HEAD}{rest}")).map_err(|error| error.to_string())
    }

    #[test]
    fn version_1_is_migrated_with_advice_on_updating() {
        let old = read("version = 1\n[policy]\nacks = 1\nwindow = 4\nfailover = \"manual\"\n").unwrap();
        let new = "version = 2\n[protocol]\nname = \"primary-replica\"\nacks = 1\nwindow = 4\n[policy]\nfailover = \"manual\"\n";
        let new = read(new).unwrap();
        assert_eq!(old.settings, new.settings);
        assert_eq!(old.named_settings().len() + 1, new.named_settings().len(), "the name is listed too");
        let advice =
            "acks and window now belong in [protocol] instead of [policy]; update the file and set version = 2";
        assert_eq!((old.advice().as_deref(), new.advice()), (Some(advice), None));
        assert_eq!(read("version = 1\n[policy]\nfailover = \"manual\"\n").unwrap().advice(), None);
    }

    #[test]
    fn version_2_rejects_settings_in_the_wrong_section() {
        let wrong = read("version = 2\n[policy]\nacks = 1\n").unwrap_err();
        assert!(wrong.starts_with("x.toml, line 7, policy.acks: unknown field `acks`"), "{wrong}");
        let wrong = read("version = 2\n[protocol]\nwindow = 1\nname = \"one copy\"\n").unwrap_err();
        assert!(wrong.contains("expected \"primary-replica\""), "{wrong}");
    }

    #[test]
    fn old_counter_names_are_accepted_but_not_suggested() {
        let counts = |what: &str| {
            let expect = format!("version = 2\n[[expect]]\ncount = \"{what}\"\nat_most = 0\n");
            read(&expect).map(|scenario| scenario.expectations)
        };
        let now = counts("corrupt reads").unwrap();
        assert_eq!(counts("damaged reads"), Ok(now));
        let wrong = counts("broken reads").unwrap_err();
        assert!(wrong.contains("\"corrupt reads\"") && !wrong.contains("damaged"), "{wrong}");
    }

    #[test]
    fn old_keys_map_to_current_ones() {
        for (key, expected) in [
            ("policy.acks", "protocol.acks"),
            ("policy.when_short.time_out", "protocol.when_short.time_out"),
            ("policy.failover", "policy.failover"),
            ("protocol.acks", "protocol.acks"),
            ("policy", "policy"),
        ] {
            assert_eq!(modern_key(key), expected);
        }
    }
}
