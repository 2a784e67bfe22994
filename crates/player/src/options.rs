//! What a figure shows and offers, read from its attributes.

use std::sync::Arc;

use replicarium_engine::replication::Property;
use replicarium_engine::text::quoted;
use replicarium_scenario::Scenario;
use replicarium_session::SharedAddress;
use replicarium_table::origin::is_before_backup;

use crate::action::Button;
use crate::run::Run;
use crate::source::{Source, loaded_story, varied};
use replicarium_stage::scene::Topology;

const BUTTONS: [(&str, Button); 22] = [
    ("write", Button::Write),
    ("read", Button::Read),
    ("add", Button::Add),
    ("picture", Button::Picture),
    ("kill", Button::Kill),
    ("crash", Button::Crash),
    ("offline", Button::Offline),
    ("timeout", Button::Timeout),
    ("drop", Button::Drop),
    ("split", Button::Split),
    ("restore", Button::Restore),
    ("search", Button::Search),
    ("variations", Button::Variations),
    ("settings", Button::Settings),
    ("steps", Button::Steps),
    ("play", Button::Play),
    ("timeline", Button::Timeline),
    ("speed", Button::Speed),
    ("undo", Button::Undo),
    ("replay", Button::Replay),
    ("save", Button::Save),
    ("open", Button::Open),
];
const USUAL_BUTTONS: &str = "write add kill search steps play timeline replay open";
/// A large cluster is drawn as a grid without buttons, which is enough for a story.
pub(crate) const STORY_SERVERS_LIMIT: usize = 48;
const PAGE_THEME: &str = "inherited";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Captions {
    Narrated,
    Fixed(String),
    Hidden,
}

#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::struct_excessive_bools, reason = "they are independent attributes")]
pub(crate) struct Options {
    pub(crate) source: Source,
    /// Whether it is the front page, and so has free play and takes the files that are dropped anywhere.
    pub(crate) is_front: bool,
    pub(crate) buttons: Vec<Button>,
    /// Whether the author left the buttons at their default, which depends on the protocol.
    pub(crate) has_usual_buttons: bool,
    pub(crate) captions: Captions,
    /// Whether the clients' history is shown below the stage.
    pub(crate) history: bool,
    /// Whether the run is shown in the table.
    pub(crate) table: bool,
    /// Whether it is shown on the stage even if its scenario asks for the table.
    pub(crate) keeps_stage: bool,
    pub(crate) autoplay: bool,
    /// The index of the step at which a story opens. Without one, the narrator has the run.
    pub(crate) step: Option<usize>,
    /// Whether a step was named, so that a run without steps is a mistake.
    pub(crate) requires_steps: bool,
    /// Whether a story goes from step to step by itself.
    pub(crate) plays_steps: bool,
    /// Whether it starts over at its end.
    pub(crate) loops: bool,
    /// `auto`, `light` or `dark`.
    pub(crate) theme: &'static str,
    /// The address of the page that has the lab.
    pub(crate) site: Option<String>,
}

impl Options {
    /// The options of a run on one of the site's own pages.
    pub(crate) fn in_page(source: Source, buttons: Vec<Button>) -> Self {
        Self {
            source,
            is_front: false,
            buttons,
            has_usual_buttons: false,
            captions: Captions::Narrated,
            history: false,
            table: false,
            keeps_stage: false,
            autoplay: true,
            step: None,
            requires_steps: false,
            plays_steps: false,
            loops: false,
            theme: PAGE_THEME,
            site: None,
        }
    }

    pub(crate) fn is_in_page(&self) -> bool {
        self.theme == PAGE_THEME
    }

    /// Reads attributes, and the TOML inside the element.
    ///
    /// # Errors
    /// A sentence that names the wrong attribute and what it may be.
    pub(crate) fn parse(attributes: &[(String, String)], toml: Option<&str>) -> Result<Self, String> {
        let get = |name: &str| attributes.iter().find(|(known, _)| known == name).map(|(_, value)| value.trim());
        let wrong = |name: &str, allowed: &str| {
            format!("The attribute {name} is {}, but it must be {allowed}.", quoted(get(name).unwrap_or_default()))
        };
        let theme = get("theme").unwrap_or("auto");
        let theme = ["auto", "light", "dark"].into_iter().find(|known| *known == theme);
        let site = get("site").map(|site| site.split(['#', '?']).next().unwrap_or(site));
        if site.is_some_and(|site| !site.starts_with("https://") && !site.starts_with("http://")) {
            return Err(wrong("site", "an address that starts with https:// or http://"));
        }
        let number =
            |name: &str| get(name).map(str::parse::<u64>).transpose().map_err(|_| wrong(name, "a whole number"));
        let switch = |name: &str, default: bool| match get(name) {
            None => Ok(default),
            Some("" | "true") => Ok(true),
            Some("false") => Ok(false),
            Some(_) => Err(wrong(name, "true or false")),
        };
        let buttons = buttons(get("buttons").unwrap_or(USUAL_BUTTONS))?;
        let index = |text: &str| text.parse::<usize>().ok()?.checked_sub(1);
        let step =
            get("step").map(|text| index(text).ok_or_else(|| wrong("step", "a whole number from 1"))).transpose()?;
        // A built-in scenario is narrated unless its steps are asked for, as it was before it had any.
        let has_story = toml.is_some() || (get("buttons").is_some() && buttons.contains(&Button::Steps));
        let loops = switch("loop", false)?;
        Ok(Self {
            step: step.or(has_story.then_some(0)),
            is_front: false,
            requires_steps: step.is_some(),
            plays_steps: switch("autoplay", loops)?,
            loops,
            source: source(
                Sources { slug: get("scenario"), link: get("link"), toml },
                number("variation")?,
                number("seed")?,
            )?,
            buttons,
            has_usual_buttons: get("buttons").is_none(),
            captions: match get("caption") {
                None | Some("auto") => Captions::Narrated,
                Some("none" | "") => Captions::Hidden,
                Some(text) => Captions::Fixed(text.to_owned()),
            },
            history: switch("history", false)?,
            table: switch("table", false)?,
            keeps_stage: !switch("table", true)?,
            autoplay: switch("autoplay", true)?,
            theme: theme.ok_or_else(|| wrong("theme", "auto, light or dark"))?,
            site: site.map(str::to_owned),
        })
    }

    /// The buttons for a run. In a ring a server usually crashes, so that it can come back with its log.
    pub(crate) fn buttons_for(&self, run: &Run) -> Vec<Button> {
        let mut buttons = self.buttons.clone();
        // The table's servers keep their own buttons.
        if run.scene().topology != Topology::Ring || (self.table && self.has_usual_buttons) {
            buttons.retain(|button| ![Button::Timeout, Button::Drop].contains(button));
        } else if self.has_usual_buttons {
            buttons.retain(|button| ![Button::Kill, Button::Add, Button::Picture].contains(button));
            buttons.extend([Button::Crash, Button::Timeout, Button::Drop, Button::Split]);
        }
        let topology = run.scene().topology;
        if topology == Topology::Sites && self.has_usual_buttons {
            let works_offline = run.scene().protocol.has(Property::AnswersLocally);
            buttons.retain(|button| {
                ![Button::Add, Button::Picture].contains(button) && (*button != Button::Kill || !works_offline)
            });
            // A counter or a list is edited at a site, and not replaced by a sentence.
            if run.scene().protocol.data_type().is_some() && !run.view().ledger.rows.is_empty() {
                buttons.retain(|button| *button != Button::Write);
            }
            buttons.push(Button::Read);
            buttons.extend(works_offline.then_some(Button::Offline));
        }
        if matches!(topology, Topology::Column | Topology::Row) && self.has_usual_buttons {
            buttons.retain(|button| ![Button::Write, Button::Add, Button::Picture].contains(button));
            let store = if topology == Topology::Row { Button::Picture } else { Button::Write };
            buttons.extend([store, Button::Read, Button::Settings]);
        }
        if run.session().backups().is_empty() {
            buttons.retain(|button| *button != Button::Restore);
        } else if self.has_usual_buttons && !is_before_backup(run.session()) {
            buttons.retain(|button| *button != Button::Add);
            buttons.push(Button::Restore);
        }
        buttons
    }
}

/// The attributes that can give a figure its run. Exactly one must be set.
#[derive(Clone, Copy)]
struct Sources<'a> {
    slug: Option<&'a str>,
    link: Option<&'a str>,
    toml: Option<&'a str>,
}

fn source(sources: Sources<'_>, variation: Option<u64>, seed: Option<u64>) -> Result<Source, String> {
    let scenario = match (sources.slug, sources.link, sources.toml) {
        (Some(slug), None, None) => loaded_story(slug)?,
        (None, None, Some(toml)) => Arc::new(
            Scenario::parse("figure.toml", toml).map_err(|error| format!("The scenario can't be used: {error}"))?,
        ),
        (None, Some(_), None) if variation.is_some() || seed.is_some() => {
            return Err("A link has its own seed and variation. Remove the attributes seed and variation.".to_owned());
        }
        // A whole address from either view will do, too.
        (None, Some(link), None) => {
            return match SharedAddress::parse(link) {
                Some(SharedAddress::Example(slug)) => {
                    source(Sources { slug: Some(slug), link: None, toml: None }, None, None)
                }
                Some(SharedAddress::Run(link)) => Ok(Source::Link(link.to_owned())),
                // Opening it says what is wrong.
                None => Ok(Source::Link(link.to_owned())),
            };
        }
        _ => {
            return Err("Give the figure exactly one of: a scenario attribute, a link attribute, \
                        or a <script type=\"application/toml\"> inside it."
                .to_owned());
        }
    };
    let seed = seed.unwrap_or(scenario.seed);
    match variation.map(|number| usize::try_from(number).unwrap_or(usize::MAX)) {
        None => Ok(Source::Scenario(scenario, seed)),
        Some(number) if (1..=scenario.tries.len()).contains(&number) => varied(&scenario, Some(number), seed),
        Some(number) => Err(format!("There is no variation {number}. This scenario has {}.", scenario.tries.len())),
    }
}

fn buttons(names: &str) -> Result<Vec<Button>, String> {
    let find = |name: &str| {
        BUTTONS.iter().find(|(known, _)| *known == name).map(|(_, button)| *button).ok_or_else(|| {
            let known = BUTTONS.map(|(known, _)| known).join(", ");
            format!("There is no button {}. The buttons are {known}, or none.", quoted(name))
        })
    };
    let names = names.split([' ', ',', '\n', '\t']).filter(|name| !["", "none"].contains(name));
    let buttons: Vec<Button> = names.map(find).collect::<Result<_, _>>()?;
    if [Button::Kill, Button::Crash, Button::Offline].iter().filter(|button| buttons.contains(button)).count() > 1 {
        return Err("A server has one button. Choose either kill or crash, or else offline.".to_owned());
    }
    Ok(buttons)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::STORIES;

    fn parse(attributes: &[(&str, &str)]) -> Result<Options, String> {
        let owned: Vec<_> = attributes.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        let mut context = std::task::Context::from_waker(std::task::Waker::noop());
        assert!(std::pin::pin!(STORIES.load()).poll(&mut context).is_ready());
        Options::parse(&owned, None)
    }

    #[test]
    fn a_wrong_attribute_is_named_with_its_cure() {
        let chain = ("scenario", "chain");
        for (attributes, expected) in [
            (&[("scenario", "three-copy")][..], "Did you mean “three-copies”?"),
            (&[], "exactly one of"),
            (&[chain, ("link", "r3.x")], "exactly one of"),
            (&[chain, ("theme", "blue")], "must be auto, light or dark"),
            (&[chain, ("autoplay", "no")], "must be true or false"),
            (&[chain, ("step", "0")], "must be a whole number from 1"),
            (&[chain, ("seed", "-1")], "must be a whole number"),
            (&[chain, ("variation", "9")], "There is no variation 9"),
            (&[chain, ("buttons", "write explode")], "The buttons are write, read"),
            (&[chain, ("buttons", "kill crash")], "either kill or crash"),
            (&[chain, ("site", "javascript:alert(1)")], "starts with https://"),
            (&[("link", "r3.x"), ("seed", "1")], "its own seed"),
        ] {
            let error = parse(attributes).unwrap_err();
            assert!(error.contains(expected), "{attributes:?}: {error}");
        }
    }

    #[test]
    fn a_link_may_be_a_whole_address_of_either_view() {
        for link in ["r3.abc", "https://example.org/?lab#r3.abc", " https://example.org/#/view/r3.abc "] {
            assert_eq!(parse(&[("link", link)]).unwrap().source, Source::Link("r3.abc".to_owned()));
        }
        let example = parse(&[("link", "https://example.org/#/example/chain")]).unwrap();
        assert_eq!(example.source, parse(&[("scenario", "chain")]).unwrap().source);
    }

    #[test]
    fn wrong_toml_is_reported_with_its_line() {
        let error = Options::parse(&[], Some("version = 2\nuntil = 3 s\n")).unwrap_err();
        assert!(error.contains("figure.toml") && error.contains('2'), "{error}");
    }
}
