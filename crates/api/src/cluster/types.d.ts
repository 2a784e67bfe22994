/** The design of a new cluster. */
export interface ClusterOptions {
    /** The number of servers. The default is one for each entry of `zones`, or else three or the preset's. */
    servers?: number;
    /** The default is "primary-replica". */
    protocol?: "primary-replica" | "chain" | "raft" | "quorum" | "erasure" | "multi-primary" | (string & {});
    /** The zone of each server, as a letter or a name. Further servers are assigned round-robin. */
    zones?: readonly string[];
    /** The servers of each tier, as in `{ db: ["S1", "S2"], app: ["S3", "S4"] }`. A server is in at most one. */
    tiers?: Record<string, readonly ServerName[]>;
    /** The tier to which the files are kept. By default they may use any server. */
    fileTier?: string;
    /** Runs a node of the coordinator on each of these servers. By default it is outside all zones. */
    coordinatorServers?: readonly ServerName[];
    /** A real database, which decides the protocol and the client. Its settings start with `system.`. */
    preset?: DatabaseOptions["system"];
    /** Any settings of a scenario, as in `{ "protocol.acks": 1 }`. */
    settings?: Record<string, string | number | boolean | object>;
    /** The seed of all latencies and timers. The default is fixed, so a test always runs the same way. */
    seed?: number;
    /** Whether each file has its own replica group, which `setCopies` needs. The default is true, except with a preset. */
    adjustable?: boolean;
    /** How much virtual time a call other than a request may wait. The default is a minute. */
    timeLimitMs?: number;
    /** The address of the playground that opens the links. The default is that of `replicarium serve`. */
    site?: string;
}

/** The options of a service that can change later. */
export interface ServiceOptions {
    /** Which instances serve. The default is "active-standby". */
    mode?: ServiceMode;
    /** The file that each call reads and returns, or "" for none. */
    reads?: string;
    /** Which copy it reads. The default is "primary", and the others may be stale. */
    readFrom?: "primary" | "nearest" | "any";
    /** The calls per second that one instance can serve. The default is "unlimited". */
    capacity?: number | "unlimited";
    /** How many calls can wait at an instance. The default is 20. */
    queue?: number;
    /** The tier to which its instances are kept, or "" for any server. */
    tier?: string;
    /** The servers of its load balancer. The first holds the address, and the others stand by. By default there are none. */
    balancer?: readonly ServerName[];
    /** How long the load balancer waits for a silent holder of the address, or a silent instance. */
    balancerTimeoutMs?: number;
}

/** The options of a new service. */
export interface NewServiceOptions extends ServiceOptions {
    /** How many instances it has. The default is one, or one for each entry of `servers`. */
    instances?: number;
    /** The servers of its first instances. The cluster chooses the others. */
    servers?: readonly ServerName[];
}

/** A service's answer to a call. */
export interface ServiceResponse {
    /** The server whose instance answered. */
    server: ServerName;
    /** The text of the file that it read. It is empty if the service reads none, and has U+FFFD in place of any bytes that are not UTF-8. */
    text: string;
    /** Whether that text lacks a write that was acknowledged before the read. */
    isStale: boolean;
    /** The exact contents of that file. This property is not enumerable. */
    readonly bytes: Uint8Array;
    /** The file's concurrent values, oldest first, if it has several. The service has returned the newest. This property is not enumerable. */
    readonly siblings: Uint8Array[];
}

/** Why a call of a cluster failed. */
export type ClusterErrorKind = "lost" | "unavailable" | "outcome unknown" | "not found" | "stale" | "corrupt" | "conflict" | "timed out" | "expectation" | "invalid" | "limit";

/** What a cluster throws. Its message has the reason and the link. */
export interface ClusterError extends Error {
    name: "ClusterError";
    kind: ClusterErrorKind;
    /** What went wrong and why, without the link. */
    reason: string;
    /** The address that replays the run up to this error. */
    link: string | undefined;
    /** What a failed read returned: an old or corrupt value, or the concurrent ones, oldest first. */
    values: Uint8Array[];
}

/** A request that was started. `cluster.wait(request)` returns its answer. */
export interface ClusterRequest<Answer> {
    /** Whether it has succeeded or failed already. */
    readonly isDone: boolean;
    /** Never set. It only carries the type of the answer. */
    readonly __answer?: Answer;
}

/**
 * A simulated cluster whose calls run virtual time until they have their answer. They are synchronous, and throw a
 * `ClusterError`. A request waits for its client's timeout, which is 5 s by default. A fault takes no time.
 */
export class Cluster {
    /** Starts a cluster with so many servers, or of this design. */
    constructor(design?: number | ClusterOptions);

    /** Writes text or bytes, and waits for the acknowledgement. */
    write(file: string, contents: string | Uint8Array): void;
    /** Reads a file as text. It throws if the client gets no value, or a wrong one. */
    read(file: string): string;
    /** Like `read`, for any bytes. */
    readBytes(file: string): Uint8Array;
    /** Reads text from one server. Unlike `read`, it accepts a stale value. */
    readFrom(server: ServerName, file: string): string;
    /** Deletes a file, and waits for the acknowledgement. */
    delete(file: string): void;
    /** Starts a write. No time passes. */
    startWrite(file: string, contents: string | Uint8Array): ClusterRequest<void>;
    /** Starts a read of text. */
    startRead(file: string): ClusterRequest<string>;
    /** Starts a read of text from one server. */
    startReadFrom(server: ServerName, file: string): ClusterRequest<string>;
    /** Starts a read of bytes. */
    startReadBytes(file: string): ClusterRequest<Uint8Array>;
    /** Starts a deletion. */
    startDelete(file: string): ClusterRequest<void>;
    /** Starts any request that `apply` takes. Its answer is the text that it read, which is empty for a write. */
    start(command: Command | string): ClusterRequest<string>;
    /** Runs until a started request has its answer, and returns that. */
    wait<Answer>(request: ClusterRequest<Answer>): Answer;

    /** Adds a service, and waits until it takes calls. */
    addService(service: string, options?: NewServiceOptions): void;
    /** Changes options of a service. The others stay as they are. */
    changeService(service: string, options: ServiceOptions): void;
    /** Removes a service, and stops its traffic. */
    removeService(service: string): void;
    /** Sets the number of instances, and waits until the new ones run. `server` gains one, or loses the one it has. If too few servers are running, the others start once there are enough. */
    setInstances(service: string, instances: number, server?: ServerName): void;
    /** Starts or changes a steady stream of calls, or stops it with 0. No time passes. */
    setTraffic(service: string, callsPerSecond: number): void;
    /** Calls a service, and waits for its answer. */
    call(service: string): ServiceResponse;
    /** Starts a call. No time passes. */
    startCall(service: string): ClusterRequest<ServiceResponse>;
    /** Like `call`, from a client such as "client 2". The setting `clients` declares them. */
    callAs(client: NodeName, service: string): ServiceResponse;
    /** Like `startCall`, from a client such as "client 2". */
    startCallAs(client: NodeName, service: string): ClusterRequest<ServiceResponse>;
    /** The metrics of a service's calls so far, including those of its traffic. */
    serviceMetrics(service: string): ServiceMetricsReport;
    /** The running servers that have an instance of a service. */
    instances(service: string): ServerName[];
    /** The running servers whose load balancer holds a service's address. There are two while their heartbeats are cut. */
    activeBalancers(service: string): ServerName[];
    /** The ledger's verdict on a service now. `session().services()` has its reason. */
    serviceVerdict(service: string): ServiceVerdictLabel;
    /** The zones whose loss would stop or overload a service, by name or letter. It throws if the service is down or overloaded already. */
    criticalZones(service: string): string[];

    /** Adds a server, and returns its name once it has every copy that belongs on it. */
    addServer(zone?: string): ServerName;
    /** Like `addServer`, for a server that joins a tier. By default it goes to the tier's zone with the fewest of its servers. */
    addServerToTier(tier: string, zone?: string): ServerName;
    /** Moves the coordinator's first nodes to these servers, and any others outside all zones. */
    placeCoordinator(servers: readonly ServerName[]): void;
    /** Removes a server cleanly, and waits until it has left. */
    removeServer(server: ServerName): void;
    /** Makes a server the primary, as an operator would, and waits until it is. Writes that it lacks can be lost. It also takes over each service of which it is a standby. */
    promote(server: ServerName): void;
    /** Sets a file's number of copies, and waits until the running servers have made or dropped theirs. */
    setCopies(file: string, copies: number): void;
    /** Takes a snapshot in each backup. The setting `backups` declares them, as in `[{ name: "vault" }]`. */
    backUp(): void;
    /** Brings back the newest version of a file that a backup has. The other files stay as they are. */
    restore(file: string): void;
    /** Like `backUp`, in one backup. */
    backUpTo(backup: string): void;
    /** Like `restore`, from one backup. */
    restoreFrom(backup: string, file: string): void;
    /** Waits until clients can read every file that is not lost, and every running server has its copies. */
    settle(): void;
    /** Lets up to an hour of virtual time pass. */
    advance(milliseconds: number): void;
    /** Applies any command, also as you would type it in the lab. If it is a request, this waits for the answer. */
    apply(command: Command | string): void;

    /** Stops a server and destroys its disk. */
    kill(server: ServerName): void;
    /** Cuts the power of a server or of the `coordinator`. Its disk keeps what was synced. */
    crash(node: ServerName | CoordinatorName): void;
    /** Stops only a server's process, so its page cache survives. */
    crashProcess(server: ServerName): void;
    /** Starts a crashed server or `coordinator` from its disk, or a killed server with an empty one. */
    restart(node: ServerName | CoordinatorName): void;
    /** Freezes a server, as a long garbage collection does. */
    pause(server: ServerName): void;
    /** Lets a paused server continue. */
    resume(server: ServerName): void;
    /** Erases a server's disk. A running server restarts at once. */
    wipe(server: ServerName): void;
    /** Makes a server's election timer expire now. */
    forceTimeout(server: ServerName): void;
    /** Cuts the power of every server in a zone. */
    zoneOutage(zone: string): void;
    /** Restores a zone's power, and restarts its crashed servers. */
    zoneReturn(zone: string): void;
    /** Cuts the link between two nodes, such as `S1`, `coordinator` or `client 1`. */
    cut(first: NodeName, second: NodeName): void;
    /** Cuts one direction of a link. */
    cutOneWay(from: NodeName, to: NodeName): void;
    /** Restores a link that was cut. */
    heal(first: NodeName, second: NodeName): void;
    /** Loses the oldest message in flight on a link, or else the next one. */
    dropMessage(from: NodeName, to: NodeName): void;
    /** Cuts these nodes off from all others, including the coordinator and the clients. */
    partition(side: readonly NodeName[]): void;
    /** Multiplies a link's latency. This replaces an earlier loss of messages. */
    slowLink(first: NodeName, second: NodeName, factor: number): void;
    /** Makes a link lose a share of its messages. This replaces an earlier slowdown. */
    loseMessages(first: NodeName, second: NodeName, percent: number): void;
    /** Restores every cut, slow or lossy link. */
    healAll(): void;
    /** Silently flips a bit in a server's copy of a file. */
    rot(server: ServerName, file: string): void;
    /** Multiplies the time that a server's syncs take. */
    slowDisk(server: ServerName, factor: number): void;
    /** Makes a server's disk refuse writes. */
    fillDisk(server: ServerName): void;
    /** Keeps a server's disk from syncing. */
    stallDisk(server: ServerName): void;
    /** Returns a full, slow or stalled disk to normal. */
    repairDisk(server: ServerName): void;
    /** Sets a server's clock ahead by so many milliseconds, or behind if they are negative. */
    skewClock(server: ServerName, offsetMs: number): void;

    /** The names of all servers, running or not. */
    servers(): ServerName[];
    /** The servers, running or not, whose disks have the last acknowledged version of a file, or a shard of it. */
    copies(file: string): ServerName[];
    /** The server that takes a file's writes now, or a service's active instance. There is none during a failover, or where no server leads. */
    primary(file: string): ServerName | undefined;
    /** The survival ledger's verdict on a file now. Call `settle` first to see it after a failover. */
    verdict(file: string): VerdictLabel;
    /** Throws the ledger's reason unless a file has this verdict. */
    expectVerdict(file: string, verdict: VerdictLabel | "lost"): void;
    /** Throws the ledger's reason unless a service has this verdict. */
    expectVerdict(service: string, verdict: ServiceVerdictLabel): void;
    /** Reads a file, and throws unless it has this text or these bytes. */
    expectRead(file: string, contents: string | Uint8Array): void;
    /** Like `assert`, but its error has the link to the run. */
    ensure(condition: boolean, message: string): void;
    /** The milliseconds of virtual time since the cluster was built. */
    elapsed(): number;
    /** The address that replays the run so far in the playground. */
    link(): string;
    /** The same run as a session, with its events, metrics and analyses. */
    session(): Session;
    /** Frees the run's memory, once the results of `session()` are freed too. */
    free(): void;
    [Symbol.dispose](): void;
}
