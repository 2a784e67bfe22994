//! Reading a cluster's settings, and an operator's changes to them, from a scenario.

use core::fmt;

use serde::de::{Deserialize, DeserializeSeed, Deserializer, MapAccess, Visitor};

use super::{Policy, PolicyChange, ProtocolKind};
use crate::notation::{OneOf, Table as _, word};
use crate::replication::{ControlForm, ControlPolicy};

/// The settings that an operator changes: those of the protocols and of failure handling, in one table.
#[derive(Clone, Debug, Default)]
pub struct PolicyForm {
    control: ControlForm,
    own: Policy,
    /// The settings that the table names.
    named: Vec<&'static str>,
}

/// The names of all settings.
fn names() -> Vec<&'static str> {
    Policy::own_names().chain(ControlForm::names()).collect()
}

impl Policy {
    /// The names of the settings that differ from another policy's, and that a running cluster can change.
    #[must_use]
    pub fn changed_names(&self, other: &Self) -> Vec<&'static str> {
        if self == other {
            return Vec::new();
        }
        let mut names = names();
        names.retain(|name| self.change(name) != other.change(name));
        names.sort_unstable();
        names.dedup();
        names
    }
}

impl PolicyForm {
    /// The policy that it describes. Omitted settings have their defaults.
    #[must_use]
    pub fn policy(&self) -> Policy {
        Policy { control: self.control.policy(), ..self.own }
    }

    /// The changes that it makes to a running cluster.
    ///
    /// # Errors
    /// If a rule can't be changed there: its name.
    pub fn changes(&self) -> Result<Vec<PolicyChange>, &'static str> {
        let policy = self.policy();
        let named = names().into_iter().filter(|name| self.named.contains(name));
        named.map(|name| policy.change(name).ok_or(name)).collect()
    }
}

impl<'de> Deserialize<'de> for PolicyForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Rules;

        impl<'de> Visitor<'de> for Rules {
            type Value = PolicyForm;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("a table")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> Result<PolicyForm, A::Error> {
                let mut form = PolicyForm::default();
                let names = names();
                while let Some(name) = table.next_key_seed(OneOf(&names))? {
                    if !form.control.read(name, &mut table)? {
                        form.own.read_own(name, &mut table)?;
                    }
                    form.named.push(name);
                }
                Ok(form)
            }
        }

        deserializer.deserialize_map(Rules)
    }
}

/// The protocol for replicated files with its settings, and the settings of other protocols that individual files use.
#[derive(Clone, Copy, Debug, Default)]
pub struct ProtocolForm(Policy);

/// The field that selects the protocol.
const NAME: &str = "name";

/// A protocol for replicated files, read from its keyword.
#[derive(Clone, Copy, Debug)]
pub struct ProtocolWord(#[doc = "The protocol."] pub ProtocolKind);

impl<'de> Deserialize<'de> for ProtocolWord {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let words: Vec<&str> = ProtocolKind::all_file_words().collect();
        word(deserializer, &words, ProtocolKind::for_files).map(Self)
    }
}

/// Reads the rules of a protocol into the policy.
struct RulesOf<'a> {
    protocol: ProtocolKind,
    policy: &'a mut Policy,
}

impl<'de> DeserializeSeed<'de> for RulesOf<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_map(self)
    }
}

impl<'de> Visitor<'de> for RulesOf<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a table")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> Result<(), A::Error> {
        let names = self.protocol.names();
        while let Some(name) = table.next_key_seed(OneOf(&names))? {
            self.protocol.read(self.policy, name, &mut table)?;
        }
        Ok(())
    }
}

impl Policy {
    /// This policy, with the settings of one protocol that a table names.
    ///
    /// # Errors
    /// If the table names a setting that the protocol lacks, or a value that it can't have.
    pub fn with_settings<'de, D: Deserializer<'de>>(&self, protocol: ProtocolKind, table: D) -> Result<Self, D::Error> {
        let mut policy = *self;
        RulesOf { protocol, policy: &mut policy }.deserialize(table)?;
        Ok(policy)
    }
}

impl ProtocolForm {
    /// The policy that it describes, combined with the settings for failure handling.
    #[must_use]
    pub fn policy(&self, control: ControlPolicy) -> Policy {
        Policy { control, ..self.0 }
    }
}

impl<'de> Deserialize<'de> for ProtocolForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Rules;

        impl<'de> Visitor<'de> for Rules {
            type Value = ProtocolForm;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("a table")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> Result<ProtocolForm, A::Error> {
                let mut policy = Policy::default();
                let names = |protocol: ProtocolKind| {
                    let others = ProtocolKind::with_rules().map(|(word, _)| word);
                    [NAME].into_iter().chain(protocol.names()).chain(others).collect::<Vec<_>>()
                };
                while let Some(name) = table.next_key_seed(OneOf(&names(policy.files)))? {
                    let protocol = policy.files;
                    if name == NAME {
                        // This key is always read first, wherever it is in the text.
                        ProtocolWord(policy.files) = table.next_value()?;
                    } else if !protocol.read(&mut policy, name, &mut table)?
                        && let Some((_, protocol)) = ProtocolKind::with_rules().find(|(word, _)| *word == name)
                    {
                        table.next_value_seed(RulesOf { protocol, policy: &mut policy })?;
                    }
                }
                Ok(ProtocolForm(policy))
            }
        }

        deserializer.deserialize_map(Rules)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for ProtocolWord {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "ProtocolWord".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let words = ProtocolKind::published_file_words();
        schemars::json_schema!({ "type": "string", "enum": words })
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for ProtocolForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Protocol".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let words = ProtocolKind::published_file_words();
        let name = schemars::json_schema!({ "properties": { NAME: {
            "description": "The protocol to run. Defaults to \"primary-replica\".",
            "enum": words,
        } } });
        let mut tables: Vec<schemars::Schema> =
            words.iter().filter_map(|word| ProtocolKind::for_files(word)).map(|one| one.schema(generator)).collect();
        tables.push(name);
        for (word, protocol) in ProtocolKind::with_rules() {
            let mut rules = crate::notation::joined([protocol.schema(generator)]);
            let description = format!(
                "Settings for the files or services that run \"{word}\", if that is not the protocol given in \
                     `name`."
            );
            rules.insert("description".to_owned(), description.into());
            tables.push(schemars::json_schema!({ "properties": { word: rules } }));
        }
        let mut schema = crate::notation::joined(tables);
        let description = "The protocol for replicated files, and its settings. Omitted settings keep their defaults.";
        schema.insert("description".to_owned(), description.into());
        schema
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for PolicyForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Rules".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let mut tables = Policy::own_schemas(generator);
        tables.push(ControlForm::schema(generator));
        let mut schema = crate::notation::joined(tables);
        let description = "New values for settings of the protocol and of failure handling.";
        schema.insert("description".to_owned(), description.into());
        schema
    }
}
