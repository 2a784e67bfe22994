//! The jobs of users' tests. They use only released functions, so that `--against` can run them on earlier commits.

use std::time::Duration;

use replicarium::{Cluster, Error, ServiceOptions};

/// The number of services in [`service_verdicts`].
pub const SERVICES: u32 = 10;

/// Writes so many files one after the other, with the defaults of `Cluster`.
pub fn write_files(files: u32) -> Result<(), Error> {
    let mut cluster = Cluster::new(3)?;
    (0..files).try_for_each(|file| cluster.write(&file.to_string(), "hello"))
}

/// A virtual minute of calls to two instances that read a file.
pub fn a_minute_of_calls(calls_per_second: u32) -> Result<(), Error> {
    let mut cluster = Cluster::new(3)?;
    cluster.write("notes.txt", "Meet at 7")?;
    let options = ServiceOptions::new().instances(2).mode("active-active").reads("notes.txt");
    cluster.add_service("web", &options.capacity(calls_per_second))?;
    cluster.set_traffic("web", calls_per_second)?;
    cluster.advance(Duration::from_secs(60))
}

/// Adds services to so many servers, and then asks for the verdict of each.
pub fn service_verdicts(servers: usize) -> Result<(), Error> {
    let mut cluster = Cluster::new(servers)?;
    cluster.write("notes.txt", "Meet at 7")?;
    let names: Vec<String> = (0..SERVICES).map(|index| format!("web{index}")).collect();
    let options = ServiceOptions::new().instances(2).reads("notes.txt");
    names.iter().try_for_each(|name| cluster.add_service(name, &options))?;
    names.iter().try_for_each(|name| cluster.service_verdict(name).map(drop))
}
