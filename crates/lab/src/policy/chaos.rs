//! The panel for chaos and for the background workload, above the tools.

use replicarium_engine::sim::{ClientId, Span, Time};
use replicarium_engine::world::{Command, RandomFault, RandomFaultKind, WorldSettings};
use replicarium_session::ChaosTally;
use replicarium_stage::style::Icon;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::{Act, PlaybackAct, PolicyAct};
use crate::labels::Shared;
use crate::names;
use crate::time::speed::REAL_TIME;

/// The fault rates on offer, per kind, server and minute.
const RATES: [u32; 6] = [0, 2, 5, 10, 20, 40];
/// The durations on offer, in seconds.
const SPANS: [u64; 4] = [10, 20, 60, 300];
/// The slider's maximum, in operations per second.
const RATE_LIMIT: u32 = 100;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) tally: Shared<ChaosTally>,
    pub(crate) settings: Shared<WorldSettings>,
    /// Whether chaos is still injecting faults.
    pub(crate) runs: bool,
    pub(crate) start: Time,
    pub(crate) is_open: bool,
    /// The index of the playback speed.
    pub(crate) speed: usize,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Rate(RandomFaultKind, u32),
    Span(u64),
}

pub(crate) struct ChaosPanel {
    /// The selected rate of each kind of fault.
    rates: Vec<(RandomFaultKind, u32)>,
    seconds: u64,
}

impl Component for ChaosPanel {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        let usual = |kind| match kind {
            RandomFaultKind::Crash | RandomFaultKind::Cut | RandomFaultKind::SlowLink => 5,
            _ => 0,
        };
        Self { rates: RandomFaultKind::ALL.iter().map(|kind| (*kind, usual(*kind))).collect(), seconds: 20 }
    }

    fn update(&mut self, _: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Rate(kind, rate) => {
                for (known, of) in &mut self.rates {
                    if *known == kind {
                        *of = rate;
                    }
                }
            }
            Message::Span(seconds) => self.seconds = seconds,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { tally, runs, start, is_open, act, .. } = ctx.props();
        let send = |make: Box<dyn Fn() -> Act>| {
            let act = act.clone();
            Callback::from(move |_: MouseEvent| act.emit(make()))
        };
        let since = |time: Time| time.since(*start).as_micros() / 1_000_000;
        names::shown(html! {
            <div class={classes!("chaos", is_open.then_some("open"))} data-testid="chaos">
                if *is_open {
                    { self.panel(ctx, *runs) }
                }
                if let (Some(began), Some(until)) = (tally.began, tally.until) {
                    <p key="bar" class="chaos-bar" data-testid="chaos-tally">
                        <span key="when">{ format!("Chaos {} to {} s", since(began), since(until)) }</span>
                        <b key="what" class={classes!((tally.unsurvived > 0).then_some("lost"))}>{ tally.sentence() }</b>
                        if *runs {
                            <button key="stop" class="is-quiet" data-testid="chaos-stop-bar"
                                onclick={send(Box::new(|| Act::Apply(Command::EndChaos)))}>{ "Stop" }</button>
                        } else {
                            <button key="again" class="is-quiet" data-testid="chaos-again" onclick={self.start(ctx.props())}>{ "Start again" }</button>
                        }
                    </p>
                }
            </div>
        })
    }
}

impl ChaosPanel {
    /// The rates of the faults that can happen in this cluster.
    fn rates(&self, props: &Props) -> Vec<(RandomFaultKind, u32)> {
        let can_happen = |kind| kind != RandomFaultKind::CoordinatorCrash || props.settings.coordinators > 0;
        self.rates.iter().copied().filter(|(kind, _)| can_happen(*kind)).collect()
    }

    /// Starts chaos and closes the panel, so that the faults are visible. It also leaves slow motion, in which the
    /// first fault would take minutes.
    fn start(&self, props: &Props) -> Callback<MouseEvent> {
        let act = props.act.clone();
        let rates = self.rates(props);
        let seconds = self.seconds;
        let is_open = props.is_open;
        let is_slow = props.speed > REAL_TIME;
        Callback::from(move |_: MouseEvent| {
            let some = rates.iter().filter(|(_, rate)| *rate > 0);
            let lasts = Span::from_millis(1_000);
            let faults = some
                .map(|(kind, rate)| RandomFault { kind: *kind, per_minute_hundredths: rate * 100, lasts })
                .collect();
            act.emit(Act::Apply(Command::BeginChaos { faults, span: Span::from_millis(seconds * 1_000) }));
            if is_slow {
                act.emit(Act::Playback(PlaybackAct::SetSpeed(REAL_TIME)));
            }
            act.emit(Act::Playback(PlaybackAct::Play));
            if is_open {
                act.emit(Act::Policy(PolicyAct::ToggleChaos));
            }
        })
    }

    fn panel(&self, ctx: &Context<Self>, runs: bool) -> Html {
        let act = &ctx.props().act;
        let link = ctx.link();
        let onkeydown = {
            let act = act.clone();
            Callback::from(move |event: KeyboardEvent| match event.key().as_str() {
                "Escape" => {
                    event.prevent_default();
                    act.emit(Act::Policy(PolicyAct::ToggleChaos));
                }
                // The fields handle these keys themselves.
                "ArrowLeft" | "ArrowRight" | "Home" | "End" => event.stop_propagation(),
                _ => {}
            })
        };
        let close = {
            let act = act.clone();
            Callback::from(move |_: MouseEvent| act.emit(Act::Policy(PolicyAct::ToggleChaos)))
        };
        let on_span = link.callback(|event: Event| {
            let field: web_sys::HtmlSelectElement = event.target_unchecked_into();
            Message::Span(field.value().parse().unwrap_or(20))
        });
        let nothing = self.rates(ctx.props()).iter().all(|(_, rate)| *rate == 0);
        html! {
            <section key="panel" class="chaos-panel" aria-label="Chaos and workload" data-testid="chaos-panel" {onkeydown}>
                <header key="header"><h2>{ "Chaos" }</h2>
                    <button class="is-icon is-quiet" aria-label="Close" data-testid="chaos-close" onclick={close}>{ Icon::X.draw() }</button></header>
                <p key="says" class="pane-note">{ "Random faults, generated from the seed. Set how many times per minute each kind hits each server. A fault lasts about a second." }</p>
                <div key="rates" class="chaos-rates">
                    { for self.rates(ctx.props()).into_iter().map(|(kind, rate)| rate_field(link, kind, rate)) }
                </div>
                <div key="go" class="chaos-go">
                    <label>{ "Duration" }
                        <select data-testid="chaos-span" onchange={on_span}>
                            { for SPANS.iter().map(|seconds| html! {
                                <option key={*seconds} value={seconds.to_string()} selected={*seconds == self.seconds}>{ format!("{seconds} s") }</option>
                            }) }
                        </select></label>
                    if runs {
                        <button key="stop" data-testid="chaos-stop" onclick={{
                            let act = act.clone();
                            Callback::from(move |_: MouseEvent| act.emit(Act::Apply(Command::EndChaos)))
                        }}>{ "Stop" }</button>
                    }
                    <button key="start" class="next" data-testid="chaos-start" disabled={nothing} onclick={self.start(ctx.props())}>
                        { if runs { "Start over" } else { "Start" } }</button>
                </div>
                <h3 key="workload">{ "Workload" }</h3>
                { workloads(&ctx.props().settings, act) }
            </section>
        }
    }
}

fn rate_field(link: &yew::html::Scope<ChaosPanel>, kind: RandomFaultKind, rate: u32) -> Html {
    let onchange = link.callback(move |event: Event| {
        let field: web_sys::HtmlSelectElement = event.target_unchecked_into();
        Message::Rate(kind, field.value().parse().unwrap_or(0))
    });
    let (_, name) = kind.names();
    html! {
        <label key={name}><span>{ name }</span>
            <select {onchange} data-testid={format!("chaos-{}", name.replace(' ', "-"))}>
                { for RATES.iter().map(|of| html! {
                    <option key={*of} value={of.to_string()} selected={*of == rate}>{ if *of == 0 { "none".to_owned() } else { of.to_string() } }</option>
                }) }
            </select></label>
    }
}

/// Two sliders for each client with a background workload, or for the first client if none has one.
fn workloads(settings: &WorldSettings, act: &Callback<Act>) -> Html {
    let busy = |workload: &Option<replicarium_engine::client::Workload>| workload.is_some();
    let nobody = !settings.clients.iter().any(|client| busy(&client.workload));
    let clients = (1..).zip(&settings.clients);
    let shown = clients.filter(|(number, client)| busy(&client.workload) || (nobody && *number == 1));
    let rows = shown.map(|(number, client)| {
        let (rate, reads) = client
            .workload
            .map_or((0, 50), |workload| (workload.rate_per_second_hundredths / 100, u32::from(workload.read_percent)));
        let client = ClientId(number);
        let set_rate = slider(act, move |rate| Command::SetWorkload {
            client,
            rate_per_second_hundredths: Some(rate * 100),
            read_percent: None,
        });
        let set_reads = slider(act, move |percent| Command::SetWorkload {
            client,
            rate_per_second_hundredths: None,
            read_percent: Some(u8::try_from(percent).unwrap_or(100)),
        });
        html! {
            <div key={number} class="workload">
                <label key="rate"><span>{ format!("C{number}: {rate} operations per second") }</span>
                    <input type="range" min="0" max={RATE_LIMIT.max(rate).to_string()} step="1" value={rate.to_string()}
                        data-testid={format!("rate-C{number}")} onchange={set_rate} /></label>
                <label key="reads"><span>{ format!("{reads} % reads") }</span>
                    <input type="range" min="0" max="100" step="5" value={reads.to_string()}
                        data-testid={format!("reads-C{number}")} onchange={set_reads} /></label>
            </div>
        }
    });
    html! { <div key="workloads" class="workloads">{ for rows }</div> }
}

fn slider(act: &Callback<Act>, command: impl Fn(u32) -> Command + 'static) -> Callback<Event> {
    let act = act.clone();
    Callback::from(move |event: Event| {
        let field: HtmlInputElement = event.target_unchecked_into();
        if let Ok(value) = field.value().parse() {
            act.emit(Act::Apply(command(value)));
        }
    })
}
