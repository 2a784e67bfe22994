//! Writes a scenario, or its design, with the overrides merged in.

use serde::Deserialize as _;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::Scenario;
use crate::sections::bad_value::{BadValueForm, bad_values};
use crate::sections::tries::VARIATION;
use crate::syntax::deserializer::deserializer;
use crate::syntax::document::{self, Document, Override};
use crate::writer::settings::NOT_SETTINGS;
use crate::writer::tables::{assignment, has_tables, section};

/// The fields that describe the servers and what they run, as opposed to what the clients do with them.
const CLUSTER_FIELDS: [&str; 7] = ["system", "cluster", "network", "disk", "protocol", "policy", "backups"];

/// TOML in two parts, because the top-level keys of a document come before all its tables.
#[derive(Default)]
struct Fields {
    keys: String,
    tables: String,
}

impl Fields {
    fn new(root: &DeTable<'_>, is_wanted: &dyn Fn(&str) -> bool) -> Self {
        let mut fields = Self::default();
        for (key, value) in root {
            match (key.get_ref().as_ref(), value.get_ref()) {
                (key, _) if !is_wanted(key) => {}
                ("show" | "bad", DeValue::Array(entries)) if entries.is_empty() => {}
                (key @ "version", value) => fields.keys.insert_str(0, &assignment(key, value)),
                (key, DeValue::Table(table)) => fields.tables.push_str(&section(&format!("[{key}]"), table)),
                (key, DeValue::Array(array)) if has_tables(array) => {
                    let entries = array.iter().filter_map(|entry| entry.get_ref().as_table());
                    fields.tables.extend(entries.map(|table| section(&format!("[[{key}]]"), table)));
                }
                (key, value) => fields.keys.push_str(&assignment(key, value)),
            }
        }
        fields
    }

    fn into_text(self) -> String {
        self.keys + &self.tables
    }
}

impl Scenario {
    /// The text of a file that runs the same without any override.
    ///
    /// Without overrides, this is the text that it was read from. With any, the file has no comments, steps or inactive
    /// variations, because those describe the original design.
    #[must_use]
    pub fn to_toml(&self) -> String {
        self.to_toml_with_seed(self.seed)
    }

    /// Like [`Self::to_toml`], for a run with this seed.
    #[must_use]
    pub fn to_toml_with_seed(&self, seed: u64) -> String {
        if self.overrides.is_empty() && seed == self.seed {
            return self.source.to_string();
        }
        let mut added = vec![setting("seed", &seed)];
        if self.overrides.is_empty() && self.variation.is_none() {
            return self.merged(added, |root| Fields::new(&root, &|_| true).into_text());
        }
        // A command of any variation can give the cluster its coordinator.
        if self.settings.coordinators > 0 && self.tries.iter().any(|one| !one.added.is_empty()) {
            added.push(self.explicit_coordinators());
        }
        if let Some(number) = self.variation {
            added.push(setting(&format!("try[{number}].seed"), &seed));
            added.push(setting(VARIATION, &1));
        }
        self.merged(added, |mut root| {
            keep_active_variation(&mut root, self.variation);
            Fields::new(&root, &|key| key != "step").into_text()
        })
    }

    /// Its cluster, settings, clients and initial files as TOML, with the overrides merged in. The text has no plan and
    /// no story, and the number of coordinators is explicit, since its default depends on the plan.
    #[must_use]
    pub fn design_text(&self) -> String {
        self.design_fields(&|_| true).into_text()
    }

    /// Like [`Self::design_text`], but with the servers, the settings and the backups of another scenario.
    #[doc(hidden)]
    #[must_use]
    pub fn design_text_with_cluster_of(&self, other: &Self) -> String {
        let own = self.design_fields(&|key| !CLUSTER_FIELDS.contains(&key));
        let cluster = other.design_fields(&|key| CLUSTER_FIELDS.contains(&key));
        [own.keys, cluster.keys, own.tables, cluster.tables].concat()
    }

    fn design_fields(&self, is_wanted: &dyn Fn(&str) -> bool) -> Fields {
        let is_design = |key: &str| matches!(key, "show" | "bad") || !NOT_SETTINGS.contains(&key);
        let added = vec![self.explicit_coordinators()];
        self.merged(added, |root| Fields::new(&root, &|key| is_design(key) && is_wanted(key)))
    }

    fn explicit_coordinators(&self) -> Override {
        setting("cluster.coordinators", &self.settings.coordinators)
    }

    /// Gives `write` the document with the scenario's overrides, and then the `added` ones.
    fn merged<T>(&self, added: Vec<Override>, write: impl FnOnce(DeTable<'_>) -> T) -> T {
        let mut overrides = self.overrides_in_effect();
        overrides.extend(added);
        let placed = document::place(&self.source, &overrides);
        let document = Document::parse(&self.slug, &self.source, &overrides, &placed);
        let mut root = document.expect("a scenario was parsed from its text and its overrides").into_root();
        // An override may have taken away the file that a mark is for.
        retain_entries(&mut root, "bad", |_, entry| {
            BadValueForm::deserialize(deserializer(entry)).is_ok_and(|form| bad_values(&[form], Some(self)).is_ok())
        });
        write(root)
    }
}

fn setting(key: &str, value: &dyn ToString) -> Override {
    Override { key: key.to_owned(), value: value.to_string() }
}

/// The variation's settings are already merged. Its commands stay with it, because a write of a given size takes its
/// contents from its place in the plan.
fn keep_active_variation(root: &mut DeTable<'_>, active: Option<usize>) {
    if active.is_none() {
        root.remove("try");
    }
    retain_entries(root, "try", |number, entry| {
        entry.remove("set");
        Some(number) == active
    });
}

/// Filters an array of tables, whose entries count from 1.
fn retain_entries(root: &mut DeTable<'_>, key: &str, is_kept: impl Fn(usize, &mut DeTable<'_>) -> bool) {
    let Some(DeValue::Array(entries)) = root.get_mut(key).map(Spanned::get_mut) else { return };
    let kept = (1..).zip(entries.iter().cloned()).filter_map(|(number, mut entry)| {
        let DeValue::Table(table) = entry.get_mut() else { return None };
        is_kept(number, table).then_some(entry)
    });
    *entries = kept.collect();
}
