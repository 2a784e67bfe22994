// A script may style its shadow tree under any content security policy. The tokens are those of the simple view's player.css.

export const STYLES = `
:host { display: block; container-type: inline-size }
:host([hidden]), [hidden] { display: none !important }
* { box-sizing: border-box }
.root {
  color-scheme: light; --paper: var(--replicarium-background, #f7f5f0); --panel: var(--replicarium-background, #fffdf9);
  --ink: var(--replicarium-text, #20242a); --ink-2: var(--replicarium-text, #5a616b); --line: #dcd7cc; --line-2: #b5ae9f;
  --accent: var(--replicarium-accent, #0072b2); --safe: var(--replicarium-good, #00694a); --lost: var(--replicarium-bad, #b3261e);
  --control: 32px; --gap: 8px;
  display: grid; grid-template: minmax(0, 1fr) / 216px minmax(0, 1fr); height: 100%; contain: size; contain-intrinsic-height: 448px; overflow: auto;
  font: 14px/1.35 var(--replicarium-font, "Segoe UI", system-ui, -apple-system, "Noto Sans", sans-serif); font-variant-numeric: tabular-nums;
  letter-spacing: normal; text-align: start; text-indent: 0; text-transform: none; white-space: normal; direction: ltr;
  color: var(--ink); background: var(--paper); border: 1px solid var(--line); border-radius: var(--replicarium-radius, 12px);
}
.root.on-dark {
  color-scheme: dark; --paper: var(--replicarium-background, #12161b); --panel: var(--replicarium-background, #191e25);
  --ink: var(--replicarium-text, #e8e6e1); --ink-2: var(--replicarium-text, #a2a9b3); --line: #2d343d; --line-2: #56606e;
  --accent: var(--replicarium-accent, #56b4e9); --safe: var(--replicarium-good, #3fbf8f); --lost: var(--replicarium-bad, #ff8a80);
}
p { margin: 0 }
.status { grid-column: 1 / -1; margin: auto; padding: 24px; color: var(--ink-2) }
.unseen { position: absolute; top: 0; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 2px }
button, select, input { font: inherit; color: inherit; min-height: var(--control); padding: 0 .6em; background: var(--panel); border: 1px solid var(--line-2); border-radius: 8px }
input { border-color: var(--ink-2) }
button, select, summary, .design { cursor: pointer }
button:hover, select:hover { border-color: var(--ink-2) }
button[aria-pressed="true"] { border-color: var(--ink); box-shadow: inset 0 0 0 1px var(--ink) }
button.primary { min-width: 9.4em; color: var(--panel); background: var(--accent); border-color: var(--accent); font-weight: 600 }
button.link { min-height: 24px; padding: 0; text-align: start; color: var(--accent); background: none; border: 0; text-decoration: underline }

.form { display: grid; gap: var(--gap); align-content: start; padding: calc(var(--gap) * 1.5); overflow: auto; background: var(--panel); border-right: 1px solid var(--line) }
.field { display: grid; grid-template-columns: minmax(0, 1fr); gap: 3px; align-content: start }
label, small, .links, .aside { font-size: .9em; color: var(--ink-2) }
small { font-size: max(12px, .78em); overflow-wrap: anywhere }
[aria-invalid="true"] { border-color: var(--lost) }
[aria-invalid="true"] ~ small, [data-view="Problem"] strong { color: var(--lost) }
summary { padding: calc((var(--control) - 1.35em) / 2) 0 }
fieldset { display: grid; gap: var(--gap); min-width: 0; margin: var(--gap) 0; padding: var(--gap) 0 0; border: 0; border-top: 1px solid var(--line) }
label { color: inherit }
legend { padding: 0 8px 0 0; font-weight: 650 }
.links { display: grid; justify-items: start; gap: 4px }

.result { display: flex; flex-direction: column; align-items: center; gap: var(--gap); padding: calc(var(--gap) * 1.5) }
.result[aria-busy] { opacity: .5; transition: opacity 120ms 150ms }
.sentence, .advice, .aside { text-align: center; text-wrap: balance; overflow-wrap: anywhere }
.sentence { flex: none; max-width: 36em; min-height: 2.7em; font-size: 16px }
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
.chart svg, .design { color: var(--ink-2) }
.design.chosen, .design:hover { color: var(--accent) }
.design:not(.chosen) .label { fill: var(--ink) }
.label { stroke: var(--paper); stroke-width: 4px; paint-order: stroke }
.goal { color: var(--safe) }
.ground { fill: var(--paper) }
.grid { stroke: var(--line) }
table { width: 100%; border-collapse: collapse; font-size: .92em }
caption { padding: 6px 0; text-align: start; font-weight: 650 }
th, td { padding: 5px 10px 5px 0; text-align: start; vertical-align: top; font-weight: 400; border-top: 1px solid var(--line) }
th { color: var(--ink-2) }

@container (width >= 1000px) {
  .root { grid-template-columns: 360px minmax(0, 1fr); contain-intrinsic-height: 618px; font-size: 16px; --control: 40px; --gap: 16px }
  .sentence { font-size: 23px }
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
  .actions { gap: 4px } .actions button { padding: 0 .6em }
  .form { grid-template-columns: 1fr 1fr; overflow: visible; border: 0; border-top: 1px solid var(--line) }
  .form > :nth-child(n + 5) { grid-column: 1 / -1 }
  input, select { font-size: 16px }
}
@media (forced-colors: active) { button[aria-pressed="true"] { border-width: 3px } }`;
