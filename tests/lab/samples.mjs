// The screens, addresses and files that several tests use.

export const LAPTOP = { width: 1280, height: 600 };
export const TABLET = { width: 900, height: 700 };
export const SMALL_PHONE = { width: 360, height: 640, mobile: true };
export const dark = (screen) => ({ ...screen, colorScheme: "dark" });

/** The lab as a visitor without a link sees it. */
export const DEFAULT_LAB = "?lab";
export const COURSE_MAP = "?variant=first#/course";

export const IS_DEEP = "REPLICARIUM_DEEP" in process.env;

/** All items with `--deep`, and otherwise this many at equal distances, the first and the last among them. */
export function sample(items, count) {
  const chosen = Array.from({ length: count }, (_, step) => Math.floor((step * (items.length - 1)) / Math.max(count - 1, 1)));
  return items.filter((_, index) => IS_DEEP || chosen.includes(index));
}

/** A scenario that is not built in. */
export const OWN_SCENARIO = `version = 1
title = "A slow zone of my own"
teaches = "Who waits for one of two replicas is not held up by the slower one."
story = "Zone C is far away. Each write waits for one replica."
invitation = "Write a file, and see which replica its ack comes from."
seed = 7

[cluster]
zones = ["A", "B", "C", "C"]

[network]
between_zones = { least = "14 ms", mean_above = "3 ms" }

[policy]
acks = 1

[[files]]
name = "notes.txt"
text = "Hello."
`;
export const INVALID_SCENARIO = OWN_SCENARIO.replace("acks = 1", 'acks = "some"');
export const MANUAL_FAILOVER = OWN_SCENARIO.replace("acks = 1", 'acks = 1\nfailover = "manual"');

/** A cluster with constant activity, slow enough for the log to be read. */
export const LIVELY_SCENARIO = `version = 1
title = "A lively cluster"
teaches = "The log follows."
story = "A client writes all the time."
invitation = "Watch the log."
seed = 7
until = "10 min"

[cluster]
zones = ["A", "B", "C"]

[policy]
window = 16

[[clients]]

[[clients]]
workload = { rate = 20, read_percent = 0, files = 3 }

[[files]]
name = "notes.txt"
text = "Hello."
`;

/** The submission of a student who killed S1 in time, from an earlier engine. */
export const SUBMISSION = `submission = 1
exercise = "lose-an-ok"
revision = 1
engine = "0.1.0"
seed = 7
name = "Ann Lee"

[[at]]
time = "300 ms"
write = { file = "notes.txt", text = "This follows in time." }

[[at]]
time = "305 ms"
write = { file = "notes.txt", text = "Only S1 had this." }

[[at]]
time = "338 ms"
kill = "S1"
`;

/** A scenario with a server in each of these zones, and with these files. */
export function scenarioWith(zones, files) {
  const head = `version = 1\ntitle = "${zones.length} servers"\nteaches = "Names."\nstory = "Names."\ninvitation = "Look."\nseed = 7\n`;
  return `${head}[cluster]\nzones = ${JSON.stringify(zones)}\n${files.map((name) => `[[files]]\nname = "${name}"\ntext = "x"\n`).join("")}`;
}
