//! The scenario of a seed: a design with one or two services, and up to five actions while their visitors come.

use fastrand::Rng;

const PROTOCOLS: [&str; 7] =
    ["acks = 'all'", "acks = 'all'", "acks = 1", "acks = 'none'", "name = 'raft'", "name = 'chain'", "name = 'quorum'"];
/// No instance's share of a rate is close to a capacity, so an overload fills its queues within seconds.
const RATES: [u32; 4] = [7, 13, 27, 50];
const CAPACITIES: [&str; 4] = ["'unlimited'", "20", "20", "40"];

struct Story {
    rng: Rng,
    servers: usize,
    coordinators: usize,
}

pub fn text(seed: u64) -> String {
    let mut rng = Rng::with_seed(seed);
    let mut story = Story { servers: rng.usize(3..=5), coordinators: if rng.bool() { 3 } else { 1 }, rng };
    let mut lines = vec![format!("version = 2\nseed = {seed}"), story.design(), "services = [".to_owned()];
    lines.push(story.service("web"));
    if story.rng.u8(..5) == 0 {
        lines.push(story.service("shop"));
    }
    lines.push("]\nat = [".to_owned());
    let mut millis = 500;
    for _ in 0..story.rng.usize(1..=5) {
        millis += story.pick(&[0, 40, 300, 1_500]);
        lines.push(format!("  {{ time = '{millis} ms', {} }},", story.action()));
    }
    let until = millis + story.pick(&[10, 150, 700, 3_000]) + story.rng.u32(..100);
    lines.push(format!("]\nuntil = '{until} ms'\n"));
    lines.join("\n")
}

impl Story {
    fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        options[self.rng.usize(..options.len())]
    }

    fn design(&mut self) -> String {
        let protocol = self.pick(&PROTOCOLS);
        let failover = if protocol.starts_with("acks") && self.rng.u8(..6) == 0 { "manual" } else { "automatic" };
        let copies = match protocol {
            "name = 'quorum'" => "",
            "acks = 1" => self.pick(&["", ", copies = 2"]),
            _ => self.pick(&["", ", copies = 1", ", copies = 3"]),
        };
        format!(
            "cluster = {{ servers = {}, coordinators = {} }}\nprotocol = {{ {protocol} }}\n\
             policy.failover = '{failover}'\nfiles = [{{ name = 'page', text = 'Hello'{copies} }}]",
            self.servers, self.coordinators
        )
    }

    fn service(&mut self, name: &str) -> String {
        let mode = self.pick(&["active-standby", "active-active", "active-active"]);
        let reads = self.pick(&["", ", reads = 'page'", ", reads = 'page'", ", reads = 'page', read_from = 'nearest'"]);
        format!(
            "  {{ name = '{name}', instances = {}, mode = '{mode}', capacity = {}, queue = {}, traffic = {}{reads} }},",
            self.rng.usize(1..=3),
            self.pick(&CAPACITIES),
            self.pick(&[2, 5, 10]),
            self.pick(&RATES),
        )
    }

    fn server(&mut self) -> String {
        format!("'S{}'", self.rng.usize(1..=self.servers))
    }

    fn coordinator(&mut self) -> String {
        format!("'coordinator {}'", self.rng.usize(1..=self.coordinators))
    }

    fn node(&mut self) -> String {
        match self.rng.u8(..5) {
            0 => "'client 1'".to_owned(),
            1 => self.coordinator(),
            _ => self.server(),
        }
    }

    /// A server and any other node, in either order.
    fn link(&mut self) -> String {
        let server = self.server();
        let other = std::iter::repeat_with(|| self.node()).find(|node| *node != server).expect("it never ends");
        if self.rng.bool() { format!("[{server}, {other}]") } else { format!("[{other}, {server}]") }
    }

    fn action(&mut self) -> String {
        match self.rng.u8(..20) {
            0..3 => format!("kill = {}", self.server()),
            3..5 => format!("crash = {}", self.server()),
            5 => format!("pause = {}", self.server()),
            6 => format!("restart = {}", self.server()),
            7..9 => format!("crash = {}", self.coordinator()),
            9 => format!("partition = [{}]", self.server()),
            10 => format!("partition = {}", self.link()),
            11..13 => format!("cut = {}", self.link()),
            13..16 => format!("cut_one_way = {}", self.link()),
            16 => format!("remove_server = {}", self.server()),
            17 => format!("set_instances = {{ service = 'web', instances = {} }}", self.rng.usize(1..=3)),
            18 => format!("traffic = {{ service = 'web', rate = {} }}", self.pick(&RATES)),
            _ => "write = { file = 'page', text = 'Changed' }".to_owned(),
        }
    }
}
