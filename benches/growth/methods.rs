//! Every method of `Cluster`, in a loop. A job's size is its number of rounds, and also of files if it works on files.

use std::hint::black_box;
use std::time::Duration;

use replicarium::cluster::Builder;
use replicarium::{Cluster, Error, ErrorKind, ServiceOptions, ServiceVerdict, Verdict};

use crate::job::{Cost, Job};

/// Builds the cluster for a job of some size. That is not timed.
type Setup = fn(usize) -> Result<Cluster, Error>;

pub fn jobs() -> Vec<Job> {
    [requests(), checks(), backups(), membership(), server_faults(), link_faults(), services(), typed_commands()]
        .into_iter()
        .flatten()
        .collect()
}

fn in_a_loop<T: 'static>(
    name: &'static str,
    usual_size: usize,
    setup: Setup,
    round: fn(&mut Cluster, usize) -> Result<T, Error>,
) -> Job {
    Job::new(name, usual_size, move |size| {
        let mut cluster = setup(size).expect(name);
        let earlier_events = cluster.session().events().len();
        Cost::measure(|| {
            for index in 0..size {
                black_box(round(&mut cluster, index).expect(name));
            }
            cluster.session().events().len() - earlier_events
        })
    })
}

fn file(index: usize) -> String {
    format!("f{index}")
}

/// A name for the zones and a client makes every call resolve and apply names.
fn design() -> Builder {
    let design = Cluster::builder().zones(["East", "West", "North", "East"]);
    design.set("clients", "[{}, { name = 'Bob' }]").set("backups", "[{ name = 'vault' }]")
}

fn with_files(design: &Builder, count: usize) -> Result<Cluster, Error> {
    let mut cluster = design.build()?;
    (0..count).try_for_each(|index| cluster.write(&file(index), "x"))?;
    cluster.settle()?;
    cluster.back_up()?;
    Ok(cluster)
}

fn one_file(_: usize) -> Result<Cluster, Error> {
    with_files(&design(), 1)
}

/// Each file has a group of its own, as by default.
fn many_files(count: usize) -> Result<Cluster, Error> {
    with_files(&design(), count)
}

fn many_files_in_one_log(count: usize) -> Result<Cluster, Error> {
    with_files(&design().adjustable(false), count)
}

fn raft(_: usize) -> Result<Cluster, Error> {
    with_files(&design().protocol("raft"), 1)
}

fn tiers(_: usize) -> Result<Cluster, Error> {
    with_files(&design().tier("db", ["S1", "S2", "S3"]).file_tier("db"), 1)
}

fn web() -> ServiceOptions {
    ServiceOptions::new().instances(2).reads("f0")
}

fn service(size: usize) -> Result<Cluster, Error> {
    let mut cluster = one_file(size)?;
    cluster.add_service("web", &web().balancer(["S3", "S4"]))?;
    cluster.settle()?;
    Ok(cluster)
}

/// Lets the cluster react, so that the next fault does not meet the effects of the last one.
fn wait_briefly(cluster: &mut Cluster) -> Result<(), Error> {
    cluster.advance(Duration::from_millis(100))
}

fn requests() -> Vec<Job> {
    vec![
        in_a_loop("new", 30, one_file, |_, _| Cluster::new(3)),
        in_a_loop("builder", 30, one_file, |_, _| design().build()),
        in_a_loop("write, new files", 90, one_file, |cluster, index| cluster.write(&file(index), "y")),
        in_a_loop("write, one file", 100, one_file, |cluster, _| cluster.write("f0", "y")),
        in_a_loop("write, and an expected error", 100, one_file, |cluster, index| {
            assert_eq!(cluster.read("none").map_err(|error| error.kind()), Err(ErrorKind::NotFound));
            cluster.write("f0", index.to_string())
        }),
        in_a_loop("write, and link", 100, one_file, |cluster, index| {
            cluster.write("f0", index.to_string())?;
            cluster.link()
        }),
        in_a_loop("read", 50, many_files, |cluster, index| cluster.read(&file(index))),
        in_a_loop("read_bytes", 50, many_files, |cluster, index| cluster.read_bytes(&file(index))),
        in_a_loop("read_from", 50, many_files, |cluster, index| cluster.read_from("S2", &file(index))),
        in_a_loop("delete", 50, many_files, |cluster, index| cluster.delete(&file(index))),
        in_a_loop("start_write, start_delete, wait", 50, many_files, |cluster, index| {
            let write = cluster.start_write("f0", "y")?;
            let deletion = cluster.start_delete(&file(index))?;
            cluster.wait(&write)?;
            cluster.wait(&deletion)
        }),
        in_a_loop("start, start_read, start_read_from, start_read_bytes", 50, many_files, |cluster, index| {
            let name = file(index);
            let typed = cluster.start(&format!("read {name}"))?;
            let text = cluster.start_read(&name)?;
            let from_replica = cluster.start_read_from("S2", &name)?;
            let bytes = cluster.start_read_bytes(&name)?;
            [typed, text, from_replica].iter().try_for_each(|request| cluster.wait(request).map(drop))?;
            cluster.wait(&bytes)
        }),
        in_a_loop("advance", 50, many_files, |cluster, _| wait_briefly(cluster)),
    ]
}

fn checks() -> Vec<Job> {
    vec![
        in_a_loop("servers, elapsed, session, session_mut, ensure", 50, many_files, |cluster, _| {
            let now = cluster.session_mut().now();
            cluster.ensure(now == cluster.session().now(), "no time has passed")?;
            Ok((cluster.servers(), cluster.elapsed()))
        }),
        in_a_loop("copies", 50, many_files, |cluster, index| cluster.copies(&file(index))),
        in_a_loop("primary", 50, many_files, |cluster, index| cluster.primary(&file(index))),
        in_a_loop("verdict", 50, many_files, |cluster, index| cluster.verdict(&file(index))),
        in_a_loop("expect_verdict", 50, many_files, |cluster, index| {
            cluster.expect_verdict(&file(index), Verdict::Safe)
        }),
        in_a_loop("expect_read", 50, many_files, |cluster, index| cluster.expect_read(&file(index), "x")),
    ]
}

fn backups() -> Vec<Job> {
    vec![
        in_a_loop("back_up", 30, one_file, |cluster, _| {
            cluster.write("f0", "y")?;
            cluster.back_up()
        }),
        in_a_loop("back_up_to", 30, one_file, |cluster, _| {
            cluster.write("f0", "y")?;
            cluster.back_up_to("vault")
        }),
        in_a_loop("restore", 30, many_files, |cluster, index| cluster.restore(&file(index))),
        in_a_loop("restore_from, one log", 100, many_files_in_one_log, |cluster, index| {
            cluster.restore_from("vault", &file(index))
        }),
    ]
}

fn membership() -> Vec<Job> {
    vec![
        in_a_loop("set_copies", 20, many_files, |cluster, index| cluster.set_copies(&file(index), 2)),
        in_a_loop("add_server", 8, one_file, |cluster, _| cluster.add_server()),
        in_a_loop("add_server_in, remove_server", 10, one_file, |cluster, _| {
            let server = cluster.add_server_in("West")?;
            cluster.remove_server(&server)
        }),
        in_a_loop("add_server_to_tier, remove_server", 10, tiers, |cluster, _| {
            let server = cluster.add_server_to_tier("db", None)?;
            cluster.remove_server(&server)
        }),
        in_a_loop("kill, add_server, settle", 10, one_file, |cluster, index| {
            cluster.kill(&format!("S{}", index + 1))?;
            cluster.add_server()?;
            cluster.settle()
        }),
        in_a_loop("promote", 10, one_file, |cluster, index| {
            cluster.promote(["S2", "S1"][index % 2])?;
            cluster.settle()
        }),
        in_a_loop("place_coordinator", 20, one_file, |cluster, index| {
            cluster.place_coordinator([["S2", "S3"][index % 2]])?;
            wait_briefly(cluster)
        }),
        in_a_loop("write, settle", 50, one_file, |cluster, _| {
            cluster.write("f0", "y")?;
            cluster.settle()
        }),
    ]
}

type Action = fn(&mut Cluster) -> Result<(), Error>;

/// A fault, a short wait, its repair, and the wait for replication.
fn with_repair(cluster: &mut Cluster, fault: Action, repair: Action) -> Result<(), Error> {
    fault(cluster)?;
    wait_briefly(cluster)?;
    repair(cluster)?;
    cluster.settle()
}

fn server_faults() -> Vec<Job> {
    const RESTART: Action = |cluster| cluster.restart("S2");
    vec![
        in_a_loop("kill, restart", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.kill("S2"), RESTART)
        }),
        in_a_loop("crash", 20, one_file, |cluster, _| with_repair(cluster, |cluster| cluster.crash("S2"), RESTART)),
        in_a_loop("crash_process", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.crash_process("S2"), RESTART)
        }),
        in_a_loop("pause, resume", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.pause("S2"), |cluster| cluster.resume("S2"))
        }),
        in_a_loop("zone_outage, zone_return", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.zone_outage("West"), |cluster| cluster.zone_return("West"))
        }),
        in_a_loop("wipe", 20, one_file, |cluster, _| {
            cluster.wipe("S2")?;
            cluster.settle()
        }),
        in_a_loop("force_timeout", 20, raft, |cluster, _| {
            let primary = cluster.primary("f0")?;
            cluster.force_timeout(if primary.as_deref() == Some("S2") { "S1" } else { "S2" })?;
            wait_briefly(cluster)?;
            cluster.settle()
        }),
        in_a_loop("rot", 50, many_files_in_one_log, |cluster, index| cluster.rot("S2", &file(index))),
        in_a_loop("slow_disk, fill_disk, stall_disk, repair_disk", 50, many_files_in_one_log, |cluster, _| {
            cluster.slow_disk("S2", 5)?;
            cluster.fill_disk("S2")?;
            cluster.stall_disk("S2")?;
            cluster.repair_disk("S2")
        }),
        in_a_loop("skew_clock", 50, many_files_in_one_log, |cluster, index| {
            cluster.skew_clock("S2", [5, -5][index % 2])
        }),
    ]
}

fn link_faults() -> Vec<Job> {
    const HEAL: Action = |cluster| cluster.heal("S1", "S2");
    vec![
        in_a_loop("cut, heal", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.cut("S1", "S2"), HEAL)
        }),
        in_a_loop("cut_one_way", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.cut_one_way("S1", "S2"), HEAL)
        }),
        in_a_loop("partition, heal_all", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.partition(["S2"]), Cluster::heal_all)
        }),
        in_a_loop("slow_link", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.slow_link("S1", "S2", 5), Cluster::heal_all)
        }),
        in_a_loop("lose_messages", 20, one_file, |cluster, _| {
            with_repair(cluster, |cluster| cluster.lose_messages("S1", "S2", 20), Cluster::heal_all)
        }),
        in_a_loop("drop_message", 20, one_file, |cluster, _| {
            cluster.drop_message("S1", "S2")?;
            wait_briefly(cluster)
        }),
    ]
}

fn services() -> Vec<Job> {
    vec![
        in_a_loop("add_service, remove_service", 10, one_file, |cluster, _| {
            cluster.add_service("web", &web())?;
            cluster.remove_service("web")
        }),
        in_a_loop("change_service", 50, service, |cluster, index| {
            cluster.change_service("web", &ServiceOptions::new().capacity([50, 60][index % 2]))
        }),
        in_a_loop("set_instances", 20, service, |cluster, index| cluster.set_instances("web", [3, 2][index % 2])),
        in_a_loop("set_instances_on", 10, service, |cluster, _| {
            let instances = cluster.instances("web")?;
            let free = cluster.servers().into_iter().find(|server| !instances.contains(server));
            let free = free.expect("two of four servers have no instance");
            cluster.set_instances_on("web", 3, &free)?;
            cluster.set_instances_on("web", 2, &free)
        }),
        in_a_loop("set_traffic, service_metrics", 20, service, |cluster, index| {
            cluster.set_traffic("web", [100, 200][index % 2])?;
            wait_briefly(cluster)?;
            cluster.service_metrics("web")
        }),
        in_a_loop("call, call_as", 50, service, |cluster, _| {
            cluster.call("web")?;
            cluster.call_as("Bob", "web")
        }),
        in_a_loop("start_call, start_call_as", 50, service, |cluster, _| {
            let first = cluster.start_call("web")?;
            let second = cluster.start_call_as("Bob", "web")?;
            cluster.wait(&first)?;
            cluster.wait(&second)
        }),
        in_a_loop("call, instances, active_balancers", 50, service, |cluster, _| {
            cluster.call("web")?;
            Ok((cluster.instances("web")?, cluster.active_balancers("web")?))
        }),
        in_a_loop("call, service_verdict, expect_service_verdict, critical_zones", 3, service, |cluster, _| {
            cluster.call("web")?;
            cluster.expect_service_verdict("web", ServiceVerdict::Up)?;
            Ok((cluster.service_verdict("web")?, cluster.critical_zones("web")?))
        }),
    ]
}

/// The commands that have no method of their own.
fn typed_commands() -> Vec<Job> {
    vec![
        in_a_loop("apply: edit", 50, one_file, |cluster, _| cluster.apply("edit = { file = 'f0', insert = 'y' }")),
        in_a_loop("apply: merge", 50, one_file, |cluster, _| cluster.apply("merge = { file = 'f0', add = 'y' }")),
        in_a_loop("apply: policy", 20, one_file, |cluster, index| {
            cluster.apply(["acks = 1", "acks = 2"][index % 2])?;
            cluster.write("f0", "y")
        }),
        in_a_loop("apply: workload", 20, one_file, |cluster, index| {
            cluster.apply(&format!("workload = {{ client = 'Bob', rate = {} }}", [20, 30][index % 2]))?;
            wait_briefly(cluster)
        }),
        in_a_loop("apply: chaos", 5, one_file, |cluster, _| {
            cluster.apply("chaos 1 s")?;
            cluster.advance(Duration::from_secs(2))
        }),
        in_a_loop("apply: take_over", 10, one_file, |cluster, index| {
            cluster.apply(&format!("take_over = {{ file = 'f0', server = '{}' }}", ["S2", "S1"][index % 2]))?;
            wait_briefly(cluster)?;
            cluster.settle()
        }),
        in_a_loop("apply: force_configuration", 5, raft, |cluster, _| {
            cluster.apply("force_configuration = 'S1'")?;
            cluster.advance(Duration::from_secs(1))
        }),
        in_a_loop("apply: restore, break_backup, repair_backup", 20, one_file, |cluster, _| {
            cluster.apply("break_backup = 'vault'")?;
            cluster.apply("repair_backup = 'vault'")?;
            cluster.apply("restore = 'vault'")?;
            cluster.settle()
        }),
    ]
}
