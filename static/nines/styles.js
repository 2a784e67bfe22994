// A script may style its shadow tree under any content security policy. The build puts each imported file in place of its line.

export const STYLES = `
@import "../../crates/stage/src/style/tokens.css";
@import "../../crates/stage/src/style/components.css";
:host { display: block; container-type: inline-size }
:host([hidden]), [hidden] { display: none !important }
.root {
  --ground: var(--replicarium-background, var(--paper)); --muted: var(--replicarium-text, var(--ink-2)); --control: 32px; --inset: .6em; --gap: 8px;
  display: grid; grid-template: minmax(0, 1fr) / 216px minmax(0, 1fr); height: 100%; contain: size; contain-intrinsic-height: 448px; overflow: auto;
  font: var(--t-body)/1.35 var(--font); font-variant-numeric: tabular-nums;
  letter-spacing: normal; text-align: start; text-indent: 0; text-transform: none; white-space: normal; direction: ltr;
  color: var(--ink); background: var(--ground); border: 1px solid var(--line); border-radius: var(--replicarium-radius, var(--r3));
}
p { margin: 0 }
.status { grid-column: 1 / -1; margin: auto; padding: 24px; color: var(--muted) }
.unseen { top: 0 }
select { font-weight: 500 }
input { background: var(--ground) }
summary, .design { cursor: pointer }
button[aria-pressed="true"] { border-color: var(--ink); box-shadow: inset 0 0 0 1px var(--ink) }
button.next { min-width: 9.4em }
button.link { min-height: 24px }

.form { display: grid; gap: var(--gap); align-content: start; padding: calc(var(--gap) * 1.5); overflow: auto; background: var(--panel); border-right: 1px solid var(--line) }
.field { display: grid; grid-template-columns: minmax(0, 1fr); gap: 3px; align-content: start }
label, small, .links, .aside { font-size: .9em; color: var(--muted) }
small { font-size: var(--t-small); overflow-wrap: anywhere }
[aria-invalid="true"] ~ small, [data-view="Problem"] strong { color: var(--lost) }
summary { padding: calc((var(--control) - 1.35em) / 2) 0 }
fieldset { display: grid; gap: var(--gap); min-width: 0; margin: var(--gap) 0; padding: var(--gap) 0 0; border: 0; border-top: 1px solid var(--line) }
label { color: inherit }
legend { padding: 0 8px 0 0; font-weight: 650 }
.links { display: grid; justify-items: start; gap: 4px }

.result { display: flex; flex-direction: column; align-items: center; gap: var(--gap); padding: calc(var(--gap) * 1.5) }
.result[aria-busy] { opacity: .5; transition: opacity 120ms 150ms }
.sentence, .advice, .aside { text-align: center; text-wrap: balance; overflow-wrap: anywhere }
.sentence { flex: none; max-width: 36em; min-height: 2.7em; font-size: var(--t-lead) }
.advice:empty { margin-top: calc(-1 * var(--gap)) }
.advice button { margin-left: .5em }
.pane { position: relative; flex: 1 1 0; width: min(100%, 920px); overflow: auto }
.pane > :is(p, table) { margin-bottom: var(--gap) }
.actions { display: flex; flex-wrap: wrap; justify-content: center; gap: 8px }
.actions button { padding: 0 .9em }
.result:not([data-view="Chart"]) :is(.advice, .aside), [data-view="Problem"] :is(.pane, .actions) { display: none }
[data-view="Problem"] .sentence { margin: auto }
.chart, replicarium-figure { position: absolute; inset: 0; height: 100% }
.chart svg { display: block; width: 100%; height: 100%; font-family: inherit }
.chart svg, .design { color: var(--muted) }
.design.chosen, .design:hover { color: var(--accent) }
.design:not(.chosen) .label { fill: var(--ink) }
.label { stroke: var(--ground); stroke-width: 4px; paint-order: stroke }
.goal { color: var(--safe) }
.ground { fill: var(--ground) }
.grid { stroke: var(--line) }
table { width: 100%; border-collapse: collapse; font-size: .92em }
caption { padding: 6px 0; text-align: start; font-weight: 650 }
th, td { padding: 5px 10px 5px 0; text-align: start; vertical-align: top; font-weight: 400; border-top: 1px solid var(--line) }
th { color: var(--muted) }
thead + tbody th { min-width: 4.6em }

@container (width >= 1000px) {
  .root { grid-template-columns: 360px minmax(0, 1fr); contain-intrinsic-height: 618px; font-size: var(--t-lead); --control: 40px; --gap: 16px }
  .sentence { font-size: var(--t-title) }
}
/* A small frame keeps its room for the chart or the stage. */
@container (width < 1000px) {
  .form > .field [hidden][aria-invalid="false"] + small, .advice:not(:empty) ~ .aside, [data-view="Loss"] .sentence { display: none }
  .advice, summary { font-size: .9em }
}
@container (620px <= width < 1000px) {
  .root:has([data-view="Loss"]) .form { display: none }
  .result[data-view="Loss"] { grid-column: 1 / -1; padding: 6px }
}
@container (width < 620px) {
  .root { grid-template: max-content 1fr / minmax(0, 1fr); contain: none; --control: 44px }
  .result { order: -1; height: 520px; padding: 12px 8px }
  .result[data-view="Loss"] { height: 600px }
  .actions { gap: 4px } .actions button { padding: 0 .4em; font-weight: 500 }
  .form { grid-template-columns: 1fr 1fr; overflow: visible; border: 0; border-top: 1px solid var(--line) }
  .form > :nth-child(n + 5) { grid-column: 1 / -1 }
  input, select { font-size: var(--t-lead) }
}
@media (forced-colors: active) { button[aria-pressed="true"] { border-width: 3px } }`;
