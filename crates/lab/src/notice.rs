//! A short message for the user.

#[derive(Clone, PartialEq)]
pub(crate) struct Notice {
    pub(crate) text: String,
    pub(crate) is_error: bool,
}

impl Notice {
    pub(crate) fn info(text: String) -> Self {
        Self { text, is_error: false }
    }

    pub(crate) fn error(text: String) -> Self {
        Self { text, is_error: true }
    }
}
