//! Lists of keys, programs and other names.

/// Names separated by white space. An array would take a line for each name, and some lists have dozens.
#[derive(Clone, Copy)]
pub(super) struct Names<'t>(pub &'t str);

impl<'t> Names<'t> {
    pub fn iter(self) -> impl Iterator<Item = &'t str> {
        self.0.split_ascii_whitespace()
    }

    /// The list's own copy of a name. Unlike a file's text, that may be quoted in a message.
    pub fn find(self, name: &str) -> Option<&'t str> {
        self.iter().find(|known| *known == name)
    }

    pub fn contains(self, name: &str) -> bool {
        self.find(name).is_some()
    }

    /// Like `contains`, but a `*` in the list stands for any text.
    pub fn matches(self, name: &str) -> bool {
        self.iter().any(|pattern| match pattern.split_once('*') {
            Some((start, end)) => name.starts_with(start) && name.ends_with(end),
            None => name == pattern,
        })
    }

    /// Whether one of the names is part of a text.
    pub fn occur_in(self, text: &str) -> bool {
        self.iter().any(|name| text.contains(name))
    }
}
