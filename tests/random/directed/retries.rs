//! Retries that reach one server after another.

use replicarium_engine::replication::mutation::Mutation;

use super::Directed;

pub fn runs() -> Vec<Directed> {
    vec![
        Directed::planned(Mutation::AnswerReplaceableRetry, "acknowledged-is-kept", LATER_LOG_WINS),
        Directed::planned(Mutation::LedgerGuessesRetriedWrite, "acknowledged-is-kept", EARLIER_LOG_WINS),
        Directed::planned(Mutation::ReplaceLaterWrite, "the ledger", DELAYED_ATTEMPT),
    ]
}

/// S2 logs a write in epoch 2, and S1, which still leads epoch 1, logs another one in the same place. In epoch 3, S1
/// copies its write to S3 and gets the client's retry. S2 then wins epoch 4, because its log ends in a later epoch.
const LATER_LOG_WINS: &str = "
until = '3 s'
clients = [{}, { attempt_time_out = '300 ms', attempts = 4, time_out = '2 s' }]
cluster.zones = ['A', 'B', 'C']
protocol.acks = 1
files = [{ name = 'a', text = 'one' }]
at = [
    { time = '0 s', partition = { side = ['S1'] } },
    { time = '1.01 s', partition = { side = ['S2'] } },
    { time = '1.01 s', heal = ['client 1', 'S2'] },
    { time = '1.01 s', write = { file = 'a', text = 'two' } },
    { time = '1.125 s', heal_all = true },
    { time = '1.125 s', partition = { side = ['S2'] } },
    { time = '1.125 s', write = { file = 'a', text = 'three', client = 'client 2', via = 'S1' } },
    { time = '1.475 s', partition = { side = ['S1'] } },
    { time = '1.725 s', heal_all = true },
]";

/// Two leaders of Raft log the same two writes under the same versions. The earlier log wins, and its leader answers
/// the last retry from its committed entries.
const EARLIER_LOG_WINS: &str = "
until = '3 s'
clients = [{ attempts = 40, time_out = '5 s' }]
cluster.zones = ['A', 'B', 'C']
protocol.name = 'raft'
at = [
    { time = '142821 us', write = { file = 'a', text = 'one', adjustable = true } },
    { time = '506811 us', add_server = {} },
    { time = '506811 us', partition = { side = ['S1', 'S4', 'client 1'] } },
    { time = '691522 us', heal_all = true },
    { time = '691522 us', partition = { side = ['S3', 'client 1'] } },
    { time = '691522 us', write = { file = 'a', text = 'two' } },
    { time = '893860 us', write = { file = 'a', text = 'three', client = 'client 1', via = 'S1' } },
    { time = '1053835 us', add_server = {} },
    { time = '1053835 us', heal_all = true },
    { time = '1053835 us', partition = { side = ['S1', 'S5', 'client 1'] } },
    { time = '1053835 us', write = { file = 'a', text = 'four', client = 'client 1', via = 'S3' } },
    { time = '1397992 us', add_server = {} },
    { time = '1397992 us', heal_all = true },
    { time = '1397992 us', partition = { side = ['S3', 'S6', 'S5', 'client 1'] } },
    { time = '1797992 us', heal_all = true },
]";

/// A write's first attempt is slow to reach S1, and S2 acknowledges the retry. By then S1 has only the next write, from S3.
/// The read makes it the turn of S1.
const DELAYED_ATTEMPT: &str = "
until = '3 s'
clients = [{ attempts = 40, time_out = '5 s' }]
protocol.name = 'multi-primary'
files = [{ name = 'a', text = 'one' }]
at = [
    { time = '0 s', read = 'a' },
    { time = '200 ms', link = { from = 'client 1', to = 'S1', slow_factor = 100 } },
    { time = '200 ms', cut = ['S2', 'S1'] },
    { time = '200 ms', cut = ['S2', 'S3'] },
    { time = '200 ms', write = { file = 'a', text = 'two' } },
    { time = '450 ms', write = { file = 'a', text = 'three', client = 'client 1', via = 'S3' } },
    { time = '2 s', heal_all = true },
]";
