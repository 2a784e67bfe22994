//! What the caption says and suggests while sites are apart, and after they reconnect.

use replicarium_engine::replication::Edit;
use replicarium_engine::world::FileRequest;

use super::*;

const SITE_BUTTONS: [Button; 2] = [Button::Offline, Button::Read];

fn after(visit: &mut Visit, action: Action) -> String {
    visit.act(action);
    visit.watch_to_the_end();
    visit.run.caption().text()
}

fn apart(slug: &str) -> Visit {
    let mut visit = Visit::new(slug);
    visit.watch_to_the_end();
    after(&mut visit, Action::Disconnect(ServerId(1)));
    visit
}

fn edit(site: u16, file: &str, edit: Edit) -> Action {
    Action::AtSite(ServerId(site), FileRequest::Edit { file: file.to_owned(), edit })
}

#[test]
fn equal_counts_are_no_agreement_until_the_sites_have_the_same_updates() {
    let mut visit = apart("sites-counter");
    let like = |site| edit(site, "likes.txt", Edit::Increment(1));
    assert_eq!(after(&mut visit, like(1)), "S1 and S2 have different contents of likes.txt.");
    assert!(after(&mut visit, like(2)).ends_with("some still lack an update."), "{}", visit.transcript());
    assert_eq!(after(&mut visit, Action::Heal), "All sites agree on likes.txt.");
}

#[test]
fn the_suggestions_lead_from_siblings_to_their_merge() {
    let mut visit = apart("sites-deleted-item");
    after(&mut visit, edit(1, "list.txt", Edit::Add("tea".to_owned())));
    after(&mut visit, edit(2, "list.txt", Edit::Add("jam".to_owned())));
    assert!(after(&mut visit, Action::Heal).ends_with("as siblings."), "{}", visit.transcript());
    for _ in 0..2 {
        visit.follow(suggest(&visit.run, &SITE_BUTTONS).expect("a suggestion").step);
        visit.watch_to_the_end();
    }
    assert_eq!(visit.run.caption().text(), "All sites agree on list.txt.", "{}", visit.transcript());
}
