//! The options of a service, and its answers.

use js_sys::{Array, Error, Reflect};
use replicarium_cluster::{Response, ServiceOptions};
use replicarium_engine::notation::unknown_field;
use replicarium_engine::world::{CALLS_PER_SECOND_LIMIT, QUEUE_LIMIT};
use serde::Serialize;
use wasm_bindgen::JsValue;

use crate::convert::{error, is_nullish, text, to_js, typed};

pub const INSTANCES: &str = "the number of instances must be a whole number from 1 to 255";
const NAMES: [&str; 7] = ["instances", "servers", "mode", "reads", "readFrom", "capacity", "queue"];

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
    to_js(&Fields { server: &response.server, text: &response.text, is_stale: response.is_stale })
}
