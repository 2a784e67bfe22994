//! The shorthands of the commands.

use replicarium_engine::notation::{CoordinatorName, NodeName, ServerName, ZoneName, server};
use replicarium_engine::sim::{CoordinatorId, ServerId};
use serde::Deserialize;
use serde::de::value::{SeqAccessDeserializer, StrDeserializer};
use serde::de::{Deserializer, Error, SeqAccess};

use super::{AddServerForm, DropForm, OneWayForm, PartitionForm};
use crate::syntax::shorthand::{OneOrMore, Shorthand};

impl Shorthand for AddServerForm {
    const EXPECTED: &'static str = "a zone such as \"A\", or {} for the zone with the fewest servers";

    fn from_text<E: Error>(text: &str) -> Result<Self, E> {
        Ok(Self { zone: Some(ZoneName::deserialize(StrDeserializer::<E>::new(text))?), tier: None })
    }
}

impl Shorthand for OneWayForm {
    const EXPECTED: &'static str =
        "the sender and the receiver, as in [\"S1\", \"S2\"] or { from = \"S1\", to = \"S2\" }";

    fn from_list<'de, A: SeqAccess<'de>>(list: A) -> Result<Self, A::Error> {
        match Vec::<NodeName>::deserialize(SeqAccessDeserializer::new(list))?[..] {
            [from, to] => Ok(Self { from, to }),
            ref nodes => Err(A::Error::invalid_length(nodes.len(), &Self::EXPECTED)),
        }
    }

    #[cfg(feature = "schema")]
    fn short_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        generator.subschema_for::<[NodeName; 2]>()
    }
}

impl Shorthand for DropForm {
    const EXPECTED: &'static str = OneWayForm::EXPECTED;

    fn from_list<'de, A: SeqAccess<'de>>(list: A) -> Result<Self, A::Error> {
        OneWayForm::from_list(list).map(|OneWayForm { from, to }| Self { from, to, id: None })
    }

    #[cfg(feature = "schema")]
    fn short_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        OneWayForm::short_schema(generator)
    }
}

impl Shorthand for PartitionForm {
    const EXPECTED: &'static str = "the nodes to cut off, as in [\"S1\"] or { side = [\"S1\"], direction = \"into\" }";

    fn from_text<E: Error>(text: &str) -> Result<Self, E> {
        Ok(Self { side: vec![NodeName::deserialize(StrDeserializer::<E>::new(text))?], direction: None })
    }

    /// A flat list of nodes is one side. Of two lists, the shorter one is cut off, so that unlisted nodes, such as the
    /// coordinator and the clients, stay with the majority.
    fn from_list<'de, A: SeqAccess<'de>>(list: A) -> Result<Self, A::Error> {
        let mut groups: Vec<OneOrMore<NodeName>> = Vec::deserialize(SeqAccessDeserializer::new(list))?;
        if groups.iter().all(|group| !group.is_list) {
            return Ok(Self { side: groups.into_iter().flat_map(|group| group.names).collect(), direction: None });
        }
        groups.sort_by_key(|group| group.names.len());
        let problem = match &groups[..] {
            [minority, majority] if minority.names.iter().any(|node| majority.names.contains(node)) => {
                "a node is on both sides"
            }
            [minority, majority] if minority.names.len() == majority.names.len() => {
                "two sides of the same size leave it unclear which one has the coordinator and the clients"
            }
            [side] | [side, _] => return Ok(Self { side: side.names.clone(), direction: None }),
            _ => "a partition has two sides, so each additional one needs its own [[at]]",
        };
        Err(A::Error::custom(format_args!("{problem}; name {}", Self::EXPECTED)))
    }

    #[cfg(feature = "schema")]
    fn short_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let node = generator.subschema_for::<NodeName>();
        let nodes = generator.subschema_for::<OneOrMore<NodeName>>();
        schemars::json_schema!({ "anyOf": [node, { "type": "array", "items": nodes }] })
    }
}

/// A node that can crash and restart.
#[derive(Clone, Copy, Debug)]
pub(super) enum Process {
    Server(ServerId),
    Coordinator(CoordinatorId),
}

impl<'de> Deserialize<'de> for Process {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let name = StrDeserializer::new(&text);
        if text.starts_with("coordinator") && server(&text).is_none() {
            CoordinatorName::deserialize(name).map(|node| Self::Coordinator(node.0))
        } else {
            ServerName::deserialize(name).map(|server| Self::Server(server.0))
        }
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Process {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Process".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let names = [generator.subschema_for::<ServerName>(), generator.subschema_for::<CoordinatorName>()];
        schemars::json_schema!({ "anyOf": names })
    }
}
