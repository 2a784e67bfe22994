//! The messages, timers and facts of all protocols, as enums.

use serde::{Deserialize, Serialize};

use super::Policy;
use crate::replication::{Cargo, Describe, FileNames, Importance, Observed, Payload, Protocol, Topic};
use crate::sim::{FileId, GroupId, ServerId};

/// Converts between a protocol's own types and the enums for all protocols.
pub trait Registered: Observed {
    fn message(own: Self::Message) -> PeerMessage;
    fn own_message(message: PeerMessage) -> Option<Self::Message>;
    fn own_message_of(message: &PeerMessage) -> Option<&Self::Message>;
    fn timer(own: Self::Timer) -> ProtocolTimer;
    fn own_timer(timer: ProtocolTimer) -> Option<Self::Timer>;
    fn fact(own: Self::Fact) -> ProtocolFact;
    fn settings(policy: &Policy) -> Self::Settings;
}

macro_rules! words {
    ($($(#[$on:meta])* $field:ident: $name:ident,)+) => {
        $(
            $(#[$on])*
            use crate::replication::protocols::$field::$name;
        )+

        /// A message between the members of a group, for any protocol.
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[allow(missing_docs, reason = "each variant is named after its protocol")]
        pub enum PeerMessage {
            $($(#[$on])* $name(<$name as Protocol>::Message)),+
        }

        /// A timer of any protocol.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[allow(missing_docs, reason = "each variant is named after its protocol")]
        pub enum ProtocolTimer {
            $($(#[$on])* $name(<$name as Protocol>::Timer)),+
        }

        /// A protocol-specific event of any protocol.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[allow(missing_docs, reason = "each variant is named after its protocol")]
        pub enum ProtocolFact {
            $($(#[$on])* $name(<$name as Protocol>::Fact)),+
        }

        $(
            $(#[$on])*
            #[allow(irrefutable_let_patterns, reason = "as long as only one protocol has messages or timers")]
            #[allow(unreachable_code, reason = "a protocol without messages or timers has no values of those types")]
            impl Registered for $name {
                fn message(own: Self::Message) -> PeerMessage {
                    PeerMessage::$name(own)
                }

                fn own_message(message: PeerMessage) -> Option<Self::Message> {
                    if let PeerMessage::$name(own) = message { Some(own) } else { None }
                }

                fn own_message_of(message: &PeerMessage) -> Option<&Self::Message> {
                    if let PeerMessage::$name(own) = message { Some(own) } else { None }
                }

                fn timer(own: Self::Timer) -> ProtocolTimer {
                    ProtocolTimer::$name(own)
                }

                fn own_timer(timer: ProtocolTimer) -> Option<Self::Timer> {
                    if let ProtocolTimer::$name(own) = timer { Some(own) } else { None }
                }

                fn fact(own: Self::Fact) -> ProtocolFact {
                    ProtocolFact::$name(own)
                }

                fn settings(policy: &Policy) -> Self::Settings {
                    policy.$field
                }
            }
        )+

        impl Payload for PeerMessage {
            fn size_bytes(&self) -> u64 {
                match self {
                    $($(#[$on])* Self::$name(own) => own.size_bytes()),+
                }
            }

            fn cargo(&self) -> Cargo {
                match self {
                    $($(#[$on])* Self::$name(own) => own.cargo()),+
                }
            }

            fn label(&self) -> Option<&'static str> {
                match self {
                    $($(#[$on])* Self::$name(own) => Payload::label(own)),+
                }
            }

            fn is_repair(&self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(own) => own.is_repair()),+
                }
            }

            fn brings_data(&self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(own) => own.brings_data()),+
                }
            }
        }

        impl Describe for ProtocolFact {
            fn sentence(&self, server: ServerId, group: GroupId, names: FileNames<'_, '_>) -> String {
                match self {
                    $($(#[$on])* Self::$name(own) => own.sentence(server, group, names)),+
                }
            }

            fn label(&self) -> String {
                match self {
                    $($(#[$on])* Self::$name(own) => own.label()),+
                }
            }

            fn importance(&self) -> Importance {
                match self {
                    $($(#[$on])* Self::$name(own) => own.importance()),+
                }
            }

            fn topic(&self) -> Topic {
                match self {
                    $($(#[$on])* Self::$name(own) => own.topic()),+
                }
            }

            fn file(&self) -> Option<FileId> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.file()),+
                }
            }

            fn file_mut(&mut self) -> Option<&mut FileId> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.file_mut()),+
                }
            }

            fn waits_for(&self) -> Option<String> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.waits_for()),+
                }
            }

            fn discards(&self) -> Option<crate::replication::Version> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.discards()),+
                }
            }

            fn annotation(&self) -> Option<String> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.annotation()),+
                }
            }

            fn duplicate(&self) -> Option<(crate::replication::Version, bool)> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.duplicate()),+
                }
            }

            fn forgets_deletion(&self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(own) => own.forgets_deletion()),+
                }
            }

            fn serves_clients(&self) -> Option<bool> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.serves_clients()),+
                }
            }

            fn is_error(&self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(own) => own.is_error()),+
                }
            }

            fn hands_over(&self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(own) => own.hands_over()),+
                }
            }

            fn order(&self) -> Option<&[ServerId]> {
                match self {
                    $($(#[$on])* Self::$name(own) => own.order()),+
                }
            }
        }
    };
}

with_protocols!(words);
