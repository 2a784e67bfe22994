//! Parses an exercise, and checks that its parts are consistent.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::sim::{Span, ZoneId};
use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::{Document, Problem, with_lf};
use replicarium_scenario::{Override, Scenario};

use crate::error::ExerciseError;
use crate::exercise::allowed::{Allowed, Limits};
use crate::exercise::criterion::{Audited, Criterion, Seeds, harms};
use crate::exercise::depth::Depth;
use crate::exercise::lesson_plan::LessonPlan;
use crate::exercise::observation::Observation;
use crate::exercise::overrides::set;
use crate::exercise::question::{MomentOf, MomentQuestion, PossibleAnswer, Question};
use crate::exercise::variant::{self, Variant};
use crate::exercise::{EXERCISE_VERSION, Exercise, Kind, Teacher, Trial};
use crate::format::fields::{ReadError, all, at_most, check_text, check_version, commands, expectations, overrides};
use crate::format::form::{
    AllowForm, AnswerForm, AuditForm, CriterionForm, ExerciseForm, LimitsForm, MomentForm, ObserveForm, QuestionForm,
    ScenarioField, TrialForm,
};
use crate::id::{check_id, id_of, short_name};
use crate::limits::{
    ANSWERS_LIMIT, BECAUSE_LIMIT_CHARACTERS, ENTRIES_LIMIT, EXERCISE_SIZE_LIMIT_BYTES, SEEDS_LIMIT,
    SENTENCE_LIMIT_CHARACTERS, TEXT_LIMIT_CHARACTERS, TITLE_LIMIT_CHARACTERS,
};

/// The default seed.
const SEED: u64 = 61;
/// How many seeds are tried to find another variant.
const SEEDS_TRIED: u64 = 200;

impl Exercise {
    /// Parses an exercise in the variant of its own seed.
    ///
    /// # Errors
    /// If the text is not a valid exercise. The error names the file, the line and the field.
    pub fn parse(file: &str, source: &str) -> Result<Self, ExerciseError> {
        Self::read(file, source, Variant::First)
    }

    /// The exercise in the variant of another seed.
    ///
    /// # Errors
    /// If that variant is not a valid exercise.
    pub fn drawn(&self, seed: u64) -> Result<Self, ExerciseError> {
        if seed == self.seed {
            return Ok(self.clone());
        }
        Self::read(&self.file, &self.source, self.variant(seed))
    }

    /// Whether one of these seeds draws the same values as this variant, so that it has the same answers.
    #[must_use]
    pub fn is_variant_of(&self, seeds: &[u64]) -> bool {
        let choices = variant::Choices::new(&self.file, &self.source);
        let own = choices.drawn(self.variant(self.seed));
        seeds.iter().any(|seed| choices.drawn(self.variant(*seed)) == own)
    }

    /// The first seed, searching from `from`, that draws different values than this variant. `None` if none is found.
    #[must_use]
    pub fn another(&self, from: u64) -> Option<u64> {
        let choices = variant::Choices::new(&self.file, &self.source);
        let drawn = |seed| choices.drawn(self.variant(seed));
        let own = drawn(self.seed);
        if own.is_empty() {
            return None;
        }
        (0..SEEDS_TRIED).map(|step| from.wrapping_add(step)).find(|seed| drawn(*seed) != own)
    }

    /// The variant of a seed.
    pub(crate) fn variant(&self, seed: u64) -> Variant {
        if seed == self.first_seed { Variant::First } else { Variant::Of(seed) }
    }

    fn read(file: &str, source: &str, variant: Variant) -> Result<Self, ExerciseError> {
        let source = &*with_lf(source);
        let size = source.len();
        let limit = EXERCISE_SIZE_LIMIT_BYTES;
        if size > limit {
            return Err(ExerciseError::TooBig { file: file.to_owned(), size, limit });
        }
        // A syntax error hides `[draw]`, so it is the cause of any name that can't be filled in.
        let syntax_error = || Document::parse(file, source, &[], &[]).err().map(ExerciseError::from);
        let filled = variant::fill(file, source, variant).map_err(|error| syntax_error().unwrap_or(error))?;
        let document = Document::parse(file, &filled, &[], &[])?;
        check_version(&document, EXERCISE_VERSION)?;
        // The other fields may use the scenario's names. If it is missing or malformed, reading the whole says so.
        let scenario = document.read().ok().map(|form: ScenarioField| form.scenario.scenario(file, &filled, &document));
        let scenario = scenario.transpose()?;
        let names = scenario.as_ref().map_or_default(|scenario| scenario.names());
        let form: ExerciseForm = names.resolving(|| document.read())?;
        let scenario = scenario.map_or_else(|| form.scenario.scenario(file, &filled, &document), Ok)?;
        let reader = Reader { file, scenario: &scenario };
        reader.exercise(&form, variant, source).map_err(|wrong| match wrong {
            ReadError::Field(problem) => document.locate(problem).into(),
            ReadError::Whole(error) => error,
        })
    }
}

impl Kind {
    /// Parses a kind's keyword.
    pub(crate) fn read(field: &str, word: &str) -> Result<Self, Problem> {
        let kind = Self::ALL.into_iter().find(|kind| kind.word() == word);
        let words: Vec<&str> = Self::ALL.iter().map(|kind| kind.word()).collect();
        kind.ok_or_else(|| Problem::new(field, format!("expected one of {}", words.join(", "))))
    }
}

/// The context for reading the parts of an exercise.
struct Reader<'a> {
    file: &'a str,
    scenario: &'a Arc<Scenario>,
}

impl Reader<'_> {
    fn exercise(&self, form: &ExerciseForm, variant: Variant, source: &str) -> Result<Exercise, ReadError> {
        let first_seed = form.seed.map_or(SEED, |seed| u64::from(seed.0));
        let seed = match variant {
            Variant::First => first_seed,
            Variant::Of(seed) => seed,
        };
        let kind = Kind::read("kind", &form.kind)?;
        check_text("title", &form.title, TITLE_LIMIT_CHARACTERS)?;
        check_text("summary", &form.summary, SENTENCE_LIMIT_CHARACTERS)?;
        check_text("goal", &form.goal, SENTENCE_LIMIT_CHARACTERS)?;
        check_text("text", &form.text, TEXT_LIMIT_CHARACTERS)?;
        if let Some(explain) = &form.explain {
            check_text("explain", explain, TEXT_LIMIT_CHARACTERS)?;
        }
        for (number, hint) in (1..).zip(&form.hints) {
            check_text(&format!("hints[{number}]"), hint, SENTENCE_LIMIT_CHARACTERS)?;
        }
        for (field, count) in [
            ("happened", form.happened.len()),
            ("question", form.question.len()),
            ("criterion", form.criterion.len()),
            ("hints", form.hints.len()),
            ("solution", form.solution.len()),
            ("wrong", form.wrong.len()),
        ] {
            at_most(field, count, ENTRIES_LIMIT)?;
        }
        let predict = form.predict.as_ref().map(|form| self.question("predict", form)).transpose()?;
        let observation = form.observe.as_ref().map(ObserveForm::observation);
        let explained = form.explained.as_ref().map(|settings| self.varied(&overrides("explained", settings)?));
        let mut exercise = Exercise {
            id: id_of(self.file),
            version: form.version.0,
            revision: form.revision.map_or(1, |revision| revision.0),
            last_engine: form.last_engine.clone(),
            kind,
            title: form.title.clone(),
            summary: form.summary.clone(),
            goal: form.goal.clone(),
            part: form.part.clone(),
            minutes: form.minutes.0,
            seed,
            first_seed,
            text: form.text.clone(),
            scenario: Arc::clone(self.scenario),
            predict,
            observation,
            happened: all("happened", &form.happened, |field, form| self.question(field, form))?,
            explain: form.explain.clone(),
            explained: explained.transpose()?,
            plan: LessonPlan::default(),
            challenge: form.challenge.as_deref().map(short_name),
            questions: all("question", &form.question, |field, form| self.question(field, form))?,
            stated_streak: form.streak.map(|streak| streak.0),
            zones: self.zones(form.allow.as_ref().map_or(&[], |allow| &allow.zones))?,
            allowed: form.allow.as_ref().map_or_default(AllowForm::allowed),
            limits: form.limits.as_ref().map_or_default(LimitsForm::limits),
            criteria: all("criterion", &form.criterion, |field, one| self.criterion(field, one, &form.criterion))?,
            hints: form.hints.clone(),
            solutions: all("solution", &form.solution, |field, form| self.trial(field, form))?,
            wrong: all("wrong", &form.wrong, |field, form| self.trial(field, form))?,
            teacher: form.teacher.as_ref().map(|form| Teacher {
                teaches: form.teaches.clone(),
                beliefs: form.beliefs.clone(),
                simplified: form.simplified.clone(),
            }),
            file: self.file.to_owned(),
            source: Arc::from(source),
        };
        check_parts(&exercise)?;
        exercise.plan = LessonPlan::read(form, &exercise)?;
        Ok(exercise)
    }

    fn zones(&self, names: &[String]) -> Result<Vec<ZoneId>, ReadError> {
        let zones = all("allow.zones", names, |field, name| match name.as_bytes() {
            [letter @ b'A'..=b'Z'] => Ok(ZoneId(letter - b'A')),
            _ => Err(Problem::new(field, "expected a letter from A to Z").into()),
        })?;
        if let Some(zone) = self.scenario.settings.servers.iter().find(|zone| !zones.contains(zone))
            && !zones.is_empty()
        {
            let message = format!("the scenario has a server in {zone}, so list that zone too");
            return Err(Problem::new("allow.zones", message).into());
        }
        Ok(zones)
    }

    fn question(&self, field: &str, form: &QuestionForm) -> Result<Question, ReadError> {
        check_id(field, &form.id)?;
        check_text(&format!("{field}.ask"), &form.ask, SENTENCE_LIMIT_CHARACTERS)?;
        at_most(&format!("{field}.answer"), form.answer.len(), ANSWERS_LIMIT)?;
        let moment = form.moment.as_ref().map(|form| moment(&format!("{field}.moment"), form)).transpose()?;
        match (&moment, form.answer.len()) {
            (None, 0 | 1) => {
                return Err(Problem::new(field, "expected at least two answers, or a moment").into());
            }
            (Some(_), 1..) => {
                return Err(Problem::new(field, "expected either answers or a moment, and not both").into());
            }
            (None, _) | (Some(_), 0) => {}
        }
        let answers = all(&format!("{field}.answer"), &form.answer, |field, form| self.answer(field, form))?;
        let mut known = BTreeSet::new();
        for (number, answer) in (1..).zip(&answers) {
            if !known.insert(&answer.id) {
                let field: String = format!("{field}.answer[{number}].id");
                return Err(Problem::new(field, format!("there are two answers {}", quoted(&answer.id))).into());
            }
        }
        Ok(Question {
            id: form.id.clone(),
            ask: form.ask.clone(),
            at: form.time.map(|time| time.0),
            points: form.points.map_or(1, |points| u32::from(points.0)),
            answers,
            moment,
        })
    }

    fn answer(&self, field: &str, form: &AnswerForm) -> Result<PossibleAnswer, ReadError> {
        check_id(field, &form.id)?;
        check_text(&format!("{field}.text"), &form.text, SENTENCE_LIMIT_CHARACTERS)?;
        let overrides = overrides(&format!("{field}.set"), &form.set)?;
        let scenario = self.varied(&overrides)?;
        if form.expect.is_empty() {
            let message = "expected at least one condition that holds if this answer is right";
            return Err(Problem::new(format!("{field}.expect"), message).into());
        }
        let because = form.because.clone().unwrap_or_default();
        if !because.is_empty() {
            check_text(&format!("{field}.because"), &because, BECAUSE_LIMIT_CHARACTERS)?;
        }
        Ok(PossibleAnswer {
            id: form.id.clone(),
            text: form.text.clone(),
            note: form.note.clone(),
            commands: commands(&format!("{field}.at"), &form.at)?,
            expectations: expectations(&format!("{field}.expect"), &form.expect, scenario.until)?,
            overrides,
            because,
            belief: form.belief.clone(),
            see: form.see.map(|time| time.0),
        })
    }

    fn criterion(&self, field: &str, form: &CriterionForm, forms: &[CriterionForm]) -> Result<Criterion, ReadError> {
        check_id(field, &form.id)?;
        check_text(&format!("{field}.title"), &form.title, SENTENCE_LIMIT_CHARACTERS)?;
        let overrides = overrides(&format!("{field}.set"), &form.set)?;
        let scenario = self.varied(&overrides)?;
        let seeds = form.seeds.as_ref().map(|seeds| Seeds { from: seeds.from.0.into(), to: seeds.to.0.into() });
        if seeds.is_some_and(|Seeds { from, to }| to < from || to - from >= SEEDS_LIMIT) {
            let message = format!("expected from and to, with 1 to {SEEDS_LIMIT} seeds between them");
            return Err(Problem::new(format!("{field}.seeds"), message).into());
        }
        let audit =
            form.audit.as_ref().map(|form| form.audited(&format!("{field}.audit"), scenario.until)).transpose()?;
        let has_experiment = audit.is_some() || form.search.is_some() || form.tolerates.is_some();
        if form.expect.is_empty() && !form.invariants && !has_experiment {
            let message = "expected something that is judged: expect, invariants, tolerates, audit or search";
            return Err(Problem::new(field, message).into());
        }
        check_counts_with(&format!("{field}.counts_with"), form, forms)?;
        check_moments(field, form)?;
        let search = form.search.as_ref().map(|search| search.settings(&format!("{field}.search")));
        let tolerance = form.tolerates.as_ref().map(|one| one.tolerance(&format!("{field}.tolerates"), scenario.until));
        Ok(Criterion {
            id: form.id.clone(),
            title: form.title.clone(),
            points: form.points.map_or(1, |points| u32::from(points.0)),
            already: form.already,
            seeds,
            commands: commands(&format!("{field}.at"), &form.at)?,
            expectations: expectations(&format!("{field}.expect"), &form.expect, scenario.until)?,
            overrides,
            invariants: form.invariants,
            audit,
            because: form.because.clone().unwrap_or_default(),
            counts_with: form.counts_with.clone(),
            search: search.transpose()?,
            tolerance: tolerance.transpose()?,
            depth: Depth::Whole,
            moments: form.moments.map_or(1, |count| count.0),
            worst_moment: form.worst_moment,
        })
    }

    fn trial(&self, field: &str, form: &TrialForm) -> Result<Trial, ReadError> {
        let overrides = overrides(&format!("{field}.set"), &form.set)?;
        self.varied(&overrides)?;
        Ok(Trial {
            title: form.title.clone().unwrap_or_default(),
            belief: form.belief.clone(),
            overrides,
            commands: commands(&format!("{field}.at"), &form.at)?,
            misses: form.misses.clone(),
        })
    }

    fn varied(&self, overrides: &[Override]) -> Result<Arc<Scenario>, ReadError> {
        if overrides.is_empty() {
            return Ok(Arc::clone(self.scenario));
        }
        Ok(Arc::new(set(self.file, self.scenario, overrides)?))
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

fn check_moments(field: &str, form: &CriterionForm) -> Result<(), Problem> {
    if form.moments.is_some() && (form.at.is_empty() || form.audit.is_some() || form.tolerates.is_some()) {
        let message = "expected only in a criterion with commands in `at`, and without `audit` or `tolerates`";
        return Err(Problem::new(format!("{field}.moments"), message));
    }
    if form.worst_moment && form.moments.is_none() {
        return Err(Problem::new(format!("{field}.worst_moment"), "expected only together with `moments`"));
    }
    Ok(())
}

impl AllowForm {
    fn allowed(&self) -> Allowed {
        Allowed { settings: self.settings.clone(), commands: self.commands.clone(), because: self.because.clone() }
    }
}

impl LimitsForm {
    fn limits(&self) -> Limits {
        let number = |of: Option<replicarium_engine::notation::Natural>| of.map(|number| number.0);
        Limits {
            faults: number(self.faults),
            commands: number(self.commands),
            settings: number(self.settings),
            servers: number(self.servers),
            time: self.time.map(|time| time.0),
        }
    }
}

impl AuditForm {
    fn audited(&self, field: &str, until: Span) -> Result<Audited, Problem> {
        let at = self.time.map_or(until, |time| time.0);
        if at > until {
            return Err(Problem::new(format!("{field}.time"), "expected a time up to the end of the run"));
        }
        let pairs = self.faults.is_some_and(|faults| faults.0 > 1);
        Ok(Audited { at, pairs, harms: harms(field, &self.keeps)?, own_links: self.own_links })
    }
}

fn moment(field: &str, form: &MomentForm) -> Result<MomentQuestion, Problem> {
    let of = MomentOf::WORDS.iter().find(|(word, _)| *word == form.of).map(|(_, of)| *of);
    let words: Vec<&str> = MomentOf::WORDS.iter().map(|(word, _)| *word).collect();
    let of = of.ok_or_else(|| Problem::new(format!("{field}.of"), format!("expected one of {}", words.join(", "))))?;
    check_text(&format!("{field}.early"), &form.early, BECAUSE_LIMIT_CHARACTERS)?;
    check_text(&format!("{field}.late"), &form.late, BECAUSE_LIMIT_CHARACTERS)?;
    let file = form.file.clone();
    let tolerance = form.tolerance.0;
    Ok(MomentQuestion { of, file, tolerance, early: form.early.clone(), late: form.late.clone() })
}

impl ObserveForm {
    fn observation(&self) -> Observation {
        Observation { text: self.text.clone(), until: self.until.0 }
    }
}

/// Checks that the exercise has the parts that its kind requires, and no duplicate IDs.
fn check_parts(exercise: &Exercise) -> Result<(), Problem> {
    let missing = |field: &str, message: &str| Err(Problem::new(field, message));
    match exercise.kind {
        Kind::Lesson => {
            if exercise.predict.is_none() {
                return missing("predict", "a lesson needs a question that is asked before the run goes on");
            }
            if exercise.happened.is_empty() {
                return missing("happened", "a lesson needs at least one question about what happened");
            }
            if exercise.explain.is_none() {
                return missing("explain", "a lesson needs an explanation");
            }
        }
        Kind::Build | Kind::Break => {
            if exercise.criteria.is_empty() {
                return missing("criterion", "expected at least one criterion");
            }
            if exercise.allowed == Allowed::default() {
                return missing("allow", "expected at least one action or setting for the learner");
            }
        }
        Kind::Diagnose | Kind::Order => {
            if exercise.questions.is_empty() {
                return missing("question", "expected at least one question");
            }
        }
    }
    let mut known = BTreeSet::new();
    let ids = exercise.predict.iter().chain(exercise.asked()).map(|question| &question.id);
    for id in ids.chain(exercise.criteria.iter().map(|criterion| &criterion.id)) {
        if !known.insert(id) {
            return Err(Problem::new("", format!("there are two questions or criteria {}", quoted(id))));
        }
    }
    Ok(())
}
