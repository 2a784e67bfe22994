//! A busy link shows one flow with a count instead of a pile of symbols.

use replicarium_engine::replication::counted;
use replicarium_engine::sim::NodeId;
use replicarium_engine::world::{MessageKind, MessageView};

/// The length of link that a symbol needs.
const SYMBOL_LENGTH: f64 = 30.0;
/// A link with more messages than this is busy, however long it is.
const SYMBOLS_LIMIT: u32 = 5;

/// The messages on one direction of a link, apart from heartbeats and lost ones.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Flow {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    /// The oldest message, which lends the flow its symbol and colour.
    pub(crate) first: usize,
    pub(crate) count: u32,
    /// Their kind, if all are of one.
    kind: Option<MessageKind>,
}

impl Flow {
    /// Whether the flow stands for this message.
    pub(crate) fn covers(&self, message: &MessageView) -> bool {
        (self.from, self.to) == (message.from, message.to) && is_counted(message)
    }

    pub(crate) fn label(&self) -> String {
        let noun = match self.kind {
            Some(MessageKind::Update) => "update",
            Some(MessageKind::Ack) => "ack",
            Some(MessageKind::Request) => "request",
            Some(MessageKind::Answer) => "answer",
            _ => "message",
        };
        counted(u64::from(self.count), noun)
    }
}

fn is_counted(message: &MessageView) -> bool {
    message.kind != MessageKind::Heartbeat && message.lost.is_none()
}

/// The flows of the busy links. A link that was busy `before` stays so down to two messages, or it would flicker.
pub(crate) fn busy(messages: &[MessageView], before: &[Flow], length: impl Fn(NodeId, NodeId) -> f64) -> Vec<Flow> {
    let mut flows: Vec<Flow> = Vec::new();
    for (index, message) in messages.iter().enumerate().filter(|(_, message)| is_counted(message)) {
        if let Some(flow) = flows.iter_mut().find(|flow| flow.covers(message)) {
            flow.count += 1;
            flow.kind = flow.kind.filter(|kind| *kind == message.kind);
        } else {
            flows.push(Flow { from: message.from, to: message.to, first: index, count: 1, kind: Some(message.kind) });
        }
    }
    flows.retain(|flow| {
        let was_busy = || before.iter().any(|earlier| (earlier.from, earlier.to) == (flow.from, flow.to));
        let is_crowded = || f64::from(flow.count) * SYMBOL_LENGTH > length(flow.from, flow.to);
        flow.count > SYMBOLS_LIMIT || (flow.count > 2 && is_crowded()) || (flow.count > 1 && was_busy())
    });
    flows
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{MessageId, ServerId, Time};

    use super::*;

    fn messages(count: usize, kind: MessageKind, from: u16, to: u16) -> Vec<MessageView> {
        let message = MessageView {
            id: MessageId(1),
            from: ServerId(from).into(),
            to: ServerId(to).into(),
            kind,
            file: None,
            label: String::new(),
            sent: Time::ZERO,
            arrives: Time::ZERO,
            lost: None,
            doomed: false,
        };
        vec![message; count]
    }

    fn labels(messages: &[MessageView], before: &[Flow], length: f64) -> Vec<String> {
        busy(messages, before, |_, _| length).iter().map(Flow::label).collect()
    }

    #[test]
    fn each_direction_of_a_busy_link_is_counted_without_its_heartbeats() {
        let all = [
            messages(12, MessageKind::Update, 1, 2),
            messages(9, MessageKind::Heartbeat, 1, 2),
            messages(7, MessageKind::Ack, 2, 1),
            messages(2, MessageKind::Update, 1, 3),
        ];
        assert_eq!(labels(&all.concat(), &[], 300.0), ["12 updates", "7 acks"]);
    }

    #[test]
    fn a_short_link_is_busy_sooner_and_mixed_kinds_are_messages() {
        let three = [messages(2, MessageKind::Update, 1, 2), messages(1, MessageKind::Control, 1, 2)].concat();
        assert_eq!(labels(&three, &[], 50.0), ["3 messages"]);
        assert_eq!(labels(&three, &[], 300.0), Vec::<String>::new());
    }

    #[test]
    fn a_flow_lasts_until_one_message_is_left() {
        let before = busy(&messages(6, MessageKind::Update, 1, 2), &[], |_, _| 300.0);
        assert_eq!(labels(&messages(2, MessageKind::Update, 1, 2), &before, 300.0), ["2 updates"]);
        assert_eq!(labels(&messages(1, MessageKind::Update, 1, 2), &before, 300.0), Vec::<String>::new());
    }
}
