//! Virtual time, the IDs of a cluster's parts, and the contents of files.

pub use replicarium_engine::sim::{
    ClientId, Content, CoordinatorId, DiskCondition, FileId, LinkQuality, MessageId, NodeId, OperationId, ServerId,
    Span, Time, ZoneId,
};
