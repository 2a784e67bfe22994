//! What the visitors got in one experiment of the website's guide. It stays on the screen beside the next.

use replicarium_engine::sim::{Content, ServerId, Span, Time};
use replicarium_engine::world::CallView;
use replicarium_session::Session;

use crate::grid::service::Service;
use crate::time::milliseconds;
use crate::visitors::{self, Answer, Bar};

/// What takes the place of the visitors' chart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    pub samples: Vec<Sample>,
    /// The title of the live chart, which follows the samples. Without samples, that chart is always shown.
    pub live: Option<String>,
    /// Whether the charts are tests of one design. Otherwise the first of two is from before a change.
    pub are_tests: bool,
    /// It takes the place of all charts, and of the visitors' window.
    pub stale_read: Option<StaleRead>,
}

/// Calls that began one after the other, and have all ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The design and what happened to it, as in "1 instance, S2 killed".
    pub title: String,
    pub bars: Vec<Bar>,
    /// Whether the file was changed meanwhile, so that it matters which text the visitors got.
    pub has_write: bool,
}

impl Sample {
    /// The calls that have ended since a time. A fault hits those that were under way too.
    pub fn since(since: Time, title: String, service: &Service, session: &Session) -> Self {
        Self { title, bars: visitors::ended_since(since, service, session), has_write: false }
    }

    /// The last so many calls.
    pub fn latest(count: usize, title: String, service: &Service, session: &Session) -> Self {
        let mut sample = Self::since(Time::ZERO, title, service, session);
        sample.bars.drain(..sample.bars.len().saturating_sub(count));
        sample
    }

    pub fn count(&self, answer: Answer) -> usize {
        self.bars.iter().filter(|bar| bar.answer == answer).count()
    }

    /// The longest wait for a page. None if nobody got one.
    pub fn longest_wait(&self) -> Option<Span> {
        self.bars.iter().filter(|bar| bar.answer != Answer::Failed).map(|bar| visitors::rounded_wait(bar.wait)).max()
    }

    pub fn outcome(&self) -> String {
        let total = self.bars.len();
        match (self.count(Answer::Failed), self.count(Answer::Old)) {
            (0, 0) if self.has_write => "Nobody got the old text".to_owned(),
            (0, 0) => format!("All {total} got a page"),
            (0, old) => format!("{old} of {total} got the old text"),
            (failed, _) => format!("{failed} of {total} got no page"),
        }
    }

    pub fn sentence(&self) -> String {
        let waits = self.longest_wait().map_or_default(|wait| format!(", with waits up to {} ms", milliseconds(wait)));
        format!("{}: {}{waits}.", self.title, self.outcome())
    }
}

/// A call that got a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Visit {
    pub server: ServerId,
    pub content: Content,
    pub started: Time,
    pub ended: Time,
}

impl Visit {
    fn from_call(call: &CallView) -> Option<Self> {
        let content = call.copy.as_ref()?.content.clone()?;
        Some(Self { server: call.server?, content, started: call.started, ended: visitors::served_at(call)? })
    }
}

/// One visitor got a text. Another, who came only after that, got an older one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StaleRead {
    pub first: Visit,
    pub later: Visit,
}

impl StaleRead {
    /// The one that ends first, among the calls that have ended since a time.
    pub fn find(since: Time, service: &Service, session: &Session) -> Option<Self> {
        let calls = session.world().traffic(service.id);
        let visits: Vec<_> =
            calls.iter().filter_map(|call| Some((Visit::from_call(call)?, visitors::version(call)?))).collect();
        let visits = || visits.iter().filter(|(visit, _)| visit.ended >= since);
        let pairs = visits().filter_map(|(later, old)| {
            let (first, _) = visits().find(|(first, new)| new > old && first.ended < later.started)?;
            Some(Self { first: first.clone(), later: later.clone() })
        });
        pairs.min_by_key(|pair| pair.later.ended)
    }
}
