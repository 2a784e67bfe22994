//! A scenario's design as the inputs of the durability model, and the table `[durability]`.
//!
//! Parsing a scenario checks only the table's keys, so a program that never asks for the inputs links none of the model.

use std::collections::BTreeMap;
use std::fmt;

use replicarium_durability::{Design, INPUTS, InputError, Inputs, Model};
use replicarium_engine::notation::unknown_field;
use replicarium_engine::text::quoted;
use replicarium_engine::world::{CopyCount, Placement};
use serde::de::{Deserialize, Deserializer, Error, IgnoredAny, MapAccess, Visitor};

use crate::Scenario;
use crate::error::{Problem, ScenarioError};
use crate::syntax::display::unquoted;
use crate::syntax::document::{self, Document};

const TABLE: &str = "durability";
const FILE: &str = "file";

/// The model's inputs, with `file` in place of the first, which is the redundancy.
const KEYS: [&str; INPUTS.len()] = {
    let mut keys = [FILE; INPUTS.len()];
    let mut index = 1;
    while index < keys.len() {
        keys[index] = INPUTS[index].name;
        index += 1;
    }
    keys
};

/// A table whose keys are known.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DurabilityForm;

struct Key;

impl<'de> Deserialize<'de> for Key {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let key = String::deserialize(deserializer)?;
        if KEYS.contains(&key.as_str()) { Ok(Self) } else { Err(Error::custom(unknown_field(&key, &KEYS))) }
    }
}

impl<'de> Deserialize<'de> for DurabilityForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self)
    }
}

impl<'de> Visitor<'de> for DurabilityForm {
    type Value = Self;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a table")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> Result<Self, A::Error> {
        while table.next_entry::<Key, IgnoredAny>()?.is_some() {}
        Ok(self)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for DurabilityForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Durability".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let property = |key: &str| {
            let about = replicarium_durability::Input::find(key).map(|input| input.about);
            let about = about.unwrap_or("The file whose design counts. Defaults to the first replicated one.");
            (key.to_owned(), serde_json::json!({ "description": about, "type": ["string", "number"] }))
        };
        let properties = serde_json::Map::from_iter(KEYS.map(property));
        schemars::json_schema!({ "type": "object", "properties": properties, "additionalProperties": false })
    }
}

impl Scenario {
    /// The inputs of the durability model: a file's copies or shards, the cluster's servers and zones, and whatever
    /// `[durability]` sets. Timers such as `repair_after` are made for runs of seconds, and are not carried over.
    ///
    /// # Errors
    /// If a value in `[durability]` is invalid, or the model can't represent the design.
    pub fn durability(&self) -> Result<Inputs, ScenarioError> {
        let overrides = self.overrides_in_effect();
        let file = self.file_name();
        let placed = document::place(&self.source, &overrides);
        let document = Document::parse(&file, &self.source, &overrides, &placed)?;
        let table = document.root().get(TABLE).and_then(|table| table.get_ref().as_table());
        let given = table.into_iter().flatten().map(|(key, value)| (key.get_ref().as_ref(), unquoted(value.get_ref())));
        self.inputs(given.collect()).map_err(|problem| document.locate(problem))
    }

    fn inputs(&self, mut given: BTreeMap<&str, String>) -> Result<Inputs, Problem> {
        let mut inputs = Inputs::default().with_design(self.design(given.remove(FILE).as_deref())?);
        let mut zones = BTreeMap::new();
        self.settings.servers.iter().for_each(|zone| *zones.entry(zone).or_insert(0) += 1);
        let fewest = zones.values().copied().min().unwrap_or(0);
        if zones.values().any(|servers| *servers > fewest + 1) && !given.contains_key("zones") {
            let message = "the durability model spreads disks evenly over the zones; even them out, or choose their \
                           number with durability.zones";
            return Err(Problem::new("cluster.zones", message));
        }
        given.entry("disks").or_insert_with(|| self.settings.servers.len().to_string());
        given.entry("zones").or_insert_with(|| zones.len().to_string());
        let problem = |error: InputError| match error.input.as_str() {
            key if KEYS.contains(&key) => Problem::new(format!("{TABLE}.{key}"), error.message),
            _ => Problem::new("cluster", format!("the durability model can't take this design: {}", error.message)),
        };
        given.iter().try_for_each(|(key, value)| inputs.set(key, value)).map_err(problem)?;
        Model::new(&inputs).map_err(problem)?;
        Ok(inputs)
    }

    fn design(&self, wanted: Option<&str>) -> Result<Design, Problem> {
        let mut files = self.files.iter().map(|(name, _, placement)| (name.as_str(), *placement));
        let (name, placement) = match wanted {
            Some(wanted) => files.find(|(name, _)| *name == wanted).ok_or_else(|| {
                Problem::new(
                    format!("{TABLE}.{FILE}"),
                    format!("expected a name from [[files]], not {}", quoted(wanted)),
                )
            })?,
            None => files
                .min_by_key(|(_, placement)| matches!(placement.fixed(), Placement::OneServer(_)))
                .unwrap_or(("", Placement::EveryServer)),
        };
        let description = self.settings.group_of_file(name, placement).protocol.description(&self.settings.policy);
        let servers = self.settings.servers.len();
        let holders = match placement.copies() {
            CopyCount::EveryServer => description.servers().unwrap_or(servers),
            CopyCount::Exactly(count) => count.into(),
        };
        let [width, data] =
            [holders.min(servers), description.holders_needed()].map(|count| u32::try_from(count).unwrap_or(u32::MAX));
        Ok(Design::coded(data, width.saturating_sub(data)))
    }
}
