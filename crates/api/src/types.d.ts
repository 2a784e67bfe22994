// The engine's input types.

/** A server, as in `S1`, or by the name that the scenario gives it. */
export type ServerName = `S${number}` | (string & {});

/** A node of the coordinator. */
export type CoordinatorName = "coordinator" | `coordinator ${number}`;

/** A server, a node of the coordinator or a client. */
export type NodeName = ServerName | CoordinatorName | `client ${number}`;

/** A number of bytes, or a string with a unit, such as `64 KiB`. */
export type Bytes = number | string;

/** How many copies a new file has: one on every server (the default), one on one server, or a number of them on the ring. */
export type Copies = "every server" | `one server ${ServerName}` | number;

/** How many replicas a write waits for. */
export type WriteAcks = "none" | "all" | number;

/** What a replica's ack means. */
export type WriteAckWhen = "received" | "in memory" | "on disk" | "applied";

/** How many servers an operation waits for where there is no leader. */
export type QuorumSize = "majority" | "all" | number;

/** Which instances of a service serve: only the primary, or all. */
export type ServiceMode = "active-standby" | "active-active";

/** Each command by its name, as in the entries of `[[at]]` of a scenario. */
export interface Commands {
    /** Adds a server; by default in the first zone with the fewest servers. */
    add_server: string | { zone?: string; tier?: string };
    /** Removes a server cleanly, as soon as nothing depends on it. */
    remove_server: ServerName | ServerName[];
    /** A client writes a file: the given text, or generated text of the given size. */
    write: { file: string; copies?: Copies; adjustable?: boolean; client?: NodeName; via?: ServerName; acks?: WriteAcks; ack_when?: WriteAckWhen; write_quorum?: QuorumSize } & ({ text: string } | { size: Bytes });
    /** Sets how many copies an adjustable file should have. `server` names the one that gains or loses a copy. */
    set_copies: { file: string; copies: number | "every server"; server?: ServerName };
    /** A client reads a file. */
    read: string | { file: string; from?: "primary" | "nearest" | "any" | ServerName; client?: NodeName; via?: ServerName; read_quorum?: QuorumSize };
    /** A client deletes the file with this name. */
    delete: string | { file: string; client?: NodeName; via?: ServerName; acks?: WriteAcks; ack_when?: WriteAckWhen; write_quorum?: QuorumSize };
    /** A client changes a counter, a set or a text. Give exactly one of `increment`, `add`, `remove`, `insert` and `erase`. */
    edit: { file: string; increment?: number; add?: string; remove?: string; insert?: string; erase?: number; at?: number; client?: NodeName; via?: ServerName };
    /** A client writes the union of the lines that it last read or wrote, siblings included, and of `add`. */
    merge: string | { file: string; add?: string; client?: NodeName; via?: ServerName; acks?: WriteAcks; ack_when?: WriteAckWhen; write_quorum?: QuorumSize };
    /** A client calls the service with this name. */
    call: string | { service: string; client?: NodeName };
    /** Adds a service. The cluster places its instances. */
    add_service: { service: string; instances?: number; servers?: ServerName[]; mode?: ServiceMode; reads?: string; read_from?: "primary" | "nearest" | "any"; capacity?: number | "unlimited"; queue?: number; tier?: string; balancer?: ServerName[]; balancer_time_out?: string };
    /** Removes the service with this name. */
    remove_service: string;
    /** Sets how many instances a service has. `server` names the one that gains or loses an instance. */
    set_instances: { service: string; instances: number; server?: ServerName };
    /** Changes options of a service. */
    set_service: { service: string; mode?: ServiceMode; reads?: string; read_from?: "primary" | "nearest" | "any"; capacity?: number | "unlimited"; queue?: number; tier?: string; balancer?: ServerName[]; balancer_time_out?: string };
    /** Starts, changes or stops a steady stream of calls per second. */
    traffic: { service: string; rate: number };
    /** This server stops at once; its disk is kept. */
    crash: ServerName | CoordinatorName | (ServerName | CoordinatorName)[];
    /** This server's process stops at once; its disk and its page cache are kept. */
    crash_process: ServerName | ServerName[];
    /** This server stops at once and its disk is lost. */
    kill: ServerName | ServerName[];
    /** Starts a crashed server from its disk, or a killed one with an empty disk. */
    restart: ServerName | CoordinatorName | (ServerName | CoordinatorName)[];
    /** This server does nothing until it is resumed. */
    pause: ServerName | ServerName[];
    /** This paused server resumes. */
    resume: ServerName | ServerName[];
    /** The disk of this server is wiped. */
    wipe: ServerName | ServerName[];
    /** One bit of one copy on a disk flips silently. */
    rot: { server: ServerName; file: string; bit?: number };
    /** A disk becomes slow, or full, or normal again. */
    disk: { server: ServerName; full?: boolean; slow_factor?: number; stalled?: boolean };
    /** A server's clock gets an offset, such as `-20 ms`, and drifts from now on. */
    clock: { server: ServerName; offset?: string; drift_ppm?: number };
    /** The link between these two nodes is cut, both ways. */
    cut: [NodeName, NodeName];
    /** One direction of a link is cut. */
    cut_one_way: [NodeName, NodeName] | { from: NodeName; to: NodeName };
    /** The link between these two nodes is healed, both ways. */
    heal: [NodeName, NodeName];
    /** Every cut and every bad link is healed. */
    heal_all: true;
    /** A set of nodes is cut off from all others: in both directions, or only for incoming or outgoing messages. */
    partition: NodeName | (NodeName | NodeName[])[] | { side: NodeName[]; direction?: "both" | "into" | "out of" };
    /** A link loses, duplicates, reorders or delays messages from now on; a field that you leave out becomes normal. */
    link: {
        from: NodeName;
        to: NodeName;
        both_ways?: boolean;
        loss_percent?: number;
        duplicate_percent?: number;
        reorder_percent?: number;
        slow_factor?: number;
    };
    /** This zone, as in `A` or by its name, loses power: all its servers crash. */
    zone_outage: string;
    /** Power returns to this zone, and its crashed servers restart. */
    zone_return: string;
    /** This node of the coordinator stops; its disk is kept. */
    crash_coordinator: CoordinatorName;
    /** This node of the coordinator starts again. */
    restart_coordinator: CoordinatorName;
    place_coordinator: ServerName[];
    /** An operator promotes this server, even if it is missing updates. */
    promote: ServerName;
    /** The election timer of this server expires now, in a protocol that elects its own leader. */
    force_timeout: ServerName | ServerName[];
    /** An operator makes this server the only voter of a new cluster. The writes that it lacks are lost. */
    force_configuration: ServerName;
    /** An operator makes this server the leader of one file or service. The writes that it lacks are lost. */
    take_over: { file: string; server: ServerName };
    /** An operator returns one file or all to its state in a backup, no later than a time such as `2 s`. */
    restore: string | { file?: string; backup?: string; to?: string };
    /** The backup with this name takes a snapshot now. */
    snapshot: string;
    /** The jobs of this backup fail silently from now on. */
    break_backup: string;
    /** The jobs of this backup work again. */
    repair_backup: string;
    /** Everything in this backup is lost. */
    destroy_backup: string;
    /** One message is lost: the one with this id, or else the next one on the link. */
    drop_message: [NodeName, NodeName] | { from: NodeName; to: NodeName; id?: number };
    /** An operator changes these rules of the protocol and the policy, as in `{ acks: 1 }`. */
    policy: Record<string, string | number | boolean | object>;
    /** The background workload of a client gets another rate or share of reads. */
    workload: { client: `client ${number}`; rate?: number; read_percent?: number };
}

/** One command, as in `{ kill: "S1" }`: an object with exactly one of the fields of `Commands`. */
export type Command = {
    [Name in keyof Commands]: { [Only in Name]: Commands[Name] } & { [Other in Exclude<keyof Commands, Name>]?: never };
}[keyof Commands];

/**
 * Settings that override a scenario's own, as in `{ "protocol.acks": "none" }`; `{ variation: 1 }` selects the scenario's
 * first variation, with all its settings.
 */
export type Settings = Record<string, string | number | boolean>;

/** Options for details that a history file doesn't record. */
export interface CheckOptions {
    /** The value that every key starts with: a number, or a string that spells it as the file does. */
    initial?: string | number;
    /** What a Jepsen `:cas` with `:fail` and no error means. The default is "no-effect". */
    failedCas?: "no-effect" | "mismatch";
}

/** The options of an audit. */
export interface AuditOptions {
    /** Whether to try pairs of faults after the single ones. The default is false. */
    pairs?: boolean;
}

/** A failure to search for. */
export type SearchGoal = "lost-write" | "invariant" | "outage" | "divergence" | "linearizability" | "overload";

/** A kind of fault that a search may inject. */
export type SearchFault = "disk-loss" | "crash" | "power-cut" | "pause" | "partition" | "delay" | "timeout" | "membership" | "clock" | "rot" | "stall";

/** The options of a search. */
export interface SearchOptions {
    /** The failures to look for. The default is all. */
    goals?: SearchGoal[];
    /** The kinds of fault. The default is all that suit the protocol, except "clock" and "rot". */
    kinds?: SearchFault[];
    /** The most faults in one schedule, up to 30. The default is 10. */
    faults?: number;
    /** How many of those faults may destroy a disk or corrupt a copy. The default is 1. */
    lostDisks?: number;
    /** How many schedules to try. The default is 5000. */
    schedules?: number;
    /** The seed of the random schedules. The default is 1. */
    seed?: number;
    /** The file or service that the clients use. The default is one of each group, up to three. */
    file?: string;
    /** Whether to search from the start of the scenario, without its planned commands. The default is false. */
    fromStart?: boolean;
    /** Whether to search for a remedy after a find. The default is true. */
    remedy?: boolean;
}

/** The options of a comparison. */
export interface CompareOptions {
    /** The duration of both runs, in milliseconds after the initial files were written. Defaults to that of the longer run. */
    untilMs?: number;
}

/** The search calls this with its progress after each step. If it returns `false`, the search ends early. */
export type OnProgress = (progress: ProgressReport) => boolean | void;

/** What `database` examines. It needs `system` or `files`. */
export interface DatabaseOptions {
  system?: "postgresql" | "patroni" | "kafka" | "redis" | "etcd" | "cassandra" | "mysql" | "mariadb" | "mongodb";
  /** The output of a report's `command`, or the system's own configuration files. */
  files?: { name: string; text: string }[];
  /** Settings by the system's own names. They override the files. */
  settings?: Record<string, string | number | boolean>;
  /** Whether to search for remedies. True by default. */
  remedy?: boolean;
}
