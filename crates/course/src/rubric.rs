//! The grading rules that were added after `Exercise` and `Criterion` were released with all their fields public.

use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::Problem;
use replicarium_session::analysis::SearchSettings;

use super::fields::{ReadError, all};
use super::form::{CriterionForm, ExerciseForm};

/// The further rules of an exercise and of its criteria.
#[derive(Default)]
pub(super) struct Rubric {
    criteria: Vec<CriterionRules>,
    /// The streak that the file asks for.
    pub streak: Option<u32>,
}

struct CriterionRules {
    id: String,
    counts_with: Vec<String>,
    search: Option<SearchSettings>,
}

impl Rubric {
    pub fn read(exercise: &ExerciseForm) -> Result<Self, ReadError> {
        let forms = &exercise.criterion;
        let criteria = all("criterion", forms, |field, form| {
            check_counts_with(&format!("{field}.counts_with"), form, forms)?;
            let search = form.search.as_ref().map(|search| search.settings(&format!("{field}.search"))).transpose()?;
            Ok(CriterionRules { id: form.id.clone(), counts_with: form.counts_with.clone(), search })
        })?;
        Ok(Self { criteria, streak: exercise.streak.map(|streak| streak.0) })
    }

    /// The criteria of which one must be met before this one earns points. Empty if it names none.
    pub fn counts_with(&self, id: &str) -> &[String] {
        self.rules(id).map_or(&[], |rules| &rules.counts_with)
    }

    /// The search that must not break the design.
    pub fn search(&self, id: &str) -> Option<&SearchSettings> {
        self.rules(id)?.search.as_ref()
    }

    fn rules(&self, id: &str) -> Option<&CriterionRules> {
        self.criteria.iter().find(|rules| rules.id == id)
    }
}

fn check_counts_with(field: &str, form: &CriterionForm, forms: &[CriterionForm]) -> Result<(), Problem> {
    for id in &form.counts_with {
        let cure = match forms.iter().find(|other| other.id == *id) {
            None => "doesn't exist; name the id of another criterion",
            Some(other) if other.already => "holds from the start; name a criterion without already = true",
            Some(_) if !form.already => "can be named only by a criterion with already = true",
            Some(_) => continue,
        };
        return Err(Problem::new(field, format!("the criterion {} {cure}", quoted(id))));
    }
    Ok(())
}
