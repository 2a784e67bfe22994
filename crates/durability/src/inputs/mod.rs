//! The model's inputs, set by name from text.

mod parameters;
pub(crate) mod parse;
mod service;
mod table;

use std::fmt;

pub(crate) use parameters::{Parameters, Placement};
pub(crate) use service::Service;
pub use table::{INPUTS, Input};

use crate::design::Design;

const VALUE_LIMIT: usize = 1000;
const CONFLICTS: [(&str, &str); 7] = [
    ("copies", "redundancy"),
    ("data", "redundancy"),
    ("data", "copies"),
    ("repair_bandwidth", "repair"),
    ("burst", "independent"),
    ("zone_losses", "independent"),
    ("zone_outages", "independent"),
];

/// An input that the model can't use.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct InputError {
    /// The input's name.
    pub input: String,
    /// What is wrong, and how to fix it.
    pub message: String,
}

impl InputError {
    pub(crate) fn new(input: &str, message: &str) -> Self {
        Self { input: excerpt(input), message: message.to_owned() }
    }

    pub(crate) fn invalid(input: &str, text: &str, cure: &str) -> Self {
        Self::new(input, &format!("\"{}\" is not valid; {cure}", excerpt(text)))
    }

    fn unknown(name: &str) -> Self {
        let short = excerpt(name);
        let names = INPUTS.iter().map(|input| input.name).chain(["copies", "data", "parity"]);
        let hint = match names.clone().map(|known| (strsim::levenshtein(known, &short), known)).min() {
            Some((..=2, known)) => format!("did you mean {known}?"),
            _ => format!("the inputs are {}", names.collect::<Vec<_>>().join(", ")),
        };
        Self::new(name, &format!("there is no such input; {hint}"))
    }
}

fn is_count(name: &str) -> bool {
    let name = Input::find(name).map_or(name, |input| input.name);
    ["copies", "data", "parity", "disks", "zones", "groups_per_disk", "scatter_width", "max_width"].contains(&name)
}

fn excerpt(text: &str) -> String {
    let start = text.chars().take(60).map(|letter| if letter.is_control() { '\u{fffd}' } else { letter });
    start.chain(text.chars().nth(60).map(|_| '…')).collect()
}

impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.input, self.message)
    }
}

impl std::error::Error for InputError {}

/// A value for each of the [`INPUTS`].
#[derive(Clone, Debug, PartialEq)]
pub struct Inputs {
    texts: Vec<String>,
    pub(crate) parameters: Parameters,
}

// No parameter is ever NaN.
impl Eq for Inputs {}

impl Default for Inputs {
    fn default() -> Self {
        let mut parameters = Parameters::default();
        for input in INPUTS {
            parameters.set(input.name, input.default).expect("every default is valid");
        }
        Self { texts: INPUTS.iter().map(|input| input.default.to_owned()).collect(), parameters }
    }
}

impl Inputs {
    /// Sets one of the [`INPUTS`]. `copies`, `data` and `parity` change `redundancy`.
    ///
    /// # Errors
    /// If the name is unknown or the value is not valid. Nothing changes then.
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), InputError> {
        let text = text.trim();
        let invalid = |cure: String| InputError::invalid(name, text, &cure);
        if text.len() > VALUE_LIMIT || text.contains(char::is_control) {
            return Err(invalid(format!("use one line of at most {VALUE_LIMIT} bytes")));
        }
        let current = self.design();
        let design = match name {
            "copies" => parse::count(text, 1, Design::PARITY_LIMIT + 1).map(Design::copies),
            "data" => parse::count(text, 1, Design::WIDTH_LIMIT).map(|data| Design { data, ..current }),
            "parity" => parse::count(text, 0, Design::PARITY_LIMIT).map(|parity| Design { parity, ..current }),
            "redundancy" => text.parse(),
            _ => {
                let index = table::position(name).ok_or_else(|| InputError::unknown(name))?;
                self.parameters.set(INPUTS[index].name, text).map_err(invalid)?;
                text.clone_into(&mut self.texts[index]);
                return Ok(());
            }
        };
        *self = self.with_design(design.map_err(invalid)?);
        Ok(())
    }

    /// Sets inputs that were given together, in no order. `independent`, set to `true`, turns off correlated failures.
    /// Unless `zones` is given, it is lowered to the number of disks.
    ///
    /// # Errors
    /// If one is not valid or is an ambiguous count or percentage, or two contradict each other. Nothing changes then.
    pub fn set_all(&mut self, given: &[(String, String)]) -> Result<(), InputError> {
        let mut inputs = self.clone();
        let mut names = Vec::new();
        for (name, text) in given {
            match (name.as_str(), text.as_str()) {
                ("independent", "true") => inputs = inputs.independent(),
                ("independent", "false") => continue,
                ("independent", _) => return Err(InputError::invalid(name, text, "use true or false")),
                _ => inputs.set(name, text)?,
            }
            // Nobody writes a count with decimals. `set` only notes this, because stored inputs must keep opening.
            if let Some(number) = parse::ambiguous_number(text)
                && is_count(name)
            {
                let cure = format!("write {} or {}", number.replace('.', ""), number.trim_end_matches(".000"));
                return Err(InputError::new(name, &format!("\"{number}\" is ambiguous; {cure}")));
            }
            if let Some(number) = parse::grouped_percentage(text) {
                let cure = format!("write {} % or {} %", number.replace(',', "."), number.replace(',', ""));
                return Err(InputError::new(name, &format!("\"{number} %\" is ambiguous; {cure}")));
            }
            if !parse::is_none(text) {
                names.push(Input::find(name).map_or(name.as_str(), |input| input.name));
            }
        }
        let has = |name| names.contains(&name);
        if let Some((one, other)) = CONFLICTS.into_iter().find(|(one, other)| has(*one) && has(*other)) {
            return Err(InputError::new(one, &format!("it can't be combined with {other}; give only one of them")));
        }
        if has("data") != has("parity") {
            let missing = if has("data") { "parity" } else { "data" };
            return Err(InputError::new(missing, "it is missing; an erasure code needs both data and parity"));
        }
        // An earlier bandwidth would take precedence.
        if has("repair") {
            inputs.set("repair_bandwidth", "none")?;
        }
        if !has("zones") && inputs.parameters.zones > inputs.parameters.disks {
            inputs.set("zones", &inputs.parameters.disks.to_string())?;
        }
        *self = inputs;
        Ok(())
    }

    /// An input's value as it was written.
    #[must_use]
    pub fn text(&self, name: &str) -> Option<&str> {
        table::position(name).map(|index| self.texts[index].as_str())
    }

    /// The names and values of the inputs that differ from their defaults.
    #[must_use]
    pub fn changed(&self) -> Vec<(&'static str, String)> {
        self.all()
            .filter(|(input, _)| !self.is_default(input))
            .map(|(input, text)| (input.name, text.clone()))
            .collect()
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = (&'static Input, &String)> {
        INPUTS.iter().zip(&self.texts)
    }

    /// Compares values, so that `24 h` is the same as `1 day`.
    pub(crate) fn is_default(&self, input: &Input) -> bool {
        let mut reset = self.parameters.clone();
        reset.set(input.name, input.default).is_ok() && reset == self.parameters
    }

    /// The copies or the erasure code.
    #[must_use]
    pub fn design(&self) -> Design {
        self.parameters.design()
    }

    /// A copy of the inputs for another design.
    #[must_use]
    pub fn with_design(&self, design: Design) -> Self {
        let mut inputs = self.clone();
        Design { data: inputs.parameters.data, parity: inputs.parameters.parity } = design;
        inputs.texts[0] = design.to_string();
        inputs
    }

    /// A copy of the inputs without bursts, zone losses and zone outages.
    #[must_use]
    #[expect(clippy::missing_panics_doc, reason = "the values are constants")]
    pub fn independent(&self) -> Self {
        let mut inputs = self.clone();
        for (name, off) in [("burst", "none"), ("zone_losses", "never"), ("zone_outages", "never")] {
            inputs.set(name, off).expect("correlated failures can be turned off");
        }
        inputs
    }
}
