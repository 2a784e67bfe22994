//! The commands that release 0.1.1 added: those for tiers, a load balancer and the coordinator's servers.

use replicarium_engine::sim::{Content, ServerId, Span, ZoneId};
use replicarium_engine::world::{Command, FirstCopies, Placement, ServiceOption};

pub fn data_centres() -> Vec<Command> {
    let options = vec![
        ServiceOption::Tier(Some("app".to_owned())),
        ServiceOption::Balancer(vec![ServerId(3), ServerId(1)]),
        ServiceOption::BalancerTimeout(Span::from_millis(70)),
    ];
    let placement = Placement::Adjustable(FirstCopies::Including(ServerId(4), 2));
    vec![
        Command::AddServerToTier { tier: "db".to_owned(), zone: Some(ZoneId(2)) },
        Command::PlaceCoordinator { servers: vec![ServerId(2), ServerId(3), ServerId(4)] },
        Command::SetService { service: "shop".to_owned(), options },
        Command::Write { file: "orders.txt".to_owned(), content: Content::new(b"One tea"), placement },
    ]
}
