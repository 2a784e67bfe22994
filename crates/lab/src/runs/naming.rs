//! Names a new run after how it differs from the current one.

use replicarium_session::Session;

use super::ROOT_BRANCH_NAME;
use crate::design::{self, Software};
use crate::labels;

pub(super) fn branch_name(current: &Session, session: &Session) -> String {
    let old = current.scenario();
    let new = session.scenario();
    if design::is_new_cluster(new) && old.source != new.source {
        return Software::from_scenario(new).summary(&new.settings.servers);
    }
    if old.slug != new.slug {
        return new.title.clone();
    }
    if old.variation != new.variation {
        return new.tried().map_or(ROOT_BRANCH_NAME.to_owned(), |one| one.title.clone());
    }
    let added = new.overrides.strip_prefix(old.overrides.as_slice()).and_then(<[_]>::last);
    let changed = added.or_else(|| new.overrides.iter().rev().find(|set| !old.overrides.contains(set)));
    // A change of protocol also moves the old protocol's settings aside, which is not worth naming.
    if let Some(all @ [_, _, ..]) = new.overrides.strip_prefix(old.overrides.as_slice())
        && all.iter().all(|set| !["protocol", "protocol.name"].contains(&set.key.as_str()))
    {
        return all.iter().map(|set| labels::setting(new, set)).collect::<Vec<_>>().join(" and ");
    }
    match changed {
        Some(set) if set.key == "backups" && current.backups().is_empty() => "with a backup".to_owned(),
        Some(set) => labels::setting(new, set),
        None if old.overrides.len() > new.overrides.len() => ROOT_BRANCH_NAME.to_owned(),
        None if current.seed() != session.seed() => format!("seed {}", session.seed()),
        None => "again".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn the_name_says_what_differs() {
        let run = |slug, seed| Session::new(Scenario::by_slug(slug).unwrap(), seed);
        let current = run("three-copies", 1);
        assert_eq!(branch_name(&current, &current), "again");
        assert_eq!(branch_name(&current, &run("three-copies", 2)), "seed 2");
        let other = run("split-brain", 2);
        assert_eq!(branch_name(&current, &other), other.scenario().title);
    }
}
