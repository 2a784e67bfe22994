//! A JSON serializer that replaces the engine's numeric IDs with names.
//!
//! It recognizes an ID by the name of its type, so it needs no list of fields.

use core::fmt::Display;

use replicarium_engine::sim::{ClientId, CoordinatorId, FileId, NodeId, ServerId, ZoneId};
use replicarium_session::Session;
use serde::ser::{
    Error as _, Impossible, Serialize, SerializeSeq, SerializeStruct, SerializeStructVariant, Serializer,
};
use serde_json::{Error, Map, Value};

use super::node_name;

/// Serializes data with the names that a session knows.
#[derive(Clone, Copy)]
pub(super) struct Named<'a>(pub &'a Session);

/// The number in an identifier, if it fits into `T`.
fn number<T: TryFrom<u64>>(value: &Value) -> Result<T, Error> {
    let number = value.as_u64().and_then(|number| T::try_from(number).ok());
    number.ok_or_else(|| Error::custom("an identifier is no number"))
}

impl Named<'_> {
    /// The name for an ID, if its type is one that has names.
    fn name(self, identifier: &str, value: &Value) -> Result<Option<String>, Error> {
        Ok(Some(match identifier {
            "ServerId" => node_name(NodeId::Server(ServerId(number(value)?))),
            "ClientId" => node_name(NodeId::Client(ClientId(number(value)?))),
            "CoordinatorId" => node_name(NodeId::Coordinator(CoordinatorId(number(value)?))),
            "ZoneId" => ZoneId(number(value)?).to_string(),
            "FileId" => self.0.file_name(FileId(number(value)?)).to_owned(),
            _ => return Ok(None),
        }))
    }
}

macro_rules! numbers {
    ($($method:ident: $number:ty),+ $(,)?) => {
        $(fn $method(self, value: $number) -> Result<Value, Error> {
            Ok(Value::from(value))
        })+
    };
}

impl<'a> Serializer for Named<'a> {
    type Ok = Value;
    type Error = Error;
    type SerializeSeq = List<'a>;
    type SerializeStruct = Fields<'a>;
    type SerializeStructVariant = Fields<'a>;
    // No event has any of these.
    type SerializeTuple = Impossible<Value, Error>;
    type SerializeTupleStruct = Impossible<Value, Error>;
    type SerializeTupleVariant = Impossible<Value, Error>;
    type SerializeMap = Impossible<Value, Error>;

    numbers! {
        serialize_bool: bool, serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64,
        serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64, serialize_f32: f32,
        serialize_f64: f64, serialize_str: &str, serialize_bytes: &[u8],
    }

    fn serialize_char(self, value: char) -> Result<Value, Error> {
        Ok(Value::String(value.to_string()))
    }

    fn serialize_none(self) -> Result<Value, Error> {
        Ok(Value::Null)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<Value, Error> {
        value.serialize(self)
    }

    fn serialize_unit(self) -> Result<Value, Error> {
        Ok(Value::Null)
    }

    fn serialize_unit_struct(self, _: &'static str) -> Result<Value, Error> {
        Ok(Value::Null)
    }

    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> Result<Value, Error> {
        Ok(Value::String(variant.to_owned()))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &'static str, value: &T) -> Result<Value, Error> {
        let value = value.serialize(self)?;
        Ok(self.name(name, &value)?.map_or(value, Value::String))
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result<Value, Error> {
        let value = value.serialize(self)?;
        // A node's name already says what kind of node it is.
        Ok(if name == "NodeId" { value } else { Value::Object(Map::from_iter([(variant.to_owned(), value)])) })
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<List<'a>, Error> {
        Ok(List { named: self, values: Vec::with_capacity(length.unwrap_or_default()) })
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Fields<'a>, Error> {
        Ok(Fields { named: self, variant: None, values: Map::new() })
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Fields<'a>, Error> {
        Ok(Fields { named: self, variant: Some(variant), values: Map::new() })
    }

    fn serialize_tuple(self, _: usize) -> Result<Self::SerializeTuple, Error> {
        Err(Error::custom("a tuple has no names"))
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Self::SerializeTupleStruct, Error> {
        Err(nameless(name))
    }

    fn serialize_tuple_variant(
        self,
        name: &'static str,
        _: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Self::SerializeTupleVariant, Error> {
        Err(nameless(name))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self::SerializeMap, Error> {
        Err(Error::custom("a map has keys that are no names"))
    }
}

fn nameless(name: impl Display) -> Error {
    Error::custom(format_args!("the parts of {name} have no names"))
}

/// A sequence that is being serialized.
pub(super) struct List<'a> {
    named: Named<'a>,
    values: Vec<Value>,
}

impl SerializeSeq for List<'_> {
    type Ok = Value;
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.values.push(value.serialize(self.named)?);
        Ok(())
    }

    fn end(self) -> Result<Value, Error> {
        Ok(Value::Array(self.values))
    }
}

/// A struct that is being serialized, with its field names in camel case.
pub(super) struct Fields<'a> {
    named: Named<'a>,
    /// The enum variant that the fields belong to, if any.
    variant: Option<&'static str>,
    values: Map<String, Value>,
}

impl SerializeStruct for Fields<'_> {
    type Ok = Value;
    type Error = Error;

    fn serialize_field<T: Serialize + ?Sized>(&mut self, key: &'static str, value: &T) -> Result<(), Error> {
        self.values.insert(camel_case(key), value.serialize(self.named)?);
        Ok(())
    }

    fn end(self) -> Result<Value, Error> {
        let fields = Value::Object(self.values);
        Ok(match self.variant {
            Some(variant) => Value::Object(Map::from_iter([(variant.to_owned(), fields)])),
            None => fields,
        })
    }
}

impl SerializeStructVariant for Fields<'_> {
    type Ok = Value;
    type Error = Error;

    fn serialize_field<T: Serialize + ?Sized>(&mut self, key: &'static str, value: &T) -> Result<(), Error> {
        SerializeStruct::serialize_field(self, key, value)
    }

    fn end(self) -> Result<Value, Error> {
        SerializeStruct::end(self)
    }
}

fn camel_case(name: &str) -> String {
    let mut words = name.split('_');
    let mut joined = words.next().unwrap_or_default().to_owned();
    for word in words {
        let mut letters = word.chars();
        joined.extend(letters.next().map(|first| first.to_ascii_uppercase()));
        joined.push_str(letters.as_str());
    }
    joined
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{EventId, GroupId};
    use replicarium_scenario::Scenario;

    use super::*;

    #[derive(serde::Serialize)]
    enum Sample {
        Empty,
        Full { any_name: ServerId, some: Vec<NodeId>, file: Option<FileId>, nothing: Option<FileId>, group: GroupId },
    }

    #[test]
    fn ids_are_replaced_by_names_regardless_of_the_field() {
        let session = Session::new(&Scenario::all()[0], 61);
        let named = Named(&session);
        assert_eq!(Sample::Empty.serialize(named).unwrap(), "Empty");
        let sample = Sample::Full {
            any_name: ServerId(3),
            some: vec![NodeId::Client(ClientId(1)), NodeId::Coordinator(CoordinatorId(2))],
            file: Some(FileId(0)),
            nothing: None,
            group: GroupId(4),
        };
        let name = session.file_name(FileId(0));
        let fields = serde_json::json!({
            "anyName": "S3", "some": ["client 1", "coordinator 2"], "file": name, "nothing": null, "group": 4,
        });
        assert_eq!(sample.serialize(named).unwrap(), serde_json::json!({ "Full": fields }));
        assert_eq!(ZoneId(1).serialize(named).unwrap(), "Zone B");
        assert_eq!(EventId(7).serialize(named).unwrap(), 7);
    }

    #[test]
    fn field_names_are_camel_case() {
        assert_eq!(camel_case("with_empty_disk"), "withEmptyDisk");
        assert_eq!(camel_case("server"), "server");
    }
}
