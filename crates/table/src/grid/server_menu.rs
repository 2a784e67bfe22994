//! What a server's menu offers, on the front page and in the lab.

use replicarium_engine::replication::Roles;
use replicarium_engine::sim::NodeId;
use replicarium_engine::world::{LinkView, Role, ServerStatus, ServerView, View};
use replicarium_stage::scene::is_service;

use super::server_action::ServerAction;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServerMenu {
    status: ServerStatus,
    links: Links,
    /// Whether it is not the leader of all its groups already.
    can_lead: bool,
    has_files: bool,
    roles: Option<Roles>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Links {
    Whole,
    PartlyCut,
    Cut,
}

pub struct MenuItem {
    pub action: ServerAction,
    pub label: &'static str,
    pub effect: String,
    pub is_possible: bool,
}

impl ServerMenu {
    pub fn new(server: &ServerView, view: &View) -> Self {
        let protocol = view.policy.description();
        let leads_all = server.role == Role::Primary && server.groups.iter().all(|own| own.role == Role::Primary);
        Self {
            status: server.status,
            links: Links::of(server.id.into(), view),
            can_lead: protocol.has_leader() && !leads_all,
            has_files: !is_service(view),
            roles: protocol.roles(),
        }
    }

    /// Every action, whether or not it is possible now.
    pub fn items(self) -> impl Iterator<Item = MenuItem> {
        use ServerAction::{Crash, CutOff, Kill, Pause, Promote, Remove, Restart, RestoreLinks, Resume, Wipe};
        let actions = [Restart, Resume, Kill, Crash, CutOff, RestoreLinks, Promote, Remove, Pause, Wipe];
        actions.into_iter().map(move |action| self.item(action))
    }

    /// Those of the front page, whose columns have their own button to restart and resume.
    pub fn basic_items(self) -> impl Iterator<Item = MenuItem> {
        use ServerAction::{Pause, Restart, Resume, Wipe};
        self.items().filter(|item| !matches!(item.action, Restart | Resume | Pause | Wipe))
    }

    fn item(self, action: ServerAction) -> MenuItem {
        let is_possible = self.is_possible(action);
        match self.roles.filter(|roles| action == ServerAction::Promote && !roles.is_appointed) {
            Some(roles) => {
                let effect = format!("It becomes the {}.", roles.leader);
                MenuItem { action, label: "Transfer leadership", effect, is_possible }
            }
            None => MenuItem { action, label: action.label(), effect: action.effect().to_owned(), is_possible },
        }
    }

    fn is_possible(self, action: ServerAction) -> bool {
        use ServerStatus::{Crashed, Killed, Paused, Up};
        match action {
            ServerAction::Restart => matches!(self.status, Crashed | Killed),
            ServerAction::Resume => self.status == Paused,
            ServerAction::Kill => self.status != Killed,
            ServerAction::Crash => matches!(self.status, Up | Paused),
            ServerAction::CutOff => matches!(self.status, Up | Paused) && self.links != Links::Cut,
            ServerAction::RestoreLinks => self.links != Links::Whole,
            ServerAction::Promote => self.status == Up && self.has_files && self.can_lead,
            ServerAction::Remove => self.status != Paused,
            ServerAction::Pause => self.status == Up,
            ServerAction::Wipe => self.status == Up && self.has_files,
        }
    }
}

impl Links {
    fn of(node: NodeId, view: &View) -> Self {
        let is_own = |link: &&LinkView| link.first == node || link.second == node;
        let own = || view.links.iter().chain(&view.client_cuts).filter(is_own);
        if !own().any(|link| link.cut) {
            Self::Whole
        } else if own().all(|link| link.cut) {
            Self::Cut
        } else {
            Self::PartlyCut
        }
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ServerId;
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;

    use super::*;

    fn possible(session: &Session, index: usize) -> String {
        let view = session.view();
        let items = ServerMenu::new(&view.servers[index], &view).items();
        items.filter(|item| item.is_possible).map(|item| item.label).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn the_actions_follow_the_role_the_status_and_the_links() {
        let mut session = Session::new(Scenario::by_slug("three-copies").unwrap(), 1);
        assert_eq!(possible(&session, 0), "Kill, Crash, Cut off, Remove, Pause, Wipe");
        assert_eq!(possible(&session, 1), "Kill, Crash, Cut off, Promote, Remove, Pause, Wipe");
        for action in [ServerAction::CutOff, ServerAction::Crash] {
            session.apply(action.command(ServerId(2))).unwrap();
        }
        assert_eq!(possible(&session, 1), "Restart, Kill, Restore the links, Remove");
        assert_eq!(possible(&session, 0), "Kill, Crash, Cut off, Restore the links, Remove, Pause, Wipe");
    }
}
