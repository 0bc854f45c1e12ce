/** The style sheet of the HTML report, in the colours of the web UI. */
import { html } from './markup.ts'

export const style = html`<style>
:root {
  color-scheme: light dark;
  --ground: light-dark(#ffffff, #16191d);
  --panel: light-dark(#f6f7f9, #1c2025);
  --line: light-dark(#e2e5ea, #2e343c);
  --text: light-dark(#1b2027, #e4e7eb);
  --muted: light-dark(#5b6472, #98a2b0);
  --accent: light-dark(#2457b8, #86aef5);
  --good: light-dark(#1a7f37, #6fd083);
  --bad: light-dark(#b3261e, #ff9b92);
  --warning: light-dark(#8a5300, #e5b567);
  font: 14px / 1.5 system-ui, sans-serif;
  font-variant-numeric: tabular-nums;
  color: var(--text);
  background: var(--ground);
}
body { max-width: 1000px; margin: 32px auto; padding: 0 20px; overflow-wrap: anywhere; }
h1 { font-size: 24px; margin: 0 0 12px; }
h2 { font-size: 18px; margin: 0 0 4px; }
h3 { font-size: 14px; margin: 24px 0 8px; }
p { margin: 6px 0; }
a { color: var(--accent); }
section { margin-top: 40px; padding-top: 24px; border-top: 2px solid var(--line); }
code, pre { font: 12.5px / 1.5 ui-monospace, monospace; white-space: pre-wrap; }
pre, .advice { margin: 12px 0; padding: 10px 14px; border-radius: 6px; background: var(--panel); }
.advice { border-left: 3px solid var(--accent); }
.muted, .gap, th, label { color: var(--muted); }
table { width: 100%; margin: 12px 0; border-collapse: collapse; }
th { font-size: 12px; text-align: left; white-space: nowrap; }
th, td { padding: 4px 10px; border-bottom: 1px solid var(--line); vertical-align: baseline; }
.number { text-align: right; white-space: nowrap; }
.record-key { min-width: 6em; }
.short { white-space: nowrap; }
.wide { width: 100%; min-width: 12em; }
.verdict { font-weight: 600; color: var(--good); }
.verdict.failed { color: var(--bad); }
.verdict.inconclusive { color: var(--warning); }
.fault { --kind: var(--bad); }
.error { --kind: var(--warning); }
.process { --kind: var(--text); }
.input { --kind: var(--muted); }
.fetch { --kind: var(--accent); }
.produce { --kind: var(--good); }
.commit { --kind: light-dark(#8250df, #c9a7ff); }
.kind::before {
  content: ""; display: inline-block; width: 8px; height: 8px; margin-right: 6px;
  border-radius: 50%; background: var(--kind);
}
.legend { display: flex; flex-wrap: wrap; gap: 0 16px; justify-content: end; font-size: 12px; }
.chart, .timeline { overflow-x: auto; }
svg { display: block; min-width: 640px; font-size: 12px; }
rect, circle { fill: var(--kind); }
.grid { stroke: var(--line); }
.moment { stroke: var(--bad); stroke-dasharray: 3 3; }
.tick { fill: var(--muted); text-anchor: middle; }
.lane { fill: var(--text); text-anchor: end; dominant-baseline: central; }
.badge { fill: var(--ground); font-size: 11px; font-weight: 700; text-anchor: middle; dominant-baseline: central; }
.key { font-weight: 600; background: var(--panel); }
tr:target { outline: 2px solid var(--accent); outline-offset: -2px; }
.timeline:not(:has(:checked)) .folded, .timeline:has(:checked) .gap { display: none; }
</style>`
