//! Searches for a way to lose a write or stop a service in the cluster on the screen, and for a fix. The visitor's run stays as it is.

use std::collections::VecDeque;

use replicarium_engine::replication::counted;
use replicarium_engine::sim::{ServerId, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Command, ServerStatus};
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;
use replicarium_session::analysis::write_probe::refuses_writes;
use replicarium_session::analysis::{
    Progress, RemedySearch, Search, SearchGoal, SearchRemedy, SearchResult, SearchSettings,
};
use replicarium_stage::words::short_name;
use replicarium_table::claim::{AllClear, AttackFact};
use replicarium_table::grid::Grid;
use replicarium_table::grid::service::noun;
use replicarium_table::origin::ADDED_SERVERS_LIMIT;
use replicarium_table::trial::{AttackStep, Fix, Loss, Stoppage};

use super::replay::{Replay, commands_of};
use super::report::Report;
use super::{cost, verdict};
use crate::story::in_plain_words;

const SCHEDULES: u64 = 1_000;
/// A fix is confirmed with this share of the schedules.
const CONFIRMING_DIVISOR: u64 = 10;

/// What an attack should try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Order {
    /// How many servers it may kill.
    pub(crate) kills: usize,
    /// The attack to repeat. Without one, it searches.
    pub(crate) repeated: Option<Vec<TimedCommand>>,
}

/// An attack, as the table plays it.
#[derive(Clone, Debug)]
pub(crate) struct Attack {
    /// Their times are counted from the start of the attack.
    pub(crate) commands: Vec<TimedCommand>,
    /// There is at least one.
    pub(crate) steps: Vec<AttackStep>,
    pub(crate) losses: Vec<Loss>,
    pub(crate) failed_calls: u64,
}

impl Attack {
    pub(crate) fn stoppage(&self) -> Option<&Stoppage> {
        self.steps.last()?.trial.stoppage.as_ref()
    }
}

/// What an attacker has just found out.
pub(crate) enum Finding {
    Progress(Progress),
    Attack(Attack, Option<Report>),
    /// The fix with how it was tested, if there is one.
    Fix(Option<(Fix, String)>),
    Nothing {
        fact: AttackFact,
        can_kill_more: bool,
        report: Option<Report>,
    },
}

/// The work behind an attack. Its type is hidden, so that its code is downloaded on demand.
pub(crate) trait Attacker {
    /// Works while `has_time` returns true. None once there is nothing more to find.
    fn go_on(&mut self, has_time: &mut dyn FnMut() -> bool) -> Option<Finding>;
}

pub(crate) type BeginAttack = fn(&Session, Order) -> Box<dyn Attacker>;

pub(crate) const BEGIN_ATTACK: BeginAttack = |session, order| begin(session, order, SCHEDULES);

pub(crate) fn begin(session: &Session, Order { kills, repeated }: Order, schedules: u64) -> Box<dyn Attacker> {
    let mut settings = SearchSettings::default();
    settings.goals = vec![SearchGoal::LostWrite];
    settings.lost_disks = kills;
    settings.schedules = schedules;
    // They write a file of their own, which the table doesn't have.
    settings.runs_loads = false;
    settings.limits_singles = true;
    let phase = repeated.map_or_else(|| Phase::Checking(sets_of_servers(session, kills)), Phase::Repeating);
    Box::new(Work { session: session.clone(), settings, phase })
}

/// Every set of up to so many servers that are not killed, the smallest first.
fn sets_of_servers(session: &Session, most: usize) -> VecDeque<Vec<ServerId>> {
    let mut sets = vec![Vec::new()];
    for server in session.view().servers.iter().filter(|server| server.status != ServerStatus::Killed) {
        let larger = sets.iter().filter(|set| set.len() < most).map(|set| [set.as_slice(), &[server.id]].concat());
        sets.extend(larger.collect::<Vec<_>>());
    }
    sets.sort_by_key(Vec::len);
    sets.into_iter().skip(1).collect()
}

enum Phase {
    /// Checks that the services work at all, before these sets of servers are killed.
    Checking(VecDeque<Vec<ServerId>>),
    /// The simplest attack kills some servers at once. These sets are yet to be tried.
    Killing(VecDeque<Vec<ServerId>>),
    Searching(Box<Search>),
    Repeating(Vec<TimedCommand>),
    /// The service is named if the attack loses no write.
    Fixing {
        fixes: Box<RemedySearch>,
        service: Option<String>,
    },
    Ended,
}

struct Work {
    session: Session,
    settings: SearchSettings,
    phase: Phase,
}

impl Attacker for Work {
    fn go_on(&mut self, has_time: &mut dyn FnMut() -> bool) -> Option<Finding> {
        let waiting = Finding::Progress(Progress { done: 0, total: 0 });
        Some(match std::mem::replace(&mut self.phase, Phase::Ended) {
            Phase::Checking(sets) => self.present_trouble().map_or_else(
                || {
                    self.phase = Phase::Killing(sets);
                    waiting
                },
                |fact| Finding::Nothing { fact, can_kill_more: false, report: None },
            ),
            Phase::Killing(mut sets) => match sets.pop_front() {
                Some(servers) => {
                    self.phase = Phase::Killing(sets);
                    self.try_kills(&servers).unwrap_or(waiting)
                }
                None => self.begin_search().map_or_else(refusal, |()| waiting),
            },
            Phase::Searching(mut search) => match search.go_on(has_time) {
                Some(progress) => {
                    self.phase = Phase::Searching(search);
                    Finding::Progress(progress)
                }
                None => match search.result() {
                    Ok(result) => self.conclude(&result?),
                    Err(error) => refusal(cannot_search(&error)),
                },
            },
            Phase::Repeating(commands) => {
                let replay = Replay::new(&commands, &self.session);
                if !replay.is_complete {
                    return Some(refusal(OTHER_CLUSTER.to_owned()));
                }
                // Another fix may follow, and the caption may have no room for its steps.
                let mut report = None;
                if !replay.losses.is_empty() || replay.stoppage().is_some() {
                    report = Some(Report { coverage: "The same attack was repeated.".to_owned(), ..Report::default() });
                }
                self.found(commands, replay, report)
            }
            Phase::Fixing { mut fixes, service } => match fixes.go_on(has_time) {
                Some(_) => {
                    self.phase = Phase::Fixing { fixes, service };
                    waiting
                }
                None => Finding::Fix(fixes.remedy().and_then(|remedy| self.tested_fix(remedy, service.as_deref()))),
            },
            Phase::Ended => return None,
        })
    }
}

const OTHER_CLUSTER: &str = "The same attack isn't possible in this cluster.";

fn cannot_search(error: &dyn std::fmt::Display) -> String {
    format!("The search can't run.\nThe reason: {error}.")
}

fn refusal(sentence: String) -> Finding {
    Finding::Nothing { fact: AttackFact::NothingFound(sentence), can_kill_more: false, report: None }
}

impl Work {
    /// The fix, and how it was tested.
    fn tested_fix(&self, remedy: &SearchRemedy, service: Option<&str>) -> Option<(Fix, String)> {
        let commands = remedy.fix.commands(&self.session)?;
        let fix = Fix {
            description: listed(&remedy.fix.clauses()),
            cost: cost::cost_sentence(&self.session, &commands),
            commands,
        };
        let result = if let Some(service) = service {
            self.session.world().server_kill_scope().all_clear(&format!(
                "With it, every visitor of {} gets a page again once the same attack, or any one kill, has been noticed",
                noun(service)
            ))
        } else {
            let runs = counted(remedy.coverage.schedules, "other run");
            let file = listed(&remedy.coverage.files.iter().map(|file| short_name(file)).collect::<Vec<_>>());
            let finding = format!("With it, the same attack loses nothing, and {file} lost no write in {runs}");
            remedy.coverage.scope.all_clear(&finding)
        };
        let tested = format!("The fix is to {}. {result} {}", fix.description, fix.cost).trim().to_owned();
        Some((fix, tested))
    }

    /// A service that is already in trouble comes before any attack.
    fn present_trouble(&self) -> Option<AttackFact> {
        let world = self.session.world();
        world.service_names().find_map(|name| {
            let verdict = world.lasting_service_trouble(name)?.verdict;
            Some(AttackFact::InTrouble { service: name.to_owned(), verdict })
        })
    }

    fn try_kills(&mut self, servers: &[ServerId]) -> Option<Finding> {
        let kill = |server: &ServerId| TimedCommand { at: Time::ZERO, command: Command::Kill { server: *server } };
        let commands: Vec<TimedCommand> = servers.iter().map(kill).collect();
        let replay = Replay::new(&commands, &self.session);
        let files: Vec<String> = replay.losses.iter().map(|loss| short_name(&loss.file)).collect();
        let killed = listed(servers);
        let summary = if files.is_empty() {
            let Stoppage { service, is_overload } = replay.stoppage()?;
            format!("Killing {killed} {} {}.", if *is_overload { "overloads" } else { "stops" }, noun(service))
        } else {
            format!("Killing {killed} destroys every disk that has an acknowledged write to {}.", listed(&files))
        };
        let report = Report {
            summary: Some(summary),
            coverage: "The search first tries kills alone, the fewest first. It stops at the first harm.".to_owned(),
            ..Report::default()
        };
        Some(self.found(commands, replay, Some(report)))
    }

    fn begin_search(&mut self) -> Result<(), String> {
        let grid = Grid::now(&self.session);
        let is_intact =
            |file| self.session.world().acknowledged(file).is_some() && self.session.world().lost_write(file).is_none();
        if !grid.files().any(|row| row.exists() && is_intact(row.file)) {
            return Err("There is nothing to attack.\nWrite a new file first.".to_owned());
        }
        let search = Search::new(&self.session, self.settings.clone());
        self.phase = Phase::Searching(Box::new(search.map_err(|error| cannot_search(&error))?));
        Ok(())
    }

    fn conclude(&mut self, result: &SearchResult) -> Finding {
        let view = self.session.view();
        let mut report = Report::new(result, &view);
        let Some(found) = &result.counterexample else {
            let world = self.session.copy_of_world();
            let grid = Grid::now(&self.session);
            let blocked =
                grid.files().find(|row| row.exists() && refuses_writes(&world, &world.ledger_row(row.file), 0));
            let coverage = &result.coverage;
            let fact = if coverage.allows_loss() {
                report.summary = Some(verdict::sentence(result));
                let runs = counted(coverage.schedules, "run");
                AttackFact::NothingFound(format!(
                    "This design can lose a write.\n{runs} didn't show it. Details explains why."
                ))
            } else if let Some(row) = blocked {
                let name = short_name(&row.name);
                AttackFact::NothingFound(format!(
                    "{name} takes no writes now.\nThe search lost none, but that says little."
                ))
            } else {
                AttackFact::AllClear(AllClear {
                    kills: coverage.lost_disks,
                    runs: coverage.schedules,
                    services: world.service_names().map(str::to_owned).collect(),
                    service_scope: world.server_kill_scope(),
                    scope: coverage.scope.clone(),
                })
            };
            let can_kill_more = blocked.is_none() && verdict::next_level(result).is_some();
            return Finding::Nothing { fact, can_kill_more, report: Some(report) };
        };
        // The caption says what the backup has.
        let report = Some(Report { summary: Some(in_plain_words(&found.cause, &view)), ..report });
        let commands = commands_of(found, &self.session);
        let replay = Replay::new(&commands, &self.session);
        if replay.losses.is_empty() {
            // A loss that the table can't play must still be reported.
            let sentence =
                "An acknowledged write would be lost.\nThe table can't play that attack. Details has its steps.";
            return Finding::Nothing {
                fact: AttackFact::NothingFound(sentence.to_owned()),
                can_kill_more: false,
                report,
            };
        }
        self.found(commands, replay, report)
    }

    fn found(
        &mut self,
        commands: Vec<TimedCommand>,
        Replay { steps, losses, failed_calls, .. }: Replay,
        report: Option<Report>,
    ) -> Finding {
        if !losses.is_empty() {
            let files = losses.iter().map(|loss| loss.file.clone()).collect();
            let mut settings = self.settings.clone();
            settings.schedules = (settings.schedules / CONFIRMING_DIVISOR).max(1);
            let fixes =
                RemedySearch::in_running_cluster(&self.session, commands.clone(), files, settings, ADDED_SERVERS_LIMIT);
            self.phase = fixes.map_or(Phase::Ended, |fixes| Phase::Fixing { fixes: Box::new(fixes), service: None });
        } else if let Some(stoppage) = steps.last().and_then(|last| last.trial.stoppage.as_ref()) {
            let fixes = RemedySearch::for_running_service(
                &self.session,
                commands.clone(),
                &stoppage.service,
                ADDED_SERVERS_LIMIT,
            );
            self.phase = Phase::Fixing { fixes: Box::new(fixes), service: Some(stoppage.service.clone()) };
        }
        Finding::Attack(Attack { commands, steps, losses, failed_calls }, report)
    }
}
