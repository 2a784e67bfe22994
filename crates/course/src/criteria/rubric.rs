//! The grading rules that were added after `Exercise` and `Criterion` were released with all their fields public.

use std::sync::Arc;

use replicarium_engine::sim::ZoneId;
use replicarium_engine::text::{listed, quoted};
use replicarium_engine::world::Command;
use replicarium_scenario::embedding::Problem;
use replicarium_scenario::{Override, Scenario, TimedCommand};
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, SearchFault, SearchSettings};

use crate::criteria::tolerance::Tolerance;
use crate::exercise::Exercise;
use crate::exercise::allowed::NotAllowed;
use crate::exercise::criterion::Criterion;
use crate::exercise::depth::Depth;
use crate::format::fields::{ReadError, all, overrides};
use crate::format::form::{CriterionForm, ExerciseForm};

/// The further rules of an exercise and of its criteria.
#[derive(Default)]
pub(crate) struct Rubric {
    criteria: Vec<CriterionRules>,
    /// The streak that the file asks for.
    pub streak: Option<u32>,
    /// The zones that exist. Empty if any name is a zone.
    zones: Vec<ZoneId>,
    /// The design that `explain` is about.
    pub explained: Option<Arc<Scenario>>,
}

pub(crate) struct CriterionRules {
    id: String,
    /// The criteria of which one must be met before this one earns points.
    pub counts_with: Vec<String>,
    /// The search that must not break the design.
    pub search: Option<SearchSettings>,
    pub depth: Depth,
    pub tolerance: Option<Tolerance>,
    /// At how many moments its commands are tried.
    pub moments: Option<u8>,
    /// Whether they are also tried at each request and each job of a backup.
    pub worst_moment: bool,
}

impl Rubric {
    pub fn read(form: &ExerciseForm, exercise: &Exercise) -> Result<Self, ReadError> {
        let forms = &form.criterion;
        let criteria = all("criterion", forms, |field, form| {
            check_counts_with(&format!("{field}.counts_with"), form, forms)?;
            if form.moments.is_some() && (form.at.is_empty() || form.audit.is_some() || form.tolerates.is_some()) {
                let message = "expected only in a criterion with commands in `at`, and without `audit` or `tolerates`";
                return Err(Problem::new(format!("{field}.moments"), message).into());
            }
            if form.worst_moment && form.moments.is_none() {
                return Err(
                    Problem::new(format!("{field}.worst_moment"), "expected only together with `moments`").into()
                );
            }
            let search = form.search.as_ref().map(|search| search.settings(&format!("{field}.search"))).transpose()?;
            let tolerance = match &form.tolerates {
                Some(tolerates) => {
                    let until = exercise.varied(&overrides(&format!("{field}.set"), &form.set)?)?.until;
                    Some(tolerates.tolerance(&format!("{field}.tolerates"), until)?)
                }
                None => None,
            };
            let id = form.id.clone();
            let counts_with = form.counts_with.clone();
            let moments = form.moments.map(|count| count.0);
            let depth = Depth::Whole;
            Ok(CriterionRules { id, counts_with, search, depth, tolerance, moments, worst_moment: form.worst_moment })
        })?;
        let zones =
            all("allow.zones", form.allow.as_ref().map_or(&[], |allow| &allow.zones), |field, name| {
                match name.as_bytes() {
                    [letter @ b'A'..=b'Z'] => Ok(ZoneId(letter - b'A')),
                    _ => Err(Problem::new(field, "expected a letter from A to Z").into()),
                }
            })?;
        if let Some(zone) =
            exercise.scenario.settings.servers.iter().find(|zone| !zones.is_empty() && !zones.contains(zone))
        {
            return Err(Problem::new(
                "allow.zones",
                format!("the scenario has a server in {zone}, so list that zone too"),
            )
            .into());
        }
        let explained = match &form.explained {
            Some(settings) => Some(exercise.varied(&overrides("explained", settings)?)?),
            None => None,
        };
        Ok(Self { criteria, streak: form.streak.map(|streak| streak.0), zones, explained })
    }

    /// Reduces every criterion to [the partial checks](Depth::Partial).
    pub fn make_partial(&mut self) {
        for rules in &mut self.criteria {
            rules.depth = Depth::Partial;
            if let Some(search) = &mut rules.search {
                search.runs_experiments = false;
                // The search stalls disks only in its runs with a workload.
                search.runs_loads = search.kinds.iter().flatten().any(|kind| *kind == SearchFault::Stall);
            }
            if let Some(tolerance) = &mut rules.tolerance {
                tolerance.set_depth(Depth::Partial);
            }
        }
    }

    /// The rules of a criterion.
    pub fn rules(&self, id: &str) -> &CriterionRules {
        static NONE: CriterionRules = CriterionRules {
            id: String::new(),
            counts_with: Vec::new(),
            search: None,
            depth: Depth::Whole,
            tolerance: None,
            moments: None,
            worst_moment: false,
        };
        self.criteria.iter().find(|rules| rules.id == id).unwrap_or(&NONE)
    }

    /// When a criterion that holds from the start earns its points, as in "together with “…”".
    pub fn condition_for_points(&self, criteria: &[Criterion], id: &str) -> String {
        let named = criteria.iter().filter(|one| self.rules(id).counts_with.contains(&one.id));
        let titles: Vec<String> = named.map(|one| format!("“{}”", one.title)).collect();
        match titles.len() {
            0 if criteria.iter().any(|one| one.already && one.id != id) => {
                "once the criteria that fail at the start are met".to_owned()
            }
            0 => "once the other criteria are met".to_owned(),
            _ => format!("together with {}", titles.join(" or ")),
        }
    }
}

impl Exercise {
    /// When the first criterion that holds from the start earns its points.
    #[must_use]
    pub fn condition_for_points(&self) -> Option<String> {
        let first = self.criteria.iter().find(|criterion| criterion.already)?;
        Some(self.rubric().condition_for_points(&self.criteria, &first.id))
    }

    /// Whether [`Rubric::make_partial`] can affect this criterion.
    pub(crate) fn has_partial_check(&self, id: &str) -> bool {
        let rubric = self.rubric();
        let rules = rubric.rules(id);
        let has_audit = self.criteria.iter().any(|criterion| criterion.id == id && criterion.audit.is_some());
        has_audit || rules.search.is_some() || rules.tolerance.is_some()
    }

    /// Starts the audit of single faults that a criterion of this exercise would run.
    #[must_use]
    pub fn begin_audit(&self, session: &Session) -> Audit {
        Depth::Whole.audit(session, false)
    }

    /// The zones in which a learner may place the servers. Empty if the exercise doesn't list them.
    #[must_use]
    pub fn zones(&self) -> Vec<ZoneId> {
        self.rubric().zones
    }

    /// The design that `explain` describes: that of `explained`, or else of the first solution.
    #[must_use]
    pub fn explained_design(&self) -> Option<Arc<Scenario>> {
        self.rubric().explained.or_else(|| self.varied(&self.solutions.first()?.overrides).ok())
    }

    /// Checks an attempt against `[allow]` and `[limits]`. `scenario` has the attempt's settings.
    ///
    /// # Errors
    /// Names the first violation and the reason.
    pub fn check_attempt(
        &self,
        scenario: &Scenario,
        overrides: &[Override],
        commands: &[TimedCommand],
    ) -> Result<(), NotAllowed> {
        self.allowed.check(self.limits, scenario, overrides, commands)?;
        let zones = self.zones();
        let servers = &scenario.settings.servers;
        if zones.is_empty() {
            return Ok(());
        }
        let added = commands
            .iter()
            .filter_map(|timed| if let Command::AddServer { zone } = timed.command { zone } else { None });
        if let Some(zone) = servers.iter().copied().chain(added).find(|zone| !zones.contains(zone)) {
            let letters: Vec<char> = zones.iter().map(|zone| char::from(b'A' + zone.0)).collect();
            return Err(NotAllowed(format!("there is no {zone}; the zones here are {}", listed(&letters))));
        }
        let count = self.scenario.settings.servers.len();
        if servers.len() != count && !self.allowed.allows_setting("cluster.servers") {
            return Err(NotAllowed(format!(
                "each of the {count} servers needs a zone, but {} are listed",
                servers.len()
            )));
        }
        Ok(())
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
