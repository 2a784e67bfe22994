//! Tiers: named sets of servers, such as the database's or the app's, to which files and services are kept.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::command::error::CommandError;
use crate::sim::{ServerId, TierId};

/// The servers that have one job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tier {
    /// Its name.
    pub name: String,
    /// Its servers. There is at least one, and none is in another tier.
    pub servers: Vec<ServerId>,
}

/// A cluster's tiers, and the files that are kept to them. A file or a service without a tier may use any server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tiers {
    /// The tiers, in the order of their IDs.
    pub all: Vec<Tier>,
    /// The tier of each file that has its own, by file name.
    pub files: BTreeMap<String, TierId>,
    /// The tier of all other files.
    pub file_default: Option<TierId>,
}

impl Tiers {
    /// The tier with this name.
    ///
    /// # Errors
    /// If there is none.
    pub fn find(&self, name: &str) -> Result<TierId, CommandError> {
        self.first_with(|tier| tier.name == name).ok_or_else(|| CommandError::NoSuchTier {
            tier: name.to_owned(),
            known: self.all.iter().map(|tier| tier.name.clone()).collect(),
        })
    }

    /// A tier's name.
    #[must_use]
    pub fn name(&self, tier: TierId) -> &str {
        self.all.get(usize::from(tier.0)).map_or("?", |tier| &tier.name)
    }

    /// A tier's servers, whether they are up or not.
    #[must_use]
    pub fn servers(&self, tier: TierId) -> &[ServerId] {
        self.all.get(usize::from(tier.0)).map_or(&[], |tier| &tier.servers)
    }

    /// The tier that a server is in.
    #[must_use]
    pub fn server_tier(&self, server: ServerId) -> Option<TierId> {
        self.first_with(|tier| tier.servers.contains(&server))
    }

    /// The tier to which the file with this name is kept.
    #[must_use]
    pub fn file_tier(&self, name: &str) -> Option<TierId> {
        self.files.get(name).copied().or(self.file_default)
    }

    /// Whether a server may hold a file or a service that has this tier, or none.
    #[must_use]
    pub fn admits(&self, tier: Option<TierId>, server: ServerId) -> bool {
        tier.is_none_or(|tier| self.servers(tier).contains(&server))
    }

    /// Like [`Self::admits`].
    ///
    /// # Errors
    /// If the server is outside the tier.
    pub fn check_admits(&self, tier: Option<TierId>, server: ServerId) -> Result<(), CommandError> {
        match tier {
            Some(tier) if !self.servers(tier).contains(&server) => {
                Err(CommandError::OutsideTier { server, tier: self.name(tier).to_owned() })
            }
            _ => Ok(()),
        }
    }

    /// Puts a new server into a tier.
    pub fn join(&mut self, tier: TierId, server: ServerId) {
        if let Some(tier) = self.all.get_mut(usize::from(tier.0)) {
            tier.servers.push(server);
        }
    }

    pub(crate) fn leave(&mut self, server: ServerId) {
        for tier in &mut self.all {
            tier.servers.retain(|other| *other != server);
        }
    }

    fn first_with(&self, is_wanted: impl Fn(&Tier) -> bool) -> Option<TierId> {
        u8::try_from(self.all.iter().position(is_wanted)?).ok().map(TierId)
    }
}
