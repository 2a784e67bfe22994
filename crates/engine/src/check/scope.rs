//! What a test has left out. Every all-clear is worded here, so none can claim more than was examined.

use crate::text::{listed, shortened};

/// Beyond this number, the omissions of one kind are counted instead of named.
const NAMED_LIMIT: usize = 3;

/// Something that a search, an audit or a trial has not examined.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Omission {
    /// The file of this name.
    File(String),
    /// The service of this name.
    NamedService(String),
    /// A kind of fault, in the plural: "wrong clocks".
    Faults(&'static str),
    /// Other cases, in the plural: "pending writes".
    Cases(String),
    /// A failure of the router that sends the visitors to a service's instances.
    Router,
    /// A failure of the coordinator.
    Coordinator,
}

/// The limits of a test. The default has left nothing out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    omissions: Vec<Omission>,
}

impl FromIterator<Omission> for Scope {
    fn from_iter<I: IntoIterator<Item = Omission>>(omissions: I) -> Self {
        Self { omissions: omissions.into_iter().collect() }
    }
}

impl Scope {
    /// The same scope with one more omission.
    #[must_use]
    pub fn without(mut self, omission: Omission) -> Self {
        self.omissions.push(omission);
        self
    }

    /// The names of the files that were left out.
    pub fn omitted_files(&self) -> impl Iterator<Item = &str> {
        self.omissions.iter().filter_map(|omission| match omission {
            Omission::File(name) => Some(name.as_str()),
            _ => None,
        })
    }

    /// Ends a sentence which says that no harm was found. It is the plain sentence only if nothing was left out.
    #[must_use]
    pub fn all_clear(&self, finding: &str) -> String {
        let verb = match self.omissions[..] {
            [] => return format!("{finding}."),
            [Omission::File(_) | Omission::NamedService(_) | Omission::Router | Omission::Coordinator] => "was",
            _ => "were",
        };
        format!("{finding}, but {} {verb} not tested.", listed(&self.nouns()))
    }

    fn nouns(&self) -> Vec<String> {
        let mut files = Vec::new();
        let mut services = Vec::new();
        let mut faults = Vec::new();
        let mut others = Vec::new();
        for omission in &self.omissions {
            match omission {
                Omission::File(name) => files.push(shortened(name).into_owned()),
                Omission::NamedService(name) => services.push(format!("the service {}", shortened(name))),
                Omission::Faults(kind) => faults.push((*kind).to_owned()),
                Omission::Cases(cases) => others.push(cases.clone()),
                Omission::Router => others.push("the visitors' router".to_owned()),
                Omission::Coordinator => others.push("the coordinator".to_owned()),
            }
        }
        let named_or_counted = |names: Vec<String>, plural: &str| {
            if names.len() > NAMED_LIMIT { vec![format!("{} {plural}", names.len())] } else { names }
        };
        let files = named_or_counted(files, "files");
        let services = named_or_counted(services, "services");
        let faults = named_or_counted(faults, "kinds of fault");
        [files, services, others, faults].concat()
    }
}
