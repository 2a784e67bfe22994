//! The playback controls: undo, play, back, step, speed, the clock and the track.

use replicarium_engine::sim::Time;
use replicarium_player::view::run_controls::{PlayAction, Speeds, UndoStep};
use replicarium_session::Stop;
use replicarium_stage::style::Icon;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::{Act, PlaybackAct};
use crate::browser::dom;
use crate::labels::{self, Shared};
use crate::names;
use crate::time::flags::{self, Flag};
use crate::time::outcome::BranchOutcome;
use crate::time::speed;
use crate::time::timeline::Track;
use crate::time::track::{self, Scale};
use crate::time::tree::{BranchRow, Tree};

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) now: Time,
    /// The position of the seek slider. During playback it is updated a few times a second.
    pub(crate) at: Time,
    pub(crate) start: Time,
    pub(crate) end: Time,
    pub(crate) playing: bool,
    pub(crate) speed: usize,
    /// The step target, followed by whether a search for it is running.
    pub(crate) stop: Stop,
    pub(crate) searching: bool,
    /// The step target that can never occur in this cluster, if there is one.
    pub(crate) hidden_stop: Option<Stop>,
    /// Whether the clock is slower than the selected speed because the machine can't keep up.
    pub(crate) behind: bool,
    /// The labels of the actions that *Undo* and *Redo* apply to.
    pub(crate) undo: Option<String>,
    pub(crate) redo: Option<String>,
    pub(crate) track: Shared<Track>,
    /// The losses and violated guarantees, shown above the track.
    pub(crate) flags: Shared<Vec<Flag>>,
    /// The branches, if there are several.
    pub(crate) tree: Shared<Vec<BranchRow>>,
    /// The outcome of the current branch, if known.
    pub(crate) outcome: BranchOutcome,
    /// The time ranges that the space-time diagram shows.
    pub(crate) shown: Vec<(Time, Time)>,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct Transport;

impl Component for Transport {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        // A button loses the focus when it is disabled.
        let Props { undo, redo, .. } = ctx.props();
        if undo.is_none() && old.undo.is_some() && dom::exists(".transport .undo:focus") {
            dom::focus_later(".transport .redo".to_owned());
        } else if redo.is_none() && old.redo.is_some() && dom::exists(".transport .redo:focus") {
            dom::focus_later(".transport .undo".to_owned());
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props {
            now,
            start,
            end,
            playing,
            speed,
            behind,
            stop,
            searching,
            track,
            flags,
            tree,
            outcome,
            shown,
            act,
            ..
        } = ctx.props();
        // All branches share one scale, which has to fit the longest.
        let longest =
            tree.iter().map(|branch_row| *start + branch_row.end.since(branch_row.start)).fold(*end, Time::max);
        let scale = Scale::new(*start, longest);
        names::shown(html! {
            <>
                <div key="controls" class="transport" role="group" aria-label="Time">
                    <UndoButtons key="undo" undo={ctx.props().undo.clone()} redo={ctx.props().redo.clone()} act={act.clone()} />
                    <Controls key="buttons" playing={*playing} speed={*speed} stop={*stop} hidden_stop={ctx.props().hidden_stop} searching={*searching} behind={*behind} act={act.clone()} />
                    <span key="clock" class="clock" data-testid="clock" data-micros={now.as_micros().to_string()}>{ labels::clock(*now, *start) }</span>
                </div>
                if tree.is_empty() {
                    <div key="track" class="track">
                        { track::draw(track, scale, *start, *end) }
                        { for shown.iter().map(|(from, to)| html! {
                            <i key={from.as_micros().to_string()} class="shown" aria-hidden="true"
                                style={format!("left:{:.3}%;width:{:.3}%", scale.percent(*from), scale.percent(*to) - scale.percent(*from))}></i>
                        }) }
                        <i key="cursor" class="cursor" aria-hidden="true" style={format!("left:{:.3}%", scale.percent(*now))}></i>
                        { seek(ctx.props(), scale) }
                        { flags::draw(flags, scale, act) }
                    </div>
                } else {
                    <div key="ruler" class="ruler" aria-hidden="true">
                        <span class="tree-lane">
                            { for scale.ticks().into_iter().map(|tick| html! {
                                <i key={tick.as_micros().to_string()} style={format!("left:{:.2}%", scale.percent(tick))}>{ labels::tick(tick.since(*start)) }</i>
                            }) }
                        </span>
                        // On a short screen, some branches are visible only after scrolling.
                        if tree.len() > 2 { <span key="count" class="tree-count">{ format!("{} branches", tree.len()) }</span> }
                    </div>
                    <Tree key="tree" branch_rows={tree.clone()} track={track.clone()} flags={flags.clone()} end={*end} outcome={*outcome} {scale} now={*now} seek={seek(ctx.props(), scale)} act={act.clone()} />
                }
            </>
        })
    }
}

#[derive(PartialEq, Properties)]
struct UndoProps {
    undo: Option<String>,
    redo: Option<String>,
    act: Callback<Act>,
}

#[component]
fn UndoButtons(UndoProps { undo, redo, act }: &UndoProps) -> Html {
    let button = |step: UndoStep, action: Option<&str>| {
        step.button(action, action.map(|_| act.reform(move |_| Act::Branch(step.into()))))
    };
    names::shown(html! { <>{ button(UndoStep::Undo, undo.as_deref()) }{ button(UndoStep::Redo, redo.as_deref()) }</> })
}

#[derive(Clone, PartialEq, Properties)]
struct ControlsProps {
    playing: bool,
    speed: usize,
    stop: Stop,
    hidden_stop: Option<Stop>,
    searching: bool,
    behind: bool,
    act: Callback<Act>,
}

/// The controls and the "behind" indicator, none of which changes with every frame.
#[component]
fn Controls(ControlsProps { playing, speed, stop, hidden_stop, searching, behind, act }: &ControlsProps) -> Html {
    html! {
        <>
            { back_and_play(*playing, act) }
            { step(*stop, *hidden_stop, *searching, act) }
            { speeds(*speed, act) }
            <span key="behind" class="behind" data-testid="behind" data-behind={behind.to_string()} aria-hidden={(!behind).to_string()}
                title="This computer can't keep up with the simulation, so the clock is running slower than the selected speed.">{ "behind" }</span>
        </>
    }
}

/// The back and play buttons, shared with the comparison's clock.
pub(crate) fn back_and_play(playing: bool, act: &Callback<Act>) -> Html {
    let to_start = act.reform(|_: MouseEvent| Act::Playback(PlaybackAct::ToStart));
    let toggle = act.reform(|_: MouseEvent| Act::Playback(PlaybackAct::TogglePlay));
    html! {
        <>
            { PlayAction::toggle(playing).button("play", true, toggle) }
            <button key="back" class="is-icon is-quiet" aria-label="Back to the start" title="Back to the start (Home)" data-testid="back"
                onclick={to_start}>{ Icon::SkipBack.draw() }</button>
        </>
    }
}

/// The name of a step target.
fn word(stop: Stop) -> &'static str {
    match stop {
        Stop::Event => "event",
        Stop::Message => "message",
        Stop::Fault => "fault",
        Stop::Failover => "failover",
        Stop::Loss => "loss",
        Stop::Repair => "repair",
    }
}

/// The step button and the list of step targets.
fn step(stop: Stop, hidden_stop: Option<Stop>, searching: bool, act: &Callback<Act>) -> Html {
    let name = format!("Step to the next {}", word(stop));
    let onclick = {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| {
            act.emit(if searching { Act::Playback(PlaybackAct::StopStep) } else { Act::Playback(PlaybackAct::Step) });
        })
    };
    let onchange = {
        let act = act.clone();
        Callback::from(move |event: Event| {
            let field: web_sys::HtmlSelectElement = event.target_unchecked_into();
            let chosen = Stop::ALL.into_iter().find(|stop| word(*stop) == field.value());
            act.emit(Act::Playback(PlaybackAct::StopAt(chosen.unwrap_or_default())));
        })
    };
    let label = if searching { "Stop searching".to_owned() } else { name };
    let icon = if searching { Icon::X } else { Icon::SkipForward };
    html! {
        <>
            <button key="step" class={classes!("is-icon", "is-quiet", searching.then_some("searching"))} aria-label={label.clone()} title={format!("{label} (→)")}
                data-testid="step" {onclick}>{ icon.draw() }</button>
            <select key="stop" class="stop is-quiet instrument" aria-label="Step target" title="Where the step button stops" data-testid="stop" {onchange}>
                { for Stop::ALL.into_iter().filter(|each| Some(*each) != hidden_stop || *each == stop).map(|each| html! {
                    <option key={word(each)} value={word(each)} selected={each == stop}>{ word(each) }</option>
                }) }
            </select>
        </>
    }
}

/// The list of speeds.
pub(crate) fn speeds(present: usize, act: &Callback<Act>) -> Html {
    let exact = (0..speed::SPEEDS.len()).map(speed::label).collect();
    let speeds = Speeds { named: speed::NAMED_SPEEDS, exact, chosen: present };
    speeds.draw(&act.reform(|speed| Act::Playback(PlaybackAct::SetSpeed(speed))))
}

pub(crate) fn icon(path: &'static str) -> Html {
    html! { <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true"><path d={path} /></svg> }
}

/// The seek slider.
fn seek(props: &Props, scale: Scale) -> Html {
    let Props { at, start, act, .. } = props;
    let oninput = {
        let act = act.clone();
        let start = *start;
        Callback::from(move |event: InputEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            let micros = field.value().parse::<u64>().unwrap_or(start.as_micros());
            act.emit(Act::Playback(PlaybackAct::Seek(Time::from_micros(micros))));
        })
    };
    html! {
        <input key="seek" class="seek" type="range" aria-label="Position in the run" aria-valuetext={labels::clock(*at, *start)} data-testid="seek"
            min={start.as_micros().to_string()} max={scale.max().as_micros().to_string()} step="1000" value={at.as_micros().to_string()} {oninput} />
    }
}
