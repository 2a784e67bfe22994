//! Settings whose input is no longer there, as after a reload: a link keeps no pasted text.

use super::fault_kind::FaultKind;
use super::reading::{Gap, Reading};
use crate::configuration::Configuration;

const ABSENT: &str =
    "These settings came from pasted text, which an address doesn't keep. Paste it again to see all of its warnings.";
const PARTLY_READ: &str = "Some of the pasted text was not read or not simulated.";
const FAULTY: &str = "The server had a fault when its status was pasted, and may take no writes.";

/// The least that a link must say about the input behind its settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum InputState {
    /// All of it was used.
    Read,
    /// Some of it was not used, and may hide a loss.
    PartlyRead,
    /// It showed a fault of the running server.
    Faulty,
}

impl Reading {
    /// The kind of [`Self::present_fault`], if that is known.
    #[doc(hidden)]
    #[must_use]
    pub fn fault_kind(&self) -> Option<FaultKind> {
        self.fault_kind
    }

    /// Gives a reading [without input](Self::without_input) the fault that its input showed.
    #[doc(hidden)]
    pub fn set_fault(&mut self, kind: FaultKind) {
        self.fault_kind = Some(kind);
        self.present_fault = Some(kind.sentence(self.configuration.system()).to_owned());
    }

    /// None if the settings were only chosen.
    #[doc(hidden)]
    #[must_use]
    pub fn input_state(&self) -> Option<InputState> {
        if self.present_fault.is_some() {
            Some(InputState::Faulty)
        } else if self.may_hide_a_loss() {
            Some(InputState::PartlyRead)
        } else {
            (!self.keys.is_empty() || !self.notes.is_empty()).then_some(InputState::Read)
        }
    }

    /// A reading that is no more reassuring than the one that had this state.
    #[doc(hidden)]
    #[must_use]
    pub fn without_input(configuration: Configuration, state: InputState) -> Self {
        let mut reading = Self::from(configuration);
        reading.notes.push(ABSENT.to_owned());
        reading.differences.push(ABSENT.to_owned());
        if state != InputState::Read {
            let note = PARTLY_READ.to_owned();
            reading.notes.push(note.clone());
            reading.gaps.push(Gap { note, setting: None, affects_only_failover: false, is_derived: false });
        }
        reading.present_fault = (state == InputState::Faulty).then(|| FAULTY.to_owned());
        reading
    }
}
