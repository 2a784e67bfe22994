//! Checks that every protocol provides the consistency that its contract promises.

use replicarium_consistency::{Answer, Level};
use replicarium_session::Session;

use super::model::{Failure, failure};

pub fn check(session: &Session) -> Result<(), Failure> {
    for key in session.consistency().report.keys.iter().filter(|key| key.holds(Level::Linearizable) != Answer::Yes) {
        if session.consistency_promise(&key.key).is_linearizable {
            return failure("linearizable-as-promised", format!("{}: {}", key.key, key.sentence()));
        }
    }
    Ok(())
}

#[cfg(feature = "mutations")]
#[test]
fn the_judge_catches_a_chain_that_answers_from_a_dirty_copy() {
    use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};

    use super::options::{Family, Options};

    break_on_purpose(Some(Mutation::AnswerDirty));
    let session = |seed| super::run::generate(&Options::draw(Family::ChainsCalm, seed)).session;
    let is_caught = (0..1_000).filter_map(session).any(|session| check(&session).is_err());
    break_on_purpose(None);
    assert!(is_caught);
}
