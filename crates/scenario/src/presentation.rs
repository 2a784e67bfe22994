//! How a scenario is shown to a reader. Nothing here changes what happens in its run.

use replicarium_engine::notation::{Names, word};
use serde::{Deserialize, Deserializer};

use crate::{BadValue, StagePart, StoryStep};

/// The parts of a scenario that concern only its reader.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Presentation {
    /// The names of its servers, zones and clients.
    pub names: Names,
    /// The steps of its story. They describe the scenario as it is written, so one with overrides has none.
    pub steps: Vec<StoryStep>,
    /// The optional parts that the stage draws.
    pub show: Vec<StagePart>,
    /// The view that its author has chosen, if any.
    pub view: Option<ScenarioView>,
    /// The numbers of the variations that are undone runs, from 1.
    pub undone: Vec<usize>,
    /// The values that the stage marks as bad.
    pub bad: Vec<BadValue>,
}

/// A view of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename_all = "lowercase"))]
pub enum ScenarioView {
    /// Every file on every server.
    Table,
    /// The protocol's mechanism.
    Stage,
}

/// A derived one would write the variant's number in a binary format, where the word is read.
impl serde::Serialize for ScenarioView {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(match self {
            Self::Table => "table",
            Self::Stage => "stage",
        })
    }
}

impl<'de> Deserialize<'de> for ScenarioView {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        word(deserializer, &["table", "stage"], |text| match text {
            "table" => Some(Self::Table),
            "stage" => Some(Self::Stage),
            _ => None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;

    #[test]
    fn the_view_is_no_setting_and_a_wrong_one_is_reported() {
        let scenario = Scenario::parse("a.toml", "version = 2\nview = \"table\"").unwrap();
        assert_eq!(scenario.presentation.view, Some(ScenarioView::Table));
        assert_eq!(scenario.named_settings(), []);
        let error = Scenario::parse("a.toml", "version = 2\nview = \"list\"").unwrap_err();
        assert_eq!(error.field, "view");
        assert!(error.message.contains("stage"), "{error}");
    }

    #[test]
    fn an_undone_run_has_only_the_entries_before_its_time() {
        let text = r#"version = 2
            at = [{ time = "1 s", crash = "S3" }, { time = "2 s", restart = "S3" }, { time = "3 s", kill = "S2" }]
            [[try]]
            title = "t"
            note = "n"
            answer = "a"
            undone_from = "2 s"
            at = [{ time = "2 s", kill = "S1" }]
            expect = [{ server = "S1", status = "killed" }]"#;
        let scenario = Scenario::parse("a.toml", text).unwrap();
        let undone = scenario.varied(Some(1)).unwrap();
        assert_eq!(undone.plan, [scenario.plan[0].clone(), scenario.tries[0].added[0].clone()]);
        assert_eq!(scenario.presentation.undone, [1]);
        assert_eq!(undone.presentation.undone, [1]);
    }
}
