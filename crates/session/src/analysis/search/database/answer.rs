//! What a database would lose, as rows and sentences.

use std::cmp::Reverse;
use std::sync::Arc;

use replicarium_engine::replication::counted;
use replicarium_engine::text::listed;
use replicarium_scenario::Scenario;
use replicarium_systems::{Configuration, Preset, Support};

use super::deployment::{DatabaseError, Deployment, HOLD_LIMIT};
use super::doubt::{Doubt, Unknowns};
use super::failure::DatabaseFailure;
use super::impact::{DataLoss, NOT_KNOWN, WriteOutage, duration};
use super::remedy::DatabaseRemedy;
use super::row::RowSearch;
use super::story;
use crate::analysis::experiment::Trial;
use crate::session::Session;

/// What a configuration loses in each kind of failure.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DatabaseAnswer {
    /// The configuration.
    pub configuration: Configuration,
    /// Its cluster without any fault.
    pub scenario: Arc<Scenario>,
    /// The first words of the answer. Empty until all rows are known.
    pub headline: String,
    /// The answer in a sentence or two, beginning with the headline.
    pub sentence: String,
    /// What the answer assumes because nothing gave it, each in a few words. The sentence ends with them.
    pub assumptions: Vec<String>,
    /// Whether some input was not read, so that the real system may lose more.
    pub has_unread_input: bool,
    /// What is wrong with the server now, if its status shows that. It is then the headline.
    pub present_fault: Option<String>,
    /// False if no write succeeds even without a fault. Then there are no rows.
    pub is_writable: bool,
    /// The rows that have been searched.
    pub rows: Vec<DatabaseRow>,
    /// Where this configuration goes beyond the model, and why it can't tolerate a lost replica or zone.
    pub warnings: Vec<String>,
    /// What the runs assume, and what the model leaves out.
    pub limits: Vec<String>,
    /// How the model was checked.
    pub checked: String,
}

/// The worst that was found for one kind of failure.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DatabaseRow {
    /// The kind of failure.
    pub failure: DatabaseFailure,
    /// The failure in the system's words.
    pub title: String,
    /// The worst loss in the runs.
    pub loss: DataLoss,
    /// Why the real loss is not known, and may be greater.
    pub loss_doubt: Option<Doubt>,
    /// The loss in words.
    pub loss_text: String,
    /// The worst outage, which may come from another run.
    pub outage: WriteOutage,
    /// Why the real outage is not known, and may be longer.
    pub outage_doubt: Option<Doubt>,
    /// The outage in words.
    pub outage_text: String,
    /// Where the real system can do worse than the model in this failure.
    pub caveat: Option<String>,
    /// How many schedules were tried.
    pub runs: usize,
    /// The worst run, as a story.
    pub scenario: Arc<Scenario>,
    /// The changes that help, if any were found.
    pub remedy: Option<DatabaseRemedy>,
}

pub(super) fn title(failure: DatabaseFailure, preset: &Preset) -> String {
    let mut title = failure.clause(preset);
    title[..1].make_ascii_uppercase();
    title
}

impl DatabaseRow {
    pub(super) fn new(
        search: &RowSearch,
        unknowns: Unknowns,
        shown: &Trial,
        replay: &Session,
    ) -> Result<Self, DatabaseError> {
        let RowSearch { failure, loss, outage, .. } = *search;
        let runs = search.experiment.as_ref().map_or(0, |experiment| experiment.runs);
        let preset = &search.deployment.preset;
        let title = title(failure, preset);
        let backups = &search.deployment.backups;
        let has_archive = backups.iter().any(|backup| backup.delay.is_none() && backup.log_archive.is_some());
        let loss_doubt = unknowns.loss_doubt(&search.deployment, failure, loss);
        let outage_doubt = unknowns.outage_doubt(failure, outage);
        let loss_text = match backups.iter().find_map(|backup| backup.delay) {
            _ if loss_doubt.is_some() => loss.doubtful_text(preset.words.write),
            Some(delay) if failure == DatabaseFailure::Deletion && loss == DataLoss::NotFound && !has_archive => {
                format!("No loss found if you act within {}", duration(delay))
            }
            _ => loss.text(preset.words.write),
        };
        let mut caveats = vec![failure.caveat(preset, loss != DataLoss::NotFound)];
        if failure.takes_primary_machine() && matches!(outage, WriteOutage::For(_)) {
            caveats.push(preset.outage_caveat);
        }
        caveats.retain(|caveat| !caveat.is_empty());
        Ok(Self {
            scenario: story::scenario(&search.deployment, shown, replay, &title)?,
            loss_text,
            loss_doubt,
            outage_text: outage_doubt.map_or_else(|| outage.text(preset.words.follower), |_| NOT_KNOWN.to_owned()),
            outage_doubt,
            remedy: None,
            caveat: (!caveats.is_empty()).then(|| caveats.join(" ")),
            failure,
            title,
            loss,
            outage,
            runs,
        })
    }

    /// Whether a loss was found.
    #[must_use]
    pub fn has_loss(&self) -> bool {
        self.loss != DataLoss::NotFound
    }
}

impl DatabaseAnswer {
    pub(super) fn new(deployment: &Deployment) -> Self {
        let configuration = &deployment.configuration;
        let preset = &deployment.preset;
        let changed = |support| -> Vec<String> {
            let changed =
                configuration.changed().into_iter().filter_map(|(name, _)| configuration.system().setting(name));
            let inexact = changed.filter(|setting| setting.support == support);
            inexact
                .map(|setting| format!("{} is {}. {}", setting.name, setting.support.name(), setting.reason))
                .collect()
        };
        let mut warnings = changed(Support::Ignored);
        let hold = duration(deployment.hold());
        if deployment.reaction_time() > HOLD_LIMIT {
            warnings.push(format!(
                "Faults last {hold}, which is less than your timeouts. What a longer one loses is not known."
            ));
        }
        let mut limits = vec![format!(
            "A fault lasts about {hold}, and a destroyed machine is then replaced by an empty one. One that returns empty before the failover can lose more; the audit tries that as a wiped disk. Stopped machines come back in every order. Other failures, and combinations of these, may lose more."
        )];
        if !deployment.replicas.is_empty() {
            limits.push("The servers are spread evenly over the zones, and so are the voters that elect their leader, if there is one. With two zones, most of those voters are assumed to be in the zone that is destroyed.".to_owned());
        }
        if preset.is_failover_manual && !deployment.replicas.is_empty() {
            let follower = preset.words.follower;
            limits.push(format!(
                "The operator promotes the {follower} with the most data. Another choice can lose more."
            ));
        }
        if !deployment.backups.is_empty() {
            limits.push(
                "Backups work, and a deletion is noticed within seconds. A restore also undoes any writes after the deletion, and takes longer the more data you have."
                    .to_owned(),
            );
        }
        limits.extend(changed(Support::Approximated));
        limits.extend(preset.left_out.iter().map(|text| (*text).to_owned()));
        Self {
            configuration: configuration.clone(),
            scenario: Arc::clone(deployment.session.scenario()),
            headline: String::new(),
            sentence: String::new(),
            assumptions: Vec::new(),
            has_unread_input: false,
            present_fault: None,
            is_writable: true,
            rows: Vec::new(),
            warnings,
            limits,
            checked: preset.checked.to_owned(),
        }
    }

    pub(super) fn conclude_unwritable(&mut self, reason: Option<String>) {
        self.is_writable = false;
        let reason = reason.map_or_default(|reason| format!(": {reason}"));
        self.say("No write succeeds".to_owned(), &format!("with these settings, even without a failure{reason}."));
    }

    fn stops_writes(&self, failure: DatabaseFailure) -> bool {
        let is_lasting = |outage| matches!(outage, WriteOutage::UntilRestart | WriteOutage::Indefinite);
        self.rows.iter().any(|row| row.failure == failure && is_lasting(row.outage))
    }

    /// Names the causes of the outages that replication is expected to prevent.
    fn explain_outages(&mut self, preset: &Preset) {
        if preset.is_on_one_machine {
            return;
        }
        let names = self.configuration.settings_that_need_every_replica();
        if !names.is_empty() && self.stops_writes(DatabaseFailure::ReplicaDestroyed) {
            let lines: Vec<String> = names.iter().map(|name| self.configuration.line(name)).collect();
            let followers = counted(preset.servers.len() as u64 - 1, preset.words.follower);
            self.warnings.push(format!(
                "With {} and only {followers}, writes need every server. They stop while any one is down, even after a failover.",
                lines.join(", ")
            ));
        }
        let loses_sentinels = self.configuration.flag("sentinels") && preset.zone_takes_coordinator;
        if loses_sentinels && !preset.is_failover_manual && self.stops_writes(DatabaseFailure::ZoneDestroyed) {
            self.warnings.push("Losing the master's zone leaves too few Sentinels for a failover.".to_owned());
        }
    }

    /// The rows that the answer names: a single failure first, and then rarer ones if they lose more.
    fn notable_rows(&self, preset: &Preset) -> Vec<&DatabaseRow> {
        let losing = || self.rows.iter().rev().filter(|row| row.has_loss());
        let likelihood = |row: &&DatabaseRow| (Reverse(row.failure.rarity()), row.loss);
        let single = losing().filter(|row| row.failure.is_single(preset)).max_by_key(likelihood);
        // Losses that read the same differ only by their schedules, and the earlier row is the milder failure.
        let single = single.and_then(|single| losing().rfind(|row| row.loss_text == single.loss_text));
        let likely = losing().max_by_key(likelihood);
        let worst = losing().max_by_key(|row| (row.loss, Reverse(row.failure.rarity())));
        let mut rows: Vec<&DatabaseRow> = [single, likely, worst].into_iter().flatten().collect();
        rows.dedup_by(|row, previous| row.loss <= previous.loss || row.loss_text == previous.loss_text);
        rows
    }

    pub(super) fn conclude(&mut self, preset: &Preset) {
        self.explain_outages(preset);
        let losing = || self.rows.iter().filter(|row| row.has_loss());
        let describe = |row: &DatabaseRow| {
            let comma = if row.loss_text.contains(',') { "," } else { "" };
            let verb = if row.loss == DataLoss::Everything { "is" } else { "can be" };
            format!("{}{comma} {verb} lost if {}.", row.loss_text, row.failure.clause(preset))
        };
        let mut sentences = Vec::from_iter(self.present_fault.clone());
        if self.present_fault.is_some() {
            sentences.push("The rest is about the repaired cluster, so any failure may lose more now.".to_owned());
        } else if self.has_unread_input {
            sentences.push("Some input was not read or not simulated, so any failure may lose more.".to_owned());
        }
        sentences.extend(self.notable_rows(preset).into_iter().map(describe));
        let doubted = |doubt| self.rows.iter().any(|row| row.loss_doubt == Some(doubt));
        if doubted(Doubt::LongTimeouts) {
            sentences.insert(0, format!("Some losses are not known, because {}.", Doubt::LongTimeouts.reason()));
        } else if !self.has_unread_input && losing().all(|row| row.failure.needs_backup()) {
            let others = counted((self.rows.len() - losing().count()) as u64, "failure");
            let which = if self.rows.iter().any(DatabaseRow::has_loss) { " that need no backup" } else { "" };
            sentences.push(format!("No loss was found in the {others}{which}."));
        }
        if doubted(Doubt::UnknownLag) {
            sentences.push("The replication lag is not known.".to_owned());
        }
        let headline = sentences.remove(0);
        self.say(headline, &sentences.join(" "));
    }

    fn say(&mut self, headline: String, rest: &str) {
        self.sentence = if rest.is_empty() { headline.clone() } else { format!("{headline} {rest}") };
        if !self.assumptions.is_empty() {
            self.sentence = format!("{} This assumes {}.", self.sentence, listed(&self.assumptions));
        }
        self.headline = headline;
    }
}
