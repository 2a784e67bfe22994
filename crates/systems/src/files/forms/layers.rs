//! Joins several Compose files, or several files of Helm values, into one YAML stream.
//!
//! A line's number in the stream also tells its file, so a merged value keeps its place.

use super::form::Form;
use crate::files::file::{File, Segment};
use crate::files::reading::FileError;

#[derive(Default)]
pub(in crate::files) struct Layers<'a> {
    text: String,
    segments: Vec<Segment<'a>>,
}

impl<'a> Layers<'a> {
    pub fn from_given(given: &'a [File<'a>]) -> Result<Self, FileError> {
        let mut compose = Vec::new();
        let mut values = Vec::new();
        for file in given {
            match Form::from_file(file) {
                Form::Compose | Form::ComposeFragment => compose.push(file),
                Form::HelmValues => values.push(file),
                _ => {}
            }
        }
        if let Some(file) = values.first()
            && !compose.is_empty()
        {
            return Err(file.error("Helm values and a Compose file describe different servers; check each alone"));
        }
        // Compose applies this file last, but a shell's pattern lists it first.
        if let [first, second] = compose[..]
            && first.base_name.contains("compose.override.")
            && second.is_base_layer()
        {
            compose.reverse();
        }
        let files = if compose.is_empty() { values } else { compose };
        let mut layers = Self::default();
        if files.len() > 1 {
            files.into_iter().try_for_each(|file| layers.push(file))?;
        }
        Ok(layers)
    }

    fn push(&mut self, file: &'a File<'a>) -> Result<(), FileError> {
        file.refuse_lone_returns()?;
        self.segments.push(Segment { file, lines_before: self.text.lines().count() });
        self.text.push_str(file.text);
        self.text.push_str("\n...\n");
        Ok(())
    }

    /// The given files, with one joined file instead of the layers.
    pub fn replace_in(&'a self, given: &[File<'a>]) -> Vec<File<'a>> {
        let joined = self.segments.first().map(|first| File {
            text: &self.text,
            segments: &self.segments,
            ..first.file.clone()
        });
        let others = given.iter().filter(|file| self.segments.iter().all(|segment| segment.file.index != file.index));
        joined.into_iter().chain(others.cloned()).collect()
    }
}
