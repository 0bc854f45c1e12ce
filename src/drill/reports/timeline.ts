/** The events of a failed drill in the HTML report: a chart with a lane per actor, and a table. */
import type { DrillEvent } from '../report.ts'
import { html, type Markup } from './markup.ts'
import { formatSeconds } from './text.ts'

const chart = { width: 960, left: 130, right: 24, laneHeight: 34, axisHeight: 24 }
const actorLengthMax = 17
const ticksMax = 10
/** The table initially shows this many events before and after each key event. */
const contextEvents = 3
/** Key events that are closer than this get no second number, which would cover the first. */
const badgeWidth = 18

interface Row extends DrillEvent {
  /** Key events are numbered, which connects the chart with the table. */
  readonly number: number | null
  readonly anchor: string
}

/** `id` makes the anchors unique within the page. */
export function renderTimeline(id: string, events: readonly DrillEvent[]): Markup {
  let keyCount = 0
  const rows = events.map((event, index) => ({
    ...event,
    number: event.isKey ? ++keyCount : null,
    anchor: `${id}-event-${index}`,
  }))
  const kinds = [...new Set(events.map(({ kind }) => kind))]
  return html`<div class="timeline">
<div class="chart">${renderChart(rows)}</div>
<p class="legend">${kinds.map((kind) => html`<span class="kind ${kind}">${kind}</span>`)}</p>
${renderTable(rows)}
</div>`
}

function renderChart(rows: readonly Row[]): Markup {
  const { width, left, right, laneHeight, axisHeight } = chart
  const actors = [...new Set(rows.map(({ actor }) => actor))]
  const ticks = chooseTicks(rows[0]!.atMs, rows.at(-1)!.atMs)
  const [fromMs, toMs] = [ticks[0]!, ticks.at(-1)!]
  const toX = (ms: number) =>
    Math.round(left + ((ms - fromMs) / (toMs - fromMs)) * (width - left - right))
  const toY = (actor: string) => (actors.indexOf(actor) + 0.5) * laneHeight
  const bottom = actors.length * laneHeight
  const axis = ticks.map(
    (ms) => html`<line class="grid" x1="${toX(ms)}" x2="${toX(ms)}" y2="${bottom}"/>
<text class="tick" x="${toX(ms)}" y="${bottom + 16}">${ms / 1000} s</text>`,
  )
  const lanes = actors.map((actor) => {
    const y = toY(actor)
    const letters = [...actor]
    const label =
      letters.length > actorLengthMax ? `${letters.slice(0, actorLengthMax - 1).join('')}…` : actor
    return html`<line class="grid" x1="${left}" x2="${width - right}" y1="${y}" y2="${y}"/>
<text class="lane" x="${left - 16}" y="${y}">${label}</text>`
  })
  const marks: Markup[] = []
  const badges: Markup[] = []
  const lastBadgeX = new Map<string, number>()
  for (const { atMs, actor, kind, text, number, anchor } of rows) {
    const [x, y] = [toX(atMs), toY(actor)]
    const title = html`<title>${formatSeconds(atMs)} s: ${text}</title>`
    if (kind === 'fault')
      marks.push(html`<line class="moment" x1="${x}" x2="${x}" y2="${bottom}"/>`)
    const reach = number === null ? 6 : 14
    marks.push(
      html`<rect class="${kind}" x="${x - 1}" y="${y - reach}" width="3" height="${2 * reach}">${title}</rect>`,
    )
    if (number === null || x - (lastBadgeX.get(actor) ?? 0) < badgeWidth) continue
    lastBadgeX.set(actor, x)
    badges.push(html`<a href="#${anchor}">${title}<circle class="${kind}" cx="${x}" cy="${y}" r="9"/>
<text class="badge" x="${x}" y="${y}">${number}</text></a>`)
  }
  return html`<svg viewBox="0 0 ${width} ${bottom + axisHeight}" aria-label="Events by actor over time">
${axis}${lanes}${marks}${badges}</svg>`
}

/** Round times that cover the range, 1, 2 or 5 times a power of ten apart. At least two. */
function chooseTicks(fromMs: number, toMs: number): number[] {
  const leastStep = Math.max((toMs - fromMs) / ticksMax, 1)
  const power = 10 ** Math.floor(Math.log10(leastStep))
  const step = power * [1, 2, 5, 10].find((factor) => factor * power >= leastStep)!
  const first = Math.floor(fromMs / step)
  const last = Math.max(Math.ceil(toMs / step), first + 1)
  return Array.from({ length: last - first + 1 }, (_, index) => (first + index) * step)
}

function renderTable(rows: readonly Row[]): Markup {
  const hasKeyEvents = rows.some(({ isKey }) => isKey)
  const isFolded = rows.map((_, index) => {
    const nearby = rows.slice(Math.max(index - contextEvents, 0), index + contextEvents + 1)
    return hasKeyEvents && !nearby.some(({ isKey }) => isKey)
  })
  const body = rows.map(({ atMs, actor, kind, text, number, anchor }, index) => {
    const emphasis = number === null ? (isFolded[index] ? 'folded' : '') : 'key'
    const startsGap = isFolded[index]! && !isFolded[index - 1]
    return html`${startsGap && html`<tr class="gap"><td></td><td class="number">⋯</td><td colspan="3"></td></tr>`}
<tr id="${anchor}" class="${emphasis}"><td class="number">${number}</td><td class="number">${formatSeconds(atMs)} s</td>
<td class="short">${actor}</td><td class="short"><span class="kind ${kind}">${kind}</span></td><td class="wide">${text}</td></tr>`
  })
  return html`${isFolded.includes(true) && html`<label><input type="checkbox"> Show all ${rows.length} events</label>`}
<table><thead><tr><th class="number">#</th><th class="number">Time</th><th>Actor</th><th>Kind</th><th>Event</th></tr></thead>
<tbody>${body}</tbody></table>`
}
