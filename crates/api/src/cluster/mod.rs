//! The class `Cluster`. It only converts values; its types and their documentation are in `types.d.ts`.

mod failure;
mod options;
mod services;

use std::sync::{Arc, Mutex};

use js_sys::{Error, Uint8Array};
use replicarium_cluster::{Cluster as Inner, Request, Response};
use replicarium_report::ServiceMetricsReport;
use replicarium_scenario::{ServiceVerdictLabel, VerdictLabel};
use serde::Deserialize as _;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use self::failure::Failure;
use super::convert::{self, duration, error, is_nullish, text, typed};
use super::guard::guarded;
use super::session::Session;

#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = include_str!("types.d.ts");

const CLIENT: &str = "the client";
const FILE: &str = "the file name";
const NODE: &str = "the node";
const SERVICE: &str = "the service";
const SERVER: &str = "the server";

enum AnyRequest {
    Change(Request<()>),
    Text(Request<String>),
    Bytes(Request<Vec<u8>>),
    Call(Request<Response>),
}

#[wasm_bindgen(skip_typescript)]
pub struct ClusterRequest(AnyRequest);

#[wasm_bindgen]
impl ClusterRequest {
    #[wasm_bindgen(getter, js_name = isDone)]
    pub fn is_done(&self) -> bool {
        match &self.0 {
            AnyRequest::Change(request) => request.is_done(),
            AnyRequest::Text(request) => request.is_done(),
            AnyRequest::Bytes(request) => request.is_done(),
            AnyRequest::Call(request) => request.is_done(),
        }
    }
}

#[wasm_bindgen(skip_typescript)]
pub struct Cluster {
    inner: Arc<Mutex<Inner>>,
}

impl Cluster {
    fn run<T>(&self, call: impl FnOnce(&mut Inner) -> Result<T, Failure>) -> Result<T, Failure> {
        let in_use = |_| error("this cluster is in the middle of another call");
        guarded(|| call(&mut *self.inner.try_lock().map_err(in_use)?))
    }
}

/// Exports the methods whose arguments are all strings.
macro_rules! forward {
    ($($js_name:ident = $name:ident($($argument:ident),*) -> $result:ty;)*) => {
        #[wasm_bindgen]
        impl Cluster {
            $(
                #[wasm_bindgen(js_name = $js_name)]
                pub fn $name(&self, $($argument: &JsValue),*) -> Result<$result, Failure> {
                    $(let $argument = text($argument, concat!("the argument `", stringify!($argument), "`"))?;)*
                    self.run(|cluster| Ok(cluster.$name($(&$argument),*)?))
                }
            )*
        }
    };
}

forward! {
    read = read(file) -> String;
    readBytes = read_bytes(file) -> Vec<u8>;
    readFrom = read_from(server, file) -> String;
    delete = delete(file) -> ();
    removeServer = remove_server(server) -> ();
    promote = promote(server) -> ();
    settle = settle() -> ();
    copies = copies(file) -> Vec<String>;
    primary = primary(file) -> Option<String>;
    removeService = remove_service(service) -> ();
    instances = instances(service) -> Vec<String>;
    criticalZones = critical_zones(service) -> Vec<String>;
    activeBalancers = active_balancers(service) -> Vec<String>;
    link = link() -> String;
    kill = kill(server) -> ();
    crash = crash(node) -> ();
    crashProcess = crash_process(server) -> ();
    restart = restart(node) -> ();
    pause = pause(server) -> ();
    resume = resume(server) -> ();
    wipe = wipe(server) -> ();
    forceTimeout = force_timeout(server) -> ();
    zoneOutage = zone_outage(zone) -> ();
    zoneReturn = zone_return(zone) -> ();
    cut = cut(first, second) -> ();
    cutOneWay = cut_one_way(from, to) -> ();
    heal = heal(first, second) -> ();
    healAll = heal_all() -> ();
    dropMessage = drop_message(from, to) -> ();
    rot = rot(server, file) -> ();
    fillDisk = fill_disk(server) -> ();
    stallDisk = stall_disk(server) -> ();
    repairDisk = repair_disk(server) -> ();
}

#[wasm_bindgen]
impl Cluster {
    #[wasm_bindgen(constructor)]
    pub fn new(design: &JsValue) -> Result<Cluster, Failure> {
        let builder = options::builder(design)?;
        guarded(|| Ok(Self { inner: Arc::new(Mutex::new(builder.build()?)) }))
    }

    pub fn session(&self) -> Session {
        Session::from_cluster(Arc::clone(&self.inner))
    }

    pub fn write(&self, file: &JsValue, contents: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.write(&text(file, FILE)?, convert::contents(contents)?)?))
    }

    #[wasm_bindgen(js_name = startWrite)]
    pub fn start_write(&self, file: &JsValue, contents: &JsValue) -> Result<ClusterRequest, Failure> {
        let request = self.run(|cluster| Ok(cluster.start_write(&text(file, FILE)?, convert::contents(contents)?)?))?;
        Ok(ClusterRequest(AnyRequest::Change(request)))
    }

    #[wasm_bindgen(js_name = startRead)]
    pub fn start_read(&self, file: &JsValue) -> Result<ClusterRequest, Failure> {
        self.run(|cluster| Ok(ClusterRequest(AnyRequest::Text(cluster.start_read(&text(file, FILE)?)?))))
    }

    #[wasm_bindgen(js_name = startReadFrom)]
    pub fn start_read_from(&self, server: &JsValue, file: &JsValue) -> Result<ClusterRequest, Failure> {
        let request = self.run(|cluster| Ok(cluster.start_read_from(&text(server, SERVER)?, &text(file, FILE)?)?))?;
        Ok(ClusterRequest(AnyRequest::Text(request)))
    }

    #[wasm_bindgen(js_name = startReadBytes)]
    pub fn start_read_bytes(&self, file: &JsValue) -> Result<ClusterRequest, Failure> {
        self.run(|cluster| Ok(ClusterRequest(AnyRequest::Bytes(cluster.start_read_bytes(&text(file, FILE)?)?))))
    }

    #[wasm_bindgen(js_name = startDelete)]
    pub fn start_delete(&self, file: &JsValue) -> Result<ClusterRequest, Failure> {
        self.run(|cluster| Ok(ClusterRequest(AnyRequest::Change(cluster.start_delete(&text(file, FILE)?)?))))
    }

    pub fn start(&self, command: JsValue) -> Result<ClusterRequest, Failure> {
        let request = self.run(|cluster| match command.as_string() {
            Some(line) => Ok(cluster.start(&line)?),
            None => Ok(cluster.start_commands(convert::commands(command, cluster.session())?)?),
        })?;
        Ok(ClusterRequest(AnyRequest::Text(request)))
    }

    pub fn wait(&self, request: &ClusterRequest) -> Result<JsValue, Failure> {
        self.run(|cluster| match &request.0 {
            AnyRequest::Change(request) => Ok(cluster.wait(request).map(|()| JsValue::UNDEFINED)?),
            AnyRequest::Text(request) => Ok(cluster.wait(request)?.into()),
            AnyRequest::Bytes(request) => Ok(Uint8Array::from(cluster.wait(request)?.as_slice()).into()),
            AnyRequest::Call(request) => Ok(services::response(&cluster.wait(request)?)?),
        })
    }

    pub fn apply(&self, command: JsValue) -> Result<(), Failure> {
        self.run(|cluster| match command.as_string() {
            Some(line) => Ok(cluster.apply(&line)?),
            None => Ok(cluster.apply_commands(convert::commands(command, cluster.session())?)?),
        })
    }

    pub fn advance(&self, milliseconds: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.advance(duration(milliseconds, "the time to advance by")?)?))
    }

    #[expect(clippy::cast_precision_loss, reason = "a run's microseconds are far below 2^53")]
    pub fn elapsed(&self) -> Result<f64, Failure> {
        self.run(|cluster| Ok(cluster.elapsed().as_micros() as f64 / 1_000.0))
    }

    #[wasm_bindgen(js_name = addServer)]
    pub fn add_server(&self, zone: &JsValue) -> Result<String, Failure> {
        if is_nullish(zone) {
            return self.run(|cluster| Ok(cluster.add_server()?));
        }
        self.run(|cluster| Ok(cluster.add_server_in(&text(zone, "the zone")?)?))
    }

    #[wasm_bindgen(js_name = addServerToTier)]
    pub fn add_server_to_tier(&self, tier: &JsValue, zone: &JsValue) -> Result<String, Failure> {
        let tier = text(tier, "the tier")?;
        let zone = if is_nullish(zone) { None } else { Some(text(zone, "the zone")?) };
        self.run(|cluster| Ok(cluster.add_server_to_tier(&tier, zone.as_deref())?))
    }

    #[wasm_bindgen(js_name = placeCoordinator)]
    pub fn place_coordinator(&self, servers: &JsValue) -> Result<(), Failure> {
        let servers: Vec<String> = typed(servers, "the servers must be an array such as [\"S1\", \"S2\", \"S3\"]")?;
        self.run(|cluster| Ok(cluster.place_coordinator(&servers)?))
    }

    #[wasm_bindgen(js_name = setCopies)]
    pub fn set_copies(&self, file: &JsValue, copies: &JsValue) -> Result<(), Failure> {
        let copies = typed(copies, "the number of copies must be a whole number from 1 to 255")?;
        self.run(|cluster| Ok(cluster.set_copies(&text(file, FILE)?, copies)?))
    }

    #[wasm_bindgen(js_name = backUp)]
    pub fn back_up(&self) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.back_up()?))
    }

    pub fn restore(&self, file: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.restore(&text(file, FILE)?)?))
    }

    #[wasm_bindgen(js_name = backUpTo)]
    pub fn back_up_to(&self, backup: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.back_up_to(&text(backup, "the backup")?)?))
    }

    #[wasm_bindgen(js_name = restoreFrom)]
    pub fn restore_from(&self, backup: &JsValue, file: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.restore_from(&text(backup, "the backup")?, &text(file, FILE)?)?))
    }

    pub fn partition(&self, side: &JsValue) -> Result<(), Failure> {
        let side: Vec<String> = typed(side, "the side must be an array of nodes, such as [\"S1\"]")?;
        self.run(|cluster| Ok(cluster.partition(side)?))
    }

    #[wasm_bindgen(js_name = slowLink)]
    pub fn slow_link(&self, first: &JsValue, second: &JsValue, factor: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.slow_link(&text(first, NODE)?, &text(second, NODE)?, slow_factor(factor)?)?))
    }

    #[wasm_bindgen(js_name = loseMessages)]
    pub fn lose_messages(&self, first: &JsValue, second: &JsValue, percent: &JsValue) -> Result<(), Failure> {
        let percent = typed(percent, "the percentage must be a whole number from 0 to 100")?;
        self.run(|cluster| Ok(cluster.lose_messages(&text(first, NODE)?, &text(second, NODE)?, percent)?))
    }

    #[wasm_bindgen(js_name = slowDisk)]
    pub fn slow_disk(&self, server: &JsValue, factor: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.slow_disk(&text(server, SERVER)?, slow_factor(factor)?)?))
    }

    #[wasm_bindgen(js_name = skewClock)]
    pub fn skew_clock(&self, server: &JsValue, offset_ms: &JsValue) -> Result<(), Failure> {
        let offset_ms = typed(offset_ms, "the offset must be a whole number of milliseconds that fits in 32 bits")?;
        self.run(|cluster| Ok(cluster.skew_clock(&text(server, SERVER)?, offset_ms)?))
    }

    pub fn servers(&self) -> Result<Vec<String>, Failure> {
        self.run(|cluster| Ok(cluster.servers()))
    }

    pub fn verdict(&self, file: &JsValue) -> Result<String, Failure> {
        self.run(|cluster| Ok(VerdictLabel::from(&cluster.verdict(&text(file, FILE)?)?).as_str().to_owned()))
    }

    #[wasm_bindgen(js_name = expectVerdict)]
    pub fn expect_verdict(&self, file: &JsValue, verdict: &JsValue) -> Result<(), Failure> {
        let name = text(file, FILE)?;
        let word = serde_json::Value::from(text(verdict, "the verdict")?);
        let of_service = ServiceVerdictLabel::deserialize(&word);
        self.run(|cluster| {
            if of_service.is_ok() || cluster.session().world().describe_service(&name).is_some() {
                return Ok(cluster.expect_service_verdict(&name, of_service.map_err(error)?.into())?);
            }
            Ok(cluster.expect_verdict(&name, VerdictLabel::deserialize(&word).map_err(error)?.into())?)
        })
    }

    #[wasm_bindgen(js_name = expectRead)]
    pub fn expect_read(&self, file: &JsValue, contents: &JsValue) -> Result<(), Failure> {
        self.run(|cluster| Ok(cluster.expect_read(&text(file, FILE)?, convert::contents(contents)?)?))
    }

    pub fn ensure(&self, condition: &JsValue, message: &JsValue) -> Result<(), Failure> {
        // A function or a promise would be truthy, and pass unchecked.
        let condition = condition.as_bool().ok_or_else(|| error("the condition must be true or false"))?;
        self.run(|cluster| Ok(cluster.ensure(condition, &text(message, "the message")?)?))
    }
}

#[wasm_bindgen]
impl Cluster {
    #[wasm_bindgen(js_name = addService)]
    pub fn add_service(&self, service: &JsValue, options: &JsValue) -> Result<(), Failure> {
        let options = services::options(options)?;
        self.run(|cluster| Ok(cluster.add_service(&text(service, SERVICE)?, &options)?))
    }

    #[wasm_bindgen(js_name = changeService)]
    pub fn change_service(&self, service: &JsValue, options: &JsValue) -> Result<(), Failure> {
        let options = services::options(options)?;
        self.run(|cluster| Ok(cluster.change_service(&text(service, SERVICE)?, &options)?))
    }

    #[wasm_bindgen(js_name = setInstances)]
    pub fn set_instances(&self, service: &JsValue, instances: &JsValue, server: &JsValue) -> Result<(), Failure> {
        let service = text(service, SERVICE)?;
        let instances = typed(instances, services::INSTANCES)?;
        if is_nullish(server) {
            return self.run(|cluster| Ok(cluster.set_instances(&service, instances)?));
        }
        self.run(|cluster| Ok(cluster.set_instances_on(&service, instances, &text(server, SERVER)?)?))
    }

    #[wasm_bindgen(js_name = setTraffic)]
    pub fn set_traffic(&self, service: &JsValue, calls_per_second: &JsValue) -> Result<(), Failure> {
        let limit = replicarium_engine::world::CALLS_PER_SECOND_LIMIT;
        let rate = typed(calls_per_second, &format!("the calls per second must be a whole number from 0 to {limit}"))?;
        self.run(|cluster| Ok(cluster.set_traffic(&text(service, SERVICE)?, rate)?))
    }

    pub fn call(&self, service: &JsValue) -> Result<JsValue, Failure> {
        self.run(|cluster| Ok(services::response(&cluster.call(&text(service, SERVICE)?)?)?))
    }

    #[wasm_bindgen(js_name = startCall)]
    pub fn start_call(&self, service: &JsValue) -> Result<ClusterRequest, Failure> {
        self.run(|cluster| Ok(ClusterRequest(AnyRequest::Call(cluster.start_call(&text(service, SERVICE)?)?))))
    }

    #[wasm_bindgen(js_name = callAs)]
    pub fn call_as(&self, client: &JsValue, service: &JsValue) -> Result<JsValue, Failure> {
        self.run(|cluster| Ok(services::response(&cluster.call_as(&text(client, CLIENT)?, &text(service, SERVICE)?)?)?))
    }

    #[wasm_bindgen(js_name = startCallAs)]
    pub fn start_call_as(&self, client: &JsValue, service: &JsValue) -> Result<ClusterRequest, Failure> {
        let request =
            self.run(|cluster| Ok(cluster.start_call_as(&text(client, CLIENT)?, &text(service, SERVICE)?)?))?;
        Ok(ClusterRequest(AnyRequest::Call(request)))
    }

    #[wasm_bindgen(js_name = serviceMetrics)]
    pub fn service_metrics(&self, service: &JsValue) -> Result<JsValue, Failure> {
        let metrics = self.run(|cluster| Ok(cluster.service_metrics(&text(service, SERVICE)?)?))?;
        Ok(convert::to_js(&ServiceMetricsReport::from(&metrics))?)
    }

    #[wasm_bindgen(js_name = serviceVerdict)]
    pub fn service_verdict(&self, service: &JsValue) -> Result<String, Failure> {
        self.run(|cluster| Ok(cluster.service_verdict(&text(service, SERVICE)?)?.to_string()))
    }
}

fn slow_factor(factor: &JsValue) -> Result<u16, Error> {
    let limit = replicarium_engine::world::SLOW_FACTOR_LIMIT;
    typed(factor, &format!("the factor must be a whole number from 1 to {limit}"))
}
