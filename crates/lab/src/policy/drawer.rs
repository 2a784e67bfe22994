//! The policy editor's drawer: the grouped settings, the pending changes, and the two buttons that apply them.

use std::sync::Arc;

use replicarium_course::Allowed;
use replicarium_engine::replication::counted;
use replicarium_engine::world::WorldSettings;
use replicarium_scenario::Scenario;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::control::{self, Control, label_of};
use super::fit::{Fitted, fit};
use super::protocol;
use super::rows::{self, Live, Section, Setting, Widget};
use crate::act::{Act, PolicyAct};
use crate::labels::Shared;
use crate::names;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) scenario: Arc<Scenario>,
    /// The cluster's current settings.
    pub(crate) settings: Shared<WorldSettings>,
    /// What the open exercise allows, if there is one.
    pub(crate) allowed: Option<Allowed>,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Change(String, String),
    Discard,
    Reset,
    Again,
    Now,
    /// Escape or the close button was pressed.
    Close,
    /// The user's answer on whether to close and discard the pending changes.
    CloseAnyway(bool),
}

pub(crate) struct Drawer {
    sections: Vec<Section>,
    /// The pending changes as keys and values, in the order in which they were made.
    pending: Vec<(String, String)>,
    /// Whether the drawer is asking for confirmation to discard the pending changes.
    is_confirming: bool,
    /// The scenario with the pending changes, or why it can't run with them; none unless they concern the protocol.
    fitted: Option<Result<Fitted, String>>,
    /// The pending changes as last reported to the page.
    reported: Vec<(String, String)>,
    root: NodeRef,
}

impl Component for Drawer {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        Self::new(ctx.props())
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &Props) -> bool {
        self.rebuild(ctx.props());
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, first_render: bool) {
        let pending = self.written(|_| true);
        if pending != self.reported {
            self.reported.clone_from(&pending);
            ctx.props().act.emit(Act::Policy(PolicyAct::Pending(pending)));
        }
        if first_render {
            control::focus_first(&self.root);
        }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let act = &ctx.props().act;
        let emit = |what: PolicyAct| act.emit(Act::Policy(what));
        // These buttons are about to go, and Escape only works while the focus is in the drawer.
        if matches!(message, Message::Now | Message::Discard | Message::CloseAnyway(false)) {
            crate::browser::dom::focus("[data-testid=policy-close]");
        }
        match message {
            Message::Change(key, value) => self.change(key, value, ctx.props()),
            Message::Discard => {
                self.pending.clear();
                self.rebuild(ctx.props());
            }
            Message::Reset => self.reset(ctx.props()),
            Message::Again => emit(PolicyAct::Again(self.written(|_| true))),
            Message::Now => emit(PolicyAct::Now(self.written(|live| live != Live::Beginning))),
            Message::Close if self.pending.is_empty() => emit(PolicyAct::Close),
            Message::Close => self.is_confirming = true,
            Message::CloseAnyway(true) => emit(PolicyAct::Close),
            Message::CloseAnyway(false) => self.is_confirming = false,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let change = link.callback(|(key, value)| Message::Change(key, value));
        let onkeydown = link.batch_callback(|event: KeyboardEvent| {
            (event.key() == "Escape").then(|| {
                event.prevent_default();
                Message::Close
            })
        });
        names::shown(html! {
            <aside class="drawer" aria-label="Settings" ref={self.root.clone()} data-testid="policy" {onkeydown}>
                <header key="header">
                    <h2>{ "Settings" }</h2>
                    <span class="protocol">{ rows::title(&ctx.props().settings, &ctx.props().scenario) }</span>
                    <button type="button" class="is-quiet" data-testid="policy-reset" onclick={link.callback(|_: MouseEvent| Message::Reset)}>
                        { "Reset" }</button>
                    <button type="button" class="is-icon is-quiet close" aria-label="Close" data-testid="policy-close"
                        onclick={link.callback(|_: MouseEvent| Message::Close)}>{ Icon::X.draw() }</button>
                </header>
                <div key="groups" class="groups">
                    if let Some(allowed) = &ctx.props().allowed {
                        <p key="locks" class="group" data-testid="policy-locks">{ "Settings without a control are locked. " }{ &allowed.because }</p>
                    }
                    { for self.sections.iter().map(|section| self.section(section, ctx.props().allowed.as_ref(), &change)) }
                </div>
                { self.footer(ctx) }
            </aside>
        })
    }
}

fn find<'a>(sections: &'a [Section], key: &str) -> Option<&'a Setting> {
    sections.iter().flat_map(|section| &section.settings).find(|setting| setting.key == key)
}

/// Whether an exercise lets the learner change a setting, for a rerun or with a command.
fn may_change(allowed: &Allowed, setting: &Setting) -> bool {
    allowed.allows_setting(&setting.key) || (setting.live != Live::Beginning && allowed.allows_command("policy"))
}

impl Drawer {
    fn new(Props { scenario, settings, .. }: &Props) -> Self {
        Self {
            sections: rows::sections(settings, scenario),
            pending: Vec::new(),
            is_confirming: false,
            fitted: None,
            reported: Vec::new(),
            root: NodeRef::default(),
        }
    }

    fn pending(&self, key: &str) -> Option<&String> {
        self.pending.iter().find(|(pending, _)| pending == key).map(|(_, value)| value)
    }

    /// Rebuilds the sections. If another protocol is pending, its settings replace those of the running one.
    fn rebuild(&mut self, props: &Props) {
        let Props { scenario, settings, .. } = props;
        let running = protocol::name(settings.policy.files);
        let mut shown = WorldSettings::clone(settings);
        let switch = self.pending(protocol::KEY).map(|name| [(protocol::KEY.to_owned(), name.clone())]);
        if let Some(Ok(switched)) = switch.map(|switch| fit(scenario, &switch, &|_| true)) {
            shown.policy = switched.scenario.settings.policy;
            shown.policy.control = settings.policy.control;
            shown.coordinators = switched.scenario.settings.coordinators;
        }
        self.sections = rows::sections(&shown, scenario);
        let mut all = self.sections.iter_mut().flat_map(|section| &mut section.settings);
        if let Some(choice) = all.find(|setting| setting.key == protocol::KEY) {
            running.clone_into(&mut choice.now);
        }
        let sections = &self.sections;
        self.pending.retain(|(key, value)| find(sections, key).is_some_and(|setting| setting.now != *value));
        self.check(props);
    }

    /// Checks that the pending protocol settings are compatible with each other and with the cluster.
    fn check(&mut self, Props { scenario, allowed, .. }: &Props) {
        let changes = self.written(|_| true);
        let may_set = |key: &str| allowed.as_ref().is_none_or(|allowed| allowed.allows_setting(key));
        let is_about_protocol =
            changes.iter().any(|(key, _)| key.starts_with("protocol.") || key.starts_with("system."));
        self.fitted = is_about_protocol.then(|| fit(scenario, &changes, &may_set));
    }

    fn change(&mut self, key: String, value: String, props: &Props) {
        self.is_confirming = false;
        if key == protocol::KEY {
            // Pending rules belong to the protocol that was selected before.
            self.pending.retain(|(pending, _)| !pending.starts_with("protocol."));
            self.pending.push((key, value));
            return self.rebuild(props);
        }
        let is_now = find(&self.sections, &key).is_some_and(|setting| setting.now == value);
        self.pending.retain(|(pending, _)| *pending != key);
        if !is_now {
            self.pending.push((key, value));
        }
        self.check(props);
    }

    /// Adds a pending change for every setting that differs from the original scenario.
    fn reset(&mut self, props: &Props) {
        let Ok(written) = props.scenario.as_written() else { return };
        for original in rows::sections(&written.settings, &written).into_iter().flat_map(|section| section.settings) {
            if find(&self.sections, &original.key).is_some() {
                self.change(original.key, original.now, props);
            }
        }
    }

    /// The pending changes in scenario syntax.
    fn written(&self, keep: impl Fn(Live) -> bool) -> Vec<(String, String)> {
        let one = |(key, value): &(String, String)| {
            let setting = find(&self.sections, key).filter(|setting| keep(setting.live))?;
            Some((key.clone(), control::written(setting, value)))
        };
        self.pending.iter().filter_map(one).collect()
    }

    fn section(&self, section: &Section, allowed: Option<&Allowed>, change: &Callback<(String, String)>) -> Html {
        let rows = section.settings.iter().map(|setting| {
            let is_locked = allowed.is_some_and(|allowed| !may_change(allowed, setting));
            html! { <Control key={setting.key.clone()} setting={setting.clone()} pending={self.pending(&setting.key).cloned()} {is_locked} change={change.clone()} /> }
        });
        if section.is_open {
            return html! { <section key={section.title.clone()} class="group"><h3>{ &section.title }</h3>{ for rows }</section> };
        }
        let changed = section.settings.iter().filter(|setting| self.pending(&setting.key).is_some()).count();
        let summary = if changed > 0 { format!("{changed} changed") } else { summary(section) };
        html! {
            <details key={section.title.clone()} class="group">
                <summary><h3>{ &section.title }</h3><small>{ summary }</small></summary>
                { for rows }
            </details>
        }
    }

    fn footer(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        if self.pending.is_empty() {
            return html! { <footer key="footer" class="idle"><p>{ "Changes take effect only when you apply them." }</p></footer> };
        }
        if self.is_confirming {
            return html! {
                <footer key="footer" role="alert">
                    <p>{ "You have changes that are not applied yet." }</p>
                    <button key="stay" type="button" class="is-quiet" data-testid="policy-stay" onclick={link.callback(|_: MouseEvent| Message::CloseAnyway(false))}>{ "Keep editing" }</button>
                    <button key="drop" type="button" class="next" data-testid="policy-drop" onclick={link.callback(|_: MouseEvent| Message::CloseAnyway(true))}>{ "Discard and close" }</button>
                </footer>
            };
        }
        let only: Vec<&str> = self
            .pending
            .iter()
            .filter_map(|(key, _)| find(&self.sections, key))
            .filter(|setting| setting.live == Live::Beginning)
            .map(|setting| setting.label.as_str())
            .collect();
        let count = self.pending.len();
        let may_be_given = ctx.props().allowed.as_ref().is_none_or(|allowed| allowed.allows_command("policy"));
        let switches_protocol = self.pending(protocol::KEY).is_some();
        let fitted = self.fitted.as_ref().and_then(|fitted| fitted.as_ref().ok());
        let rerun = match fitted.map_or(0, |fitted| fitted.added_servers) {
            0 => "Rerun with these changes".to_owned(),
            added => format!("Add {} and rerun", counted(added as u64, "server")),
        };
        let note = if let Some(Err(conflict)) = &self.fitted {
            conflict.clone()
        } else if let Some(fitted) = fitted.filter(|fitted| !fitted.notes.is_empty()) {
            fitted.notes.join(" ")
        } else if switches_protocol {
            "A running cluster can't switch protocols, so this requires a rerun.".to_owned()
        } else if !may_be_given {
            "In this exercise, changes require a rerun.".to_owned()
        } else if only.is_empty() {
            "Applying changes now won't bring back lost data.".to_owned()
        } else {
            format!("These can't be changed in a running cluster: {}.", only.join(", "))
        };
        html! {
            <footer key="footer" data-testid="policy-pending">
                <p key="what" role="status">
                    <b>{ if count == 1 { "1 change: ".to_owned() } else { format!("{count} changes: ") } }</b>
                    { for self.pending.iter().map(|(key, value)| {
                        let short = ["policy.", "protocol.", "system."].iter().find_map(|table| key.strip_prefix(table)).unwrap_or(key);
                        let short = if key == protocol::KEY { "protocol" } else { short };
                        let shown = find(&self.sections, key).map_or_else(|| value.clone(), |setting| label_of(setting, value));
                        html! { <><code>{ format!("{short} = {shown}") }</code>{ " " }</> }
                    }) }
                    <span class={matches!(self.fitted, Some(Err(_))).then_some("conflict")}>{ note }</span>
                </p>
                <button key="discard" type="button" class="is-quiet" data-testid="policy-discard" onclick={link.callback(|_: MouseEvent| Message::Discard)}>{ "Discard" }</button>
                <button key="again" type="button" class="next" data-testid="policy-again" disabled={matches!(self.fitted, Some(Err(_)))} onclick={link.callback(|_: MouseEvent| Message::Again)}>
                    { rerun }</button>
                if !switches_protocol {
                    <button key="now" type="button" data-testid="policy-now" disabled={!only.is_empty() || !may_be_given} onclick={link.callback(|_: MouseEvent| Message::Now)}>
                        { "Apply now" }</button>
                }
            </footer>
        }
    }
}

/// The summary of a collapsed section.
fn summary(section: &Section) -> String {
    if section.settings.iter().any(|setting| setting.key.starts_with("chaos.")) {
        // The first choice of a rate is none.
        let has_some = |setting: &&Setting| setting.choices.first().is_some_and(|none| none.value != setting.now);
        let some = section.settings.iter().filter(has_some).count();
        return if some == 0 { "none".to_owned() } else { format!("{some} kinds") };
    }
    let shown: Vec<String> = section.settings.iter().take(2).map(summary_of).collect();
    shown.join(" · ")
}

fn summary_of(setting: &Setting) -> String {
    let label = label_of(setting, &setting.now);
    match setting.key.strip_suffix(".read_percent") {
        Some(_) => format!("{label} reads"),
        None if setting.key.rsplit('.').next() == Some("rate") && setting.now == "0" => "no workload".to_owned(),
        None if setting.key.starts_with("system.") => format!("{} {label}", setting.label),
        None if setting.widget == Widget::Switch => {
            format!("{}{}", setting.brief, if setting.now == "true" { "on" } else { "off" })
        }
        None => format!("{}{label}", setting.brief),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pending_protocol_shows_its_own_settings_and_offers_the_servers_that_it_needs() {
        let scenario = Arc::clone(Scenario::by_slug("quorum-overlap").unwrap());
        let props =
            Props { settings: Shared::new(scenario.settings.clone()), scenario, allowed: None, act: Callback::noop() };
        let mut drawer = Drawer::new(&props);
        drawer.change(protocol::KEY.to_owned(), "erasure".to_owned(), &props);
        assert!(find(&drawer.sections, "protocol.write_quorum").is_none());
        assert!(matches!(drawer.fitted, Some(Ok(Fitted { added_servers: 3, .. }))));
        drawer.change("protocol.data_shards".to_owned(), "2".to_owned(), &props);
        assert!(matches!(drawer.fitted, Some(Ok(Fitted { added_servers: 1, .. }))));
    }

    #[test]
    fn reset_restores_every_setting_after_a_protocol_switch() {
        let values = |scenario: &Scenario| -> Vec<(String, String)> {
            let all = rows::sections(&scenario.settings, scenario).into_iter().flat_map(|section| section.settings);
            all.map(|setting| (setting.key, setting.now)).collect()
        };
        for slug in ["three-copies", "quorum-sloppy", "raft-minority", "chain-reads", "active-active"] {
            let original = Scenario::by_slug(slug).unwrap();
            let changed = original.set("policy.heartbeat_every", "20 ms").unwrap();
            for name in ["primary-replica", "raft", "quorum", "erasure"] {
                let switch = [(protocol::KEY.to_owned(), name.to_owned())];
                let scenario = Arc::new(fit(&changed, &switch, &|_| true).unwrap().scenario);
                let settings = Shared::new(scenario.settings.clone());
                let props = Props { settings, scenario, allowed: None, act: Callback::noop() };
                let mut drawer = Drawer::new(&props);
                drawer.reset(&props);
                let reset = fit(&props.scenario, &drawer.written(|_| true), &|_| true).unwrap();
                assert_eq!(values(&reset.scenario), values(original), "{slug} as {name}");
            }
        }
    }

    #[test]
    fn an_exercise_unlocks_the_protocol_only_as_a_setting() {
        let scenario = Scenario::by_slug("three-copies").unwrap();
        let sections = rows::sections(&scenario.settings, scenario);
        let may = |commands: &[&str], settings: &[&str], key: &str| {
            let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
            let allowed = Allowed { commands: owned(commands), settings: owned(settings), ..Allowed::default() };
            may_change(&allowed, find(&sections, key).unwrap())
        };
        assert!(!may(&[], &["protocol.acks"], protocol::KEY));
        assert!(!may(&["policy"], &[], protocol::KEY));
        assert!(may(&["policy"], &[], "protocol.acks"));
        assert!(may(&[], &["protocol"], protocol::KEY));
    }
}
