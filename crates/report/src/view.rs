//! A snapshot of a session.

use replicarium_engine::event::refusal_sentence;
use replicarium_engine::sim::{GroupId, LinkQuality, NodeId, ServerId};
use replicarium_engine::world::{
    CoordinatorView, CopyView, GroupRoleView, GroupView, LinkView, MessageView, OperationView, OutcomeView, ServerView,
    View,
};
use serde::Serialize;

use super::{
    Health, LedgerReport, MessageLabel, OperationLabel, OutcomeLabel, RoleLabel, StatusLabel, milliseconds, node_name,
};

/// A snapshot of a session.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ViewReport {
    /// The time of the snapshot, in milliseconds since the simulation began.
    pub now_ms: f64,
    /// The servers, ordered by number.
    pub servers: Vec<ServerReport>,
    /// The coordinator's state.
    pub coordinator: CoordinatorReport,
    /// The links between servers, and between servers and the coordinator.
    pub links: Vec<LinkReport>,
    /// The messages in flight, in the order in which they were sent.
    pub messages: Vec<MessageReport>,
    /// The most recent operations of all clients, oldest first.
    pub operations: Vec<OperationReport>,
    /// The survival ledger.
    pub ledger: LedgerReport,
    /// The policy, formatted for display.
    pub policy: Vec<PolicyRow>,
    /// The policy's guarantees for replicated files, as sentences.
    pub promises: Vec<String>,
}

/// A rule of the policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct PolicyRow {
    /// The name of the rule.
    pub label: String,
    /// The rule's value.
    pub value: String,
}

/// One server.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ServerReport {
    /// Its name, as in `S1`.
    pub server: String,
    /// Its failure domain, as in `Zone A`.
    pub zone: String,
    /// Whether it is up, paused, crashed or killed.
    pub status: StatusLabel,
    /// The role that it believes it has in the group of all servers.
    pub role: RoleLabel,
    /// The highest epoch that it has seen.
    pub epoch: u64,
    /// Whether the coordinator suspects it.
    pub suspected: bool,
    /// The role that it believes it has in each of its groups.
    pub groups: Vec<ServerGroupReport>,
    /// The bytes of file data on its disk.
    pub used_bytes: u64,
    /// The drift of its clock, in parts per million. A positive value means that the clock runs fast.
    pub clock_drift_ppm: i32,
    /// The file copies that it stores.
    pub copies: Vec<FileCopyReport>,
}

/// A server's role in one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ServerGroupReport {
    /// The number of the group; 0 is the group of all servers.
    pub group: u16,
    /// The server's role in the group.
    pub role: RoleLabel,
    /// The highest epoch that the server has seen in the group.
    pub epoch: u64,
}

/// A copy of a file on a server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FileCopyReport {
    /// The name of the file.
    pub file: String,
    /// The version of this copy.
    pub version: u64,
    /// How the copy compares with the last acknowledged version.
    pub health: Health,
    /// Whether the copy is on disk yet. If not, a crash loses it.
    pub on_disk: bool,
    /// Its size in bytes.
    pub size_bytes: u64,
}

/// The coordinator's state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CoordinatorReport {
    /// The coordinator nodes that are running.
    pub nodes_up: Vec<String>,
    /// The running node that believes it is the leader. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader: Option<String>,
    /// The servers that the coordinator suspects of having failed.
    pub suspects: Vec<String>,
    /// The coordinator's view of each group.
    pub groups: Vec<GroupReport>,
}

/// The coordinator's view of a replica group or a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct GroupReport {
    /// Its number; 0 is the group of all servers.
    pub group: u16,
    /// The epoch of the coordinator's last decision about the group.
    pub epoch: u64,
    /// Its primary. Omitted if it has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub primary: Option<String>,
    /// The in-sync servers.
    pub in_sync: Vec<String>,
    /// The servers that are catching up.
    pub joining: Vec<String>,
    /// Whether a new primary is being elected.
    pub electing: bool,
    /// Whether the failover is waiting for an operator to promote a server.
    pub waits_for_operator: bool,
}

/// A link between two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct LinkReport {
    /// One end.
    pub first: String,
    /// The other end.
    pub second: String,
    /// Whether it is cut in at least one direction.
    pub cut: bool,
    /// The node whose messages are lost, if the link is cut in one direction only. Otherwise omitted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cut_from: Option<String>,
    /// Whether it loses, duplicates, reorders or delays messages.
    pub bad: bool,
}

/// A message in flight. The fraction of its path that it has travelled is `(nowMs - sentMs) / (arrivesMs - sentMs)`.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MessageReport {
    /// The message's ID.
    pub message: u64,
    /// The sender.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// The kind of message.
    pub kind: MessageLabel,
    /// When it was sent, in milliseconds since the simulation began.
    pub sent_ms: f64,
    /// When it arrives, or would have arrived if it had not been lost.
    pub arrives_ms: f64,
    /// When it was lost. Omitted if it was not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lost_ms: Option<f64>,
    /// Whether it is lost, or its receiver is currently down.
    pub doomed: bool,
}

/// A client's operation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OperationReport {
    /// The operation's ID.
    pub operation: u64,
    /// The client.
    pub client: String,
    /// The kind of operation.
    pub kind: OperationLabel,
    /// The name of the file or the service.
    pub file: String,
    /// When the operation started, in milliseconds since the simulation began.
    pub started_ms: f64,
    /// When the client learned the outcome. Omitted while the operation is pending.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended_ms: Option<f64>,
    /// The outcome as the client sees it.
    pub outcome: OutcomeLabel,
    /// The version that was written or read. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<u64>,
    /// The contents that were read. Omitted unless they are text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// Why it was refused. Omitted if it was not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// All values that a read returned, oldest first. Omitted unless there were several.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub siblings: Vec<SiblingReport>,
}

/// One of several concurrent values of a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
pub struct SiblingReport {
    /// Its version.
    pub version: u64,
    /// Its contents. Omitted unless they are text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

impl From<&View> for ViewReport {
    fn from(view: &View) -> Self {
        let rule = |(label, value): (&'static str, String)| PolicyRow { label: label.to_owned(), value };
        Self {
            now_ms: milliseconds(view.now),
            servers: view.servers.iter().map(ServerReport::from).collect(),
            coordinator: CoordinatorReport::from(&view.coordinator),
            links: view.links.iter().map(LinkReport::from).collect(),
            messages: view.messages.iter().map(MessageReport::from).collect(),
            operations: view.operations.iter().map(OperationReport::from).collect(),
            ledger: LedgerReport::from(&view.ledger),
            policy: view.policy.rows().into_iter().map(rule).collect(),
            promises: view.policy.promise_sentences(),
        }
    }
}

impl From<&ServerView> for ServerReport {
    fn from(server: &ServerView) -> Self {
        let group = |role: &GroupRoleView| ServerGroupReport {
            group: number_of(role.group),
            role: RoleLabel::from(&role.role),
            epoch: role.epoch.0,
        };
        Self {
            server: server.id.to_string(),
            zone: server.zone.to_string(),
            status: StatusLabel::from(&server.status),
            role: RoleLabel::from(&server.role),
            epoch: server.epoch.0,
            suspected: server.suspected,
            groups: server.groups.iter().map(group).collect(),
            used_bytes: server.used_bytes,
            clock_drift_ppm: server.clock_drift_ppm,
            copies: server.copies.iter().map(FileCopyReport::from).collect(),
        }
    }
}

impl From<&CopyView> for FileCopyReport {
    fn from(copy: &CopyView) -> Self {
        Self {
            file: copy.name.clone(),
            version: copy.version.0,
            health: Health::from(&copy.health),
            on_disk: copy.on_disk,
            size_bytes: copy.content.size_bytes(),
        }
    }
}

impl From<&CoordinatorView> for CoordinatorReport {
    fn from(coordinator: &CoordinatorView) -> Self {
        let up = coordinator.nodes.iter().filter(|node| node.is_up);
        let leader = coordinator.nodes.iter().find(|node| node.is_up && node.leads);
        Self {
            nodes_up: up.map(|node| node_name(NodeId::Coordinator(node.id))).collect(),
            leader: leader.map(|node| node_name(NodeId::Coordinator(node.id))),
            suspects: names(&coordinator.suspects),
            groups: coordinator.groups.iter().map(GroupReport::from).collect(),
        }
    }
}

impl From<&GroupView> for GroupReport {
    fn from(group: &GroupView) -> Self {
        Self {
            group: number_of(group.id),
            epoch: group.epoch.0,
            primary: group.primary.map(|server| server.to_string()),
            in_sync: names(&group.in_sync),
            joining: names(&group.joining),
            electing: group.electing,
            waits_for_operator: group.waits_for_operator,
        }
    }
}

impl From<&LinkView> for LinkReport {
    fn from(link: &LinkView) -> Self {
        Self {
            first: node_name(link.first),
            second: node_name(link.second),
            cut: link.cut,
            cut_from: link.cut_from.map(node_name),
            bad: link.quality != LinkQuality::default(),
        }
    }
}

impl From<&MessageView> for MessageReport {
    fn from(message: &MessageView) -> Self {
        Self {
            message: message.id.0,
            from: node_name(message.from),
            to: node_name(message.to),
            kind: MessageLabel::from(&message.kind),
            sent_ms: milliseconds(message.sent),
            arrives_ms: milliseconds(message.arrives),
            lost_ms: message.lost.map(milliseconds),
            doomed: message.doomed,
        }
    }
}

impl From<&OperationView> for OperationReport {
    fn from(operation: &OperationView) -> Self {
        let (version, content, reason) = match &operation.outcome {
            OutcomeView::Ok { version, content } => (*version, content.as_ref(), None),
            OutcomeView::Refused(reason) => (None, None, Some(refusal_sentence(*reason))),
            OutcomeView::Pending | OutcomeView::Unknown => (None, None, None),
        };
        let text = content.and_then(|content| core::str::from_utf8(content.bytes()).ok());
        Self {
            operation: operation.id.0,
            client: node_name(NodeId::Client(operation.client)),
            kind: OperationLabel::from(&operation.kind),
            file: operation.name.to_string(),
            started_ms: milliseconds(operation.started),
            ended_ms: operation.ended.map(milliseconds),
            outcome: OutcomeLabel::from(&operation.outcome),
            version: version.map(|version| version.0),
            text: text.map(str::to_owned),
            reason,
            siblings: operation
                .siblings
                .iter()
                .map(|copy| SiblingReport {
                    version: copy.version.0,
                    text: copy.content.clone().and_then(|content| String::from_utf8(content.into()).ok()),
                })
                .collect(),
        }
    }
}

fn names(servers: &[ServerId]) -> Vec<String> {
    servers.iter().map(ToString::to_string).collect()
}

fn number_of(group: GroupId) -> u16 {
    group.0
}
