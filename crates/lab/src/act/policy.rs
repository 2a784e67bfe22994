//! The messages of the policy editor and the chaos panel.

pub(crate) enum PolicyAct {
    Open,
    Close,
    /// Opens the editor at the setting with this key.
    Show(String),
    /// Opens or closes the chaos panel.
    ToggleChaos,
    /// Applies these keys and values to the running cluster.
    Now(Vec<(String, String)>),
    /// The changes that are selected in the editor but not yet applied.
    Pending(Vec<(String, String)>),
    /// Restarts the scenario with these changes.
    Again(Vec<(String, String)>),
    /// Reports the change that [`Self::Now`] has made.
    Applied,
}
