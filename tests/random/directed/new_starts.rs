//! Files that start again after all their copies were lost.

use replicarium_engine::replication::mutation::Mutation;

use super::Directed;

pub fn runs() -> Vec<Directed> {
    let run = |protocol| {
        let text = format!("protocol.name = '{protocol}'\n{SECOND_START}");
        Directed {
            loses_a_file: true,
            ..Directed::planned(Mutation::WriteAfterNewStart, "acknowledged-is-kept", &text)
        }
    };
    vec![run("primary-replica"), run("chain")]
}

/// The file starts again on S2, which gets no write. It then starts again on S3, while a request is on its way to S2.
const SECOND_START: &str = "
until = '1 s'
cluster.zones = ['A', 'B', 'C']
files = [{ name = 'a', text = 'one', copies = 'one server S1', adjustable = true }]
at = [
    { time = '0 s', kill = 'S1' },
    { time = '0 s', write = { file = 'a', text = 'two' } },
    { time = '400 ms', cut = ['S2', 'coordinator 1'] },
    { time = '400 ms', write = { file = 'a', text = 'three', client = 'client 1', via = 'S2' } },
    { time = '500 ms', heal_all = true },
]";
