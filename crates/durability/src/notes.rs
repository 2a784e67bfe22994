//! What stands beside a result: the assumptions that decide it, and inputs that may not do what the user meant.

use crate::format;
use crate::inputs::{Input, Parameters, Placement, parse};
use crate::math::YEAR;
use crate::model::Model;

/// Beyond this many nines, what the model leaves out is the larger risk.
pub const CREDIBLE_NINES: f64 = 10.0;
pub const LEFT_OUT: &str =
    "Bugs and operator errors are not counted. Beyond about ten nines, expect them to lose more data than disks do.";

/// Bytes a second. A hard disk that also serves clients can hardly spare more for a repair.
const SPARE_BANDWIDTH: f64 = 50e6;

pub fn notes(model: &Model, nines: f64) -> Vec<String> {
    let parameters = model.parameters();
    let is_set = |name| Input::find(name).is_some_and(|input| !model.inputs().is_default(input));
    let is_copyset = parameters.placement == Placement::Copyset;
    let window = parameters.window();
    let has_bandwidth = parameters.repair_bandwidth.is_some();
    let has_zone_failures = parameters.zone_losses + parameters.zone_outages > 0.0;
    let notes = [
        (has_bandwidth && is_set("repair"), "The given repair time is not used, because a repair bandwidth is set."),
        (is_copyset && is_set("groups_per_disk"), "Copyset placement uses the scatter width, not groups per disk."),
        (!is_copyset && is_set("scatter_width"), "The scatter width applies only to copyset placement."),
        (
            has_zone_failures && parameters.width().div_ceil(parameters.zones) > parameters.parity,
            "A file can't be read while its fullest zone is down. To avoid that, no zone may hold more of it than it can lose.",
        ),
        (
            has_bandwidth && !parameters.is_independent(),
            "Repairs don't compete for bandwidth in this model, which is optimistic after a burst or a zone loss.",
        ),
        (
            f64::from(parameters.width()) * parameters.destruction_rate() * window > 0.05,
            "Repairs overlap often, so the computed chances depend on how repair times vary, and are approximate.",
        ),
        (nines > CREDIBLE_NINES, LEFT_OUT),
    ];
    let fixed = notes.into_iter().filter(|(applies, _)| *applies).map(|(_, note)| note.to_owned());
    let readings = model.inputs().all().flat_map(|(input, text)| readings(parameters, input.name, text));
    readings.chain(zone_loss(parameters)).chain(fast_repair(parameters)).chain(fixed).collect()
}

/// A warning if one zone's loss destroys files, but the result doesn't count that.
pub fn zone_loss(parameters: &Parameters) -> Option<String> {
    (parameters.zone_losses == 0.0 && parameters.most_in_a_zone() > parameters.parity).then(|| {
        format!(
            "With {} in {}, losing one zone destroys files. The result assumes that this never happens. To \
             count it, set the rate of zone losses.",
            parameters.design(),
            format::counted(parameters.zones.into(), "zone")
        )
    })
}

/// A warning if the given repair time is too short for the largest failure.
fn fast_repair(parameters: &Parameters) -> Option<String> {
    let disks = f64::from(parameters.disks);
    let zone = if parameters.zone_losses > 0.0 { disks / f64::from(parameters.zones) } else { 0.0 };
    let failures = [(zone, "a zone loss"), (disks * parameters.burst_share, "a burst"), (1.0, "a disk fails")];
    let survivable = failures.into_iter().filter(|(lost, _)| *lost < disks);
    let (lost, failure) = survivable.max_by(|one, other| one.0.total_cmp(&other.0))?;
    let bytes = lost * parameters.disk_size;
    let seconds = parameters.repair * YEAR;
    // Each rebuilt byte takes `data` reads and one write. A replacement disk needs only to be written once.
    let bandwidth = (bytes * f64::from(parameters.data + 1) / (disks - lost)).min(parameters.disk_size) / seconds;
    (parameters.parity > 0 && parameters.repair_bandwidth.is_none() && bandwidth > SPARE_BANDWIDTH).then(|| {
        format!(
            "After {failure}, the model has rebuilt {} within {}. That takes at least {}/s per disk, \
             which is optimistic for hard disks.",
            format::bytes(bytes),
            format::duration(seconds),
            format::bytes(bandwidth)
        )
    })
}

/// How an input was read, where the user may have meant something else.
fn readings(parameters: &Parameters, name: &str, text: &str) -> Vec<String> {
    let decimal = parse::ambiguous_number(text).map(|number| {
        let value = number.trim_end_matches('0').trim_end_matches('.');
        let thousands = number.replace('.', "");
        format!("In {name}, {number} is read as {value} with a decimal point. If you mean {thousands}, write that.")
    });
    let unit = match name {
        "repair_bandwidth" if text.ends_with("b/s") => parameters.repair_bandwidth.map(|per_year| {
            let bytes = format::bytes(per_year / YEAR);
            format!("In {name}, a small b means bits, so the bandwidth is {bytes}/s. Write B/s for bytes.")
        }),
        "failure_rate" if parse::mtbf_seconds(text).is_some() => Some(format!(
            "The MTBF is a failure rate of {} % a year. Disks in service often fail more than their data sheets say.",
            format::number(parameters.failure_rate * 100.0)
        )),
        "latent_errors" if parameters.errors_per_bit > 0.0 => Some(format!(
            "Reading a whole disk meets {} errors on average. A data sheet's rate is an upper bound, and scrubs don't \
             lower it in this model.",
            format::number(parameters.errors_per_read())
        )),
        _ => None,
    };
    decimal.into_iter().chain(unit).collect()
}
