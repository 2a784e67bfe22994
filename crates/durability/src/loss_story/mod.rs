//! Writes a sampled loss as a scenario with a story. The run keeps the order of the events, and the captions their times.

use crate::{Cause, Design, InputError, Loss, LossEvent, format};

const FILE: &str = "photo.png";
/// The time between two events of the run.
const PAUSE_MS: u32 = 100;
/// The engine's limit on data shards.
const SHARDS_LIMIT: u32 = 32;
/// A caption counts more servers than this instead of naming them.
const NAMED_LIMIT: usize = 5;

impl Loss {
    /// The text of a scenario in which the file's servers suffer this loss, with a step for each event.
    ///
    /// # Errors
    /// If the engine can't run the design.
    pub fn to_scenario(&self) -> Result<String, InputError> {
        let Design { data, parity, .. } = self.design;
        if data > SHARDS_LIMIT || (data > 1 && parity == 0) {
            let design = self.design;
            let message = format!(
                "{design} can't be played; the stage takes codes with at most {SHARDS_LIMIT} data shards and at least one parity shard"
            );
            return Err(InputError::new("redundancy", &message));
        }
        let mut intact: Vec<u32> = (0..self.design.width()).collect();
        let copies = |intact: &[u32]| format!("{{ file = \"{FILE}\", copies = {} }}", intact.len());
        let mut tables = vec![step(&self.opening(), 0, &[], &copies(&intact))];
        let mut time = 0;
        let mut last_failure = None;
        for event in &self.events {
            time += PAUSE_MS;
            intact.retain(|disk| !event.disks.contains(disk));
            tables.extend(event.disks.iter().map(|disk| command(event.cause, *disk, time)));
            let text = format!("{} **{}**", Self::happening(event, last_failure), self.remainder(intact.len()));
            tables.push(step(&text, time + PAUSE_MS / 2, &event.disks, &copies(&intact)));
            if event.cause != Cause::LatentError {
                last_failure = Some(event.seconds);
            }
        }
        time += PAUSE_MS;
        let lost = format!("{{ file = \"{FILE}\", verdict = \"lost\" }}");
        tables.push(step(&format!("**The photo is lost.** {}", self.conclusion()), time, &[], &lost));
        Ok(format!("{}\n{}", self.setup(time, &lost), tables.join("\n")))
    }

    fn setup(&self, until_ms: u32, expected: &str) -> String {
        let Design { data, parity, .. } = self.design;
        let protocol = include_str!("shards.toml").replace("{data}", &data.to_string());
        let protocol = if data > 1 { protocol.replace("{parity}", &parity.to_string()) + "\n" } else { String::new() };
        let has_zones = self.events.iter().any(|event| event.cause == Cause::ZoneLoss);
        let (show, servers) = match self.zone_letters() {
            Some(letters) => (if has_zones { "show = [\"zones\"]\n" } else { "" }, format!("zones = {letters:?}")),
            None => ("", format!("zones = [\"A\"]\nservers = {}", self.design.width())),
        };
        format!(
            "version = 2\ntitle = \"A loss with {}\"\n\
             story = \"The durability model sampled this loss. The run skips the time between its failures.\"\n\
             {show}until = \"{until_ms} ms\"\nexpect = [{expected}]\n\n[cluster]\n{servers}\n\n\
             {protocol}[[files]]\nname = \"{FILE}\"\nsize = \"6 kB\"\n",
            self.design
        )
    }

    /// The zone of each server; none if there are more zones than letters.
    fn zone_letters(&self) -> Option<Vec<String>> {
        let mut known = self.zones.clone();
        known.sort_unstable();
        known.dedup();
        self.zones.iter().map(|zone| ('A'..='Z').nth(known.binary_search(zone).ok()?).map(String::from)).collect()
    }

    fn opening(&self) -> String {
        let width = self.design.width();
        let repair = format::duration(self.repair_seconds);
        match self.design.data {
            1 if width == 1 => "A photo is stored on one disk. **There is no other copy.**".to_owned(),
            1 => format!("A photo has {width} copies, each on its own disk. **Replacing a lost copy takes {repair}.**"),
            data => format!(
                "A photo is stored as {width} shards, and any {data} of them rebuild it. **Replacing a lost shard takes \
                 {repair}.**"
            ),
        }
    }

    fn happening(event: &LossEvent, last_failure: Option<f64>) -> String {
        let names: Vec<String> = event.disks.iter().copied().map(server).collect();
        let disks = match names.as_slice() {
            [only] => format!("the disk of {only}"),
            [others @ .., last] if names.len() <= NAMED_LIMIT => {
                format!("the disks of {} and {last}", others.join(", "))
            }
            _ => format!("{} of the photo's disks", names.len()),
        };
        let mut what = match event.cause {
            Cause::DiskFailures => format!("{disks} {}", if names.len() == 1 { "fails" } else { "fail" }),
            Cause::Burst => format!("a burst of failures, such as a power outage, destroys {disks}"),
            Cause::ZoneLoss => format!("a whole zone is destroyed, with {disks}"),
            Cause::LatentError => format!("a sector goes bad on {disks}, and nobody notices"),
        };
        if let Some(last) = last_failure {
            return format!(
                "{} later, before any repair has finished, {what}.",
                format::duration(event.seconds - last)
            );
        }
        what[..1].make_ascii_uppercase();
        what + "."
    }

    fn remainder(&self, intact: usize) -> String {
        let needed = self.design.data;
        let (piece, pieces) = if needed > 1 { ("shard", "shards") } else { ("copy", "copies") };
        let left = match intact {
            0 => return format!("No intact {piece} is left."),
            1 => format!("One intact {piece} is left"),
            _ => format!("{intact} intact {pieces} are left"),
        };
        if needed > 1 { format!("{left}, and the photo needs {needed}.") } else { left + "." }
    }

    fn conclusion(&self) -> &'static str {
        match self.cause {
            _ if self.design.parity == 0 => "Without redundancy, one failure is enough.",
            Cause::DiskFailures => "Its disks failed faster than they were replaced. Faster repairs make this rarer.",
            Cause::Burst => "A burst leaves no time for a repair. More copies or more parity make this rarer.",
            Cause::ZoneLoss => "The disks of a zone fail together. More zones or more redundancy make this rarer.",
            Cause::LatentError => "The repair needed the bad sector. More frequent scrubbing makes this rarer.",
        }
    }
}

fn server(disk: u32) -> String {
    format!("S{}", disk + 1)
}

fn command(cause: Cause, disk: u32, time_ms: u32) -> String {
    let fault = match cause {
        Cause::LatentError => format!("rot = {{ server = \"{}\", file = \"{FILE}\" }}", server(disk)),
        Cause::DiskFailures | Cause::Burst | Cause::ZoneLoss => format!("kill = \"{}\"", server(disk)),
    };
    format!("[[at]]\ntime = \"{time_ms} ms\"\n{fault}\n")
}

fn step(text: &str, time_ms: u32, disks: &[u32], condition: &str) -> String {
    let highlight: Vec<String> = disks.iter().copied().map(server).chain([FILE.to_owned()]).collect();
    format!("[[step]]\ntext = \"{text}\"\ntime = \"{time_ms} ms\"\nhighlight = {highlight:?}\nexpect = [{condition}]\n")
}
