//! How the editor presents the settings of multi-primary replication.

use crate::replication::offered::{About, Choice, Offered, TIMES, Values};

const RESOLUTIONS: Values = &[
    ("\"siblings\"", "keep siblings"),
    ("\"last writer wins\"", "last writer wins"),
    ("\"home site\"", "one home site for each file"),
    ("\"counter\"", "CRDT: counter"),
    ("\"set\"", "CRDT: set"),
    ("\"text\"", "CRDT: text"),
];
const TOPOLOGIES: Values = &[("\"all-to-all\"", "all-to-all"), ("\"star\"", "star"), ("\"ring\"", "ring")];

pub(super) const OFFERED: &[Offered] = &[
    Offered::new(
        "resolution",
        About::Acknowledging,
        "Conflict resolution",
        Choice::Listed(RESOLUTIONS),
        "Siblings need a client to merge them, and last writer wins drops writes. A home site must be reachable. A CRDT \
         merges by itself, but only one type of data.",
    ),
    Offered::new(
        "topology",
        About::Copies,
        "Topology",
        Choice::Few(TOPOLOGIES),
        "A star or a ring needs fewer links, but one failed site can stop the updates of the others.",
    )
    .with_brief("topology "),
    Offered::new(
        "causal_delivery",
        About::Copies,
        "Causal delivery",
        Choice::Switch,
        "A site holds an update back until it has the earlier ones. Otherwise an edit can arrive before what it edits.",
    )
    .with_brief("causal delivery "),
    Offered::new(
        "duplicate_detection",
        About::Copies,
        "Duplicate detection",
        Choice::Switch,
        "A site ignores an update that it already has. Otherwise an increment can count twice.",
    )
    .with_brief("duplicate detection "),
    Offered::new(
        "catch_up_every",
        About::Copies,
        "Catch up every",
        Choice::Ordered(TIMES),
        "How often a site asks another one for missing updates. Asking more often ends a difference sooner, and costs \
         more messages.",
    )
    .with_brief("catch up every "),
];
