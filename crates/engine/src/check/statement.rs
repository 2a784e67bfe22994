//! Sentences that are built from claims.

use std::fmt;

use super::Claim;
use crate::sim::FileId;

/// Builds a [`Statement`] from claims, fixed words and other statements, in order.
///
/// A pair of words is the present and the past tense.
#[macro_export]
macro_rules! say {
    ($($part:expr),* $(,)?) => {
        $crate::check::Statement::default()$(.then($part))*
    };
}

/// A clause or a few sentences, usually about one file. Every server, version and count in it comes from a [`Claim`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Statement(Vec<Part>);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Part {
    Words(&'static str),
    Tenses(&'static str, &'static str),
    /// Text that the product only quotes: a file's name, or the sentence of an event.
    Quote(String),
    Claim(Claim),
    /// A claim about each of these files. It prints nothing.
    About(Vec<FileId>, Claim),
}

/// What can be added to a [`Statement`].
pub trait Phrase {
    /// Adds it at the end.
    fn add_to(self, statement: &mut Statement);
}

impl Statement {
    /// A file's name, or the sentence of an event.
    #[must_use]
    pub fn quote(text: impl Into<String>) -> Self {
        Self(vec![Part::Quote(text.into())])
    }

    /// One claim about each of several files. It prints nothing.
    #[must_use]
    pub fn about(files: impl Iterator<Item = FileId>, claim: Claim) -> Self {
        Self(vec![Part::About(files.collect(), claim)])
    }

    /// Appends a phrase.
    #[must_use]
    pub fn then(mut self, phrase: impl Phrase) -> Self {
        phrase.add_to(&mut self);
        self
    }

    /// Inserts words after the first occurrence of a claim, if the statement makes it.
    pub(crate) fn insert_after(&mut self, claim: &Claim, words: &'static str) {
        if let Some(index) = self.0.iter().position(|part| matches!(part, Part::Claim(own) if own == claim)) {
            self.0.insert(index + 1, Part::Words(words));
        }
    }

    /// Clauses joined with commas, and with "and" before the last.
    #[must_use]
    pub fn joined(clauses: Vec<Self>) -> Self {
        let last = clauses.len().saturating_sub(1);
        let separator = |place| match place {
            0 => "",
            place if place == last => ", and ",
            _ => ", ",
        };
        clauses.into_iter().enumerate().fold(say![], |all, (place, clause)| all.then(separator(place)).then(clause))
    }

    /// Its text in the past tense.
    #[must_use]
    pub fn in_the_past(&self) -> String {
        format!("{self:#}")
    }

    /// Its text as a clause of another sentence. Only fixed words lose their capital or their full stop, never a name.
    #[must_use]
    pub fn clause(mut self) -> String {
        self.0.retain(|part| !Self(vec![part.clone()]).to_string().is_empty());
        if let Some(Part::Words(words)) = self.0.last_mut() {
            *words = words.trim_end_matches('.');
        }
        if let Some(Part::Words(words)) = self.0.first()
            && let Some((initial, rest)) = words.split_at_checked(1)
        {
            self.0[0] = Part::Quote(initial.to_lowercase() + rest);
        }
        self.to_string()
    }

    /// Its claims, in order.
    pub fn claims(&self) -> impl Iterator<Item = &Claim> {
        self.0.iter().filter_map(|part| if let Part::Claim(claim) = part { Some(claim) } else { None })
    }

    /// The claims that were made with [`Self::about`], each with its file.
    pub fn claims_by_file(&self) -> impl Iterator<Item = (FileId, &Claim)> {
        let parts = self
            .0
            .iter()
            .filter_map(|part| if let Part::About(files, claim) = part { Some((files, claim)) } else { None });
        parts.flat_map(|(files, claim)| files.iter().map(move |file| (*file, claim)))
    }
}

impl fmt::Display for Statement {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|part| match part {
            Part::Tenses(_, past) if formatter.alternate() => formatter.write_str(past),
            Part::Words(words) | Part::Tenses(words, _) => formatter.write_str(words),
            Part::Quote(text) => formatter.write_str(text),
            Part::Claim(claim) => claim.fmt(formatter),
            Part::About(..) => Ok(()),
        })
    }
}

impl Phrase for &'static str {
    fn add_to(self, statement: &mut Statement) {
        statement.0.push(Part::Words(self));
    }
}

impl Phrase for (&'static str, &'static str) {
    fn add_to(self, statement: &mut Statement) {
        statement.0.push(Part::Tenses(self.0, self.1));
    }
}

impl Phrase for Claim {
    fn add_to(self, statement: &mut Statement) {
        statement.0.push(Part::Claim(self));
    }
}

impl Phrase for Statement {
    fn add_to(mut self, statement: &mut Statement) {
        statement.0.append(&mut self.0);
    }
}

impl<P: Phrase> Phrase for Option<P> {
    fn add_to(self, statement: &mut Statement) {
        if let Some(phrase) = self {
            phrase.add_to(statement);
        }
    }
}
