//! The steps of a script. Servers are numbered from 0.

use replicarium_engine::sim::Stream;

use crate::cluster::State;

#[derive(Debug)]
pub enum Step {
    Election { candidates: Vec<usize>, lost_links: Vec<(usize, usize)> },
    Replication { leader: usize, proposals: u64, followers: Vec<usize> },
    Crash(usize),
    Restart(usize),
}

impl Step {
    /// Draws a step that is possible in these states.
    pub fn draw(random: &mut Stream, states: &[State]) -> Self {
        let servers = 0..states.len();
        loop {
            let server = pick(random, states.len());
            let State { is_up, is_leader, .. } = states[server];
            match random.below(20) {
                0..=4 if !is_up => return Self::Restart(server),
                0 => return Self::Crash(server),
                1..=4 if !is_leader => {
                    let rival = Some(pick(random, states.len())).filter(|&rival| rival != server);
                    let candidates = [server].into_iter().chain(rival.filter(|_| random.below(2) == 0)).collect();
                    let links = servers.clone().flat_map(|from| servers.clone().map(move |to| (from, to)));
                    let lost_links = links.filter(|(from, to)| from != to && random.below(6) == 0).collect();
                    return Self::Election { candidates, lost_links };
                }
                5.. if is_leader => {
                    let reach = random.below(4);
                    let followers = servers.filter(|&other| other != server && random.below(3) < reach).collect();
                    return Self::Replication { leader: server, proposals: random.below(3), followers };
                }
                _ => {}
            }
        }
    }
}

fn pick(random: &mut Stream, count: usize) -> usize {
    usize::try_from(random.below(count as u64)).expect("it is below a usize")
}
