//! The calls and results of a file that is edited or merged, for the judge. Their version numbers would say too little.

use replicarium_consistency::{Call, Edit as JudgedEdit, Value};
use replicarium_engine::replication::{DataType, Edit};
use replicarium_engine::sim::{Content, FileId, OperationId};
use replicarium_engine::world::World;

/// The most bytes of a value that a label is made from.
const LABEL_BYTES_LIMIT: usize = 200;

/// The recorded values of a world's files.
pub(super) struct Values<'a> {
    world: &'a World,
    /// By the index of a write: the last value that it gave. Most reads return one again.
    known: Vec<Option<(&'a Content, Value)>>,
}

impl<'a> Values<'a> {
    pub fn new(world: &'a World) -> Self {
        Self { world, known: Vec::new() }
    }

    pub fn edit(&self, operation: OperationId) -> Option<Call> {
        Some(Call::Edit(match self.world.recorded_value(operation).1? {
            Edit::Increment(by) => JudgedEdit::Increment(*by),
            Edit::Add(item) => JudgedEdit::Add(Value::new(item)),
            Edit::Remove(item) => JudgedEdit::Remove(Value::new(item)),
            Edit::Insert { at, text } => JudgedEdit::Insert { at: *at, text: text.clone() },
            Edit::Erase { at, count } => JudgedEdit::Erase { at: *at, count: *count },
            _ => return None,
        }))
    }

    /// What an operation wrote or read, if that is recorded. `index` is that of the write in the history.
    pub fn value(&mut self, file: FileId, operation: OperationId, index: usize) -> Option<Value> {
        let content = self.world.recorded_value(operation).0?;
        self.known.resize(self.known.len().max(index + 1), None);
        if let Some((_, value)) = self.known[index].as_ref().filter(|(known, _)| known.checksum() == content.checksum())
        {
            return Some(value.clone());
        }
        let mut text = String::from_utf8_lossy(content.bytes()).into_owned();
        // A site stores a number and a set in one form, however they were written.
        match self.world.description(self.world.group_of(file)?).data_type() {
            Some(DataType::Counter) => text = text.trim_ascii().parse::<i64>().map_or(text, |count| count.to_string()),
            Some(DataType::Set) => {
                let mut items: Vec<&str> = text.split('\n').filter(|line| !line.is_empty()).collect();
                items.sort_unstable();
                items.dedup();
                text = items.join("\n");
            }
            _ => {}
        }
        let start = String::from_utf8_lossy(&text.as_bytes()[..text.len().min(LABEL_BYTES_LIMIT)]);
        let label = start.trim_end_matches('\n').replace('\n', ", ");
        Some(self.known[index].insert((content, Value::new(text).with_label(label))).1.clone())
    }
}
