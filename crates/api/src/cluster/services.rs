//! The options of a service, and its answers.

use js_sys::{Array, Error, Object, Reflect, Uint8Array};
use replicarium_cluster::{Response, ServiceOptions};
use replicarium_engine::notation::unknown_field;
use replicarium_engine::world::{CALLS_PER_SECOND_LIMIT, QUEUE_LIMIT};
use serde::Serialize;
use wasm_bindgen::{JsCast as _, JsValue};

use crate::convert::{duration, error, is_nullish, text, to_js, typed};

pub const INSTANCES: &str = "the number of instances must be a whole number from 1 to 255";
const NAMES: [&str; 10] =
    ["instances", "servers", "mode", "reads", "readFrom", "capacity", "queue", "tier", "balancer", "balancerTimeoutMs"];

pub fn options(given: &JsValue) -> Result<ServiceOptions, Error> {
    let mut options = ServiceOptions::new();
    if is_nullish(given) {
        return Ok(options);
    }
    let wrong = || error("a service takes options such as { instances: 2, reads: \"notes.txt\" }");
    if Array::is_array(given) {
        return Err(wrong());
    }
    for key in Reflect::own_keys(given).map_err(|_| wrong())?.iter() {
        let value = Reflect::get(given, &key).map_err(|_| wrong())?;
        if !is_nullish(&value) {
            options = with_option(options, &key.as_string().ok_or_else(wrong)?, &value)?;
        }
    }
    Ok(options)
}

fn with_option(options: ServiceOptions, name: &str, value: &JsValue) -> Result<ServiceOptions, Error> {
    Ok(match name {
        "instances" => options.instances(typed(value, INSTANCES)?),
        "servers" => options.servers(typed::<Vec<String>>(value, "servers must be an array such as [\"S1\", \"S2\"]")?),
        "mode" => options.mode(&text(value, name)?),
        "reads" => options.reads(&text(value, name)?),
        "tier" => options.tier(&text(value, name)?),
        "balancer" => {
            options.balancer(typed::<Vec<String>>(value, "balancer must be an array such as [\"S1\", \"S2\"]")?)
        }
        "balancerTimeoutMs" => options.balancer_timeout(duration(value, name)?),
        "readFrom" => options.read_from(&text(value, name)?),
        "capacity" if value.as_string().as_deref() == Some("unlimited") => options.unlimited_capacity(),
        "capacity" => {
            let expected =
                format!("capacity must be \"unlimited\" or a whole number from 1 to {CALLS_PER_SECOND_LIMIT}");
            options.capacity(typed(value, &expected)?)
        }
        "queue" => options.queue(typed(value, &format!("queue must be a whole number from 0 to {QUEUE_LIMIT}"))?),
        _ => return Err(error(unknown_field(name, &NAMES))),
    })
}

pub fn response(response: &Response) -> Result<JsValue, Error> {
    #[derive(Serialize)]
    #[serde(rename_all = "camelCase")]
    struct Fields<'a> {
        server: &'a str,
        text: &'a str,
        is_stale: bool,
    }
    let object = to_js(&Fields { server: &response.server, text: &response.text, is_stale: response.is_stale })?;
    let siblings: Array = response.siblings.iter().map(|value| Uint8Array::from(value.as_slice())).collect();
    define_hidden(&object, "bytes", &Uint8Array::from(response.bytes.as_slice()))?;
    define_hidden(&object, "siblings", &siblings)?;
    Ok(object)
}

/// Defines a property that is not enumerable, so that a deep comparison with the other three fields ignores it.
fn define_hidden(object: &JsValue, name: &str, value: &JsValue) -> Result<(), Error> {
    let descriptor = Object::new();
    Reflect::set(&descriptor, &"value".into(), value)?;
    Object::define_property(object.unchecked_ref::<Object>(), &name.into(), &descriptor);
    Ok(())
}
