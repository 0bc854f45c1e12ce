/** A group's client timeline: one lane for each member, over time. */
import { useSignal } from '@preact/signals'
import { groupBy } from '../../../base/group-by.ts'
import type { Lane, LaneEvent, Lanes } from '../../../inspect/why/lanes.ts'
import { useRepeatedAnswer } from '../answer.ts'
import { clockTime } from '../format.ts'
import { Plot, type PlotOptions, type TimeAxis } from '../parts/plot.tsx'
import { plain } from '../plain.ts'

const refreshMs = 3000
const spans = [
  ['1 minute', 60_000],
  ['5 minutes', 5 * 60_000],
  ['1 hour', 60 * 60_000],
  ['Everything', Number.POSITIVE_INFINITY],
] as const
const spanMinMs = 10_000
const lanesMax = 24
/** Marks of one kind that are closer than one of this many columns are drawn as one. */
const columns = 200
const ticksMax = 5
const tickStepsMs = [5, 15, 30, 60, 120, 300, 900, 1800, 3600, 3 * 3600, 6 * 3600, 86_400].map(
  (seconds) => seconds * 1000,
)
const legend = [
  ['assigned', 'Assignment'],
  ['fetch', 'Fetch'],
  ['commit', 'Commit or acknowledgement'],
  ['error', 'Error or removal'],
  ['rebalance', 'Rebalance'],
] as const

export function GroupLanes({ group, lag }: { group: string; lag: PlotOptions }) {
  const { value, error } = useRepeatedAnswer('lanes', { group }, () => refreshMs)
  const spanMs = useSignal<number>(spans[1][1])
  const axis = chooseAxis(value, lag, spanMs.value)
  return (
    <section class="lanes" aria-label="Timeline">
      <div class="actions">
        <h2>Timeline</h2>
        <select
          aria-label="Time range"
          value={String(spanMs.value)}
          onChange={({ currentTarget }) => {
            spanMs.value = Number(currentTarget.value)
          }}
        >
          {spans.map(([title, ms]) => (
            <option key={title} value={String(ms)}>
              {title}
            </option>
          ))}
        </select>
        {legend.map(([kind, title]) => (
          <span key={kind} class="legend quiet">
            <i class={`mark ${kind}`} /> {title}
          </span>
        ))}
      </div>
      {error !== null && <p class="error">{error}</p>}
      <Plot {...lag} axis={axis} height={130} />
      {value !== undefined && <Chart {...value} axis={axis} />}
      <div class="lane">
        <span />
        <div class="axis quiet">
          {axis.ticks.map((at) => (
            <span key={at} style={placeLabel((at - axis.from) / (axis.to - axis.from))}>
              {clockTime(at)}
            </span>
          ))}
        </div>
      </div>
      {value?.missing.map((text) => (
        <p key={text} class="quiet">
          {plain(text)}
        </p>
      ))}
    </section>
  )
}

/** A label is centred on its tick, except where the edge of the axis would cut it off. */
const placeLabel = (share: number) => ({
  left: `clamp(4.2ch, ${100 * share}%, 100% - 4.2ch)`,
})

/** Covers the lanes and the lag within the chosen span, with ticks at round times. */
function chooseAxis(lanes: Lanes | undefined, lag: PlotOptions, spanMs: number): TimeAxis {
  const to = Math.max(lanes?.now ?? 0, lag.at)
  const first = Math.min(lanes?.lanes[0]?.from ?? to, lag.at - lag.values.length * lag.stepMs)
  const from = Math.min(to - spanMinMs, Math.max(to - spanMs, first - (to - first) / 50))
  const stepMs = tickStepsMs.find((ms) => (to - from) / ms <= ticksMax) ?? (to - from) / ticksMax
  const ticks: number[] = []
  for (let at = Math.ceil(from / stepMs) * stepMs; at <= to; at += stepMs) ticks.push(at)
  return { from, to, ticks }
}

function Chart({ lanes, rebalances, missing, axis }: Lanes & { axis: TimeAxis }) {
  const { from: start, to: now } = axis
  /** The mark that the keyboard is on. */
  const current = useSignal<{ lane: string; events: LaneEvent[] } | null>(null)
  const recent = lanes.filter(({ to }) => (to ?? now) >= start)
  if (recent.length === 0) {
    return missing.length > 0 ? null : <p class="quiet">No clients in this time range.</p>
  }
  // Running members are never the ones that are left out.
  const kept = new Set([...recent].sort((a, b) => (b.to ?? now) - (a.to ?? now)).slice(0, lanesMax))
  const shown = recent.filter((lane) => kept.has(lane))
  const toShare = (at: number) => Math.min(1, Math.max(0, (at - start) / (now - start)))
  const place = (from: number, to: number) => ({
    left: `${100 * toShare(from)}%`,
    width: `${100 * (toShare(to) - toShare(from))}%`,
  })
  const listMarks = (lane: Lane) =>
    mergeMarks(
      lane.events.filter(({ until }) => until >= start),
      toShare,
    )
  const isCurrent = (lane: Lane, events: readonly LaneEvent[]) => {
    const first = current.value?.lane === lane.name ? current.value.events[0] : undefined
    return events.some(({ at, kind }) => at === first?.at && kind === first.kind)
  }
  /** Starts at the newest mark. */
  function step(lane: Lane, by: number): void {
    const marks = listMarks(lane)
    const at = marks.findIndex((events) => isCurrent(lane, events))
    const events = at < 0 ? marks.at(-1) : marks[at + by]
    if (events !== undefined) current.value = { lane: lane.name, events }
  }
  return (
    <div class="chart">
      {shown.map((lane) => (
        <div key={`${lane.name} ${lane.from}`} class="lane">
          <div class="name" title={plain(`${lane.memberId ?? lane.name} on ${lane.host}`)}>
            {plain(lane.name)} <small class="quiet">{plain(lane.library)}</small>
          </div>
          <div
            class="track"
            role="img"
            aria-label={summarize(lane)}
            // biome-ignore lint/a11y/noNoninteractiveTabindex: arrow keys select its marks.
            tabIndex={0}
            onFocus={() => step(lane, 0)}
            onBlur={() => (current.value = null)}
            onKeyDown={({ key }) => {
              if (key === 'ArrowLeft' || key === 'ArrowRight')
                step(lane, key === 'ArrowLeft' ? -1 : 1)
            }}
          >
            {rebalances
              .filter(({ to }) => (to ?? now) >= start)
              .map(({ from, to, text }) => (
                <i
                  key={from}
                  class="mark rebalance"
                  style={place(from, to ?? now)}
                  title={`${clockTime(from)} ${plain(text)}`}
                />
              ))}
            <i class="mark life" style={place(lane.from, lane.to ?? now)} />
            {listMarks(lane).map((events, index) => (
              <i
                key={index}
                class={`mark ${events[0]!.kind}${isCurrent(lane, events) ? ' current' : ''}`}
                style={place(events[0]!.at, events.at(-1)!.until)}
                title={describeMark(events)}
              />
            ))}
          </div>
        </div>
      ))}
      <p class="described" aria-live="polite">
        {current.value && describeMark(current.value.events)}
      </p>
      {recent.length > shown.length && <p class="quiet">and {recent.length - shown.length} more</p>}
    </div>
  )
}

function mergeMarks(events: readonly LaneEvent[], toShare: (at: number) => number): LaneEvent[][] {
  const marks = groupBy(events, ({ kind, at }) => `${kind} ${Math.round(columns * toShare(at))}`)
  return [...marks.values()]
}

const linesMax = 6

const describeMark = (events: readonly LaneEvent[]): string =>
  [
    ...events
      .slice(0, linesMax)
      .map(({ at, text }) => `${clockTime(at, { withMs: true })} ${plain(text)}`),
    ...(events.length > linesMax ? [`and ${events.length - linesMax} more`] : []),
  ].join('\n')

/** For screen readers. */
function summarize({ name, events }: Lane): string {
  const last = events.at(-1)
  return plain(
    `${name}${last === undefined ? '' : `, last at ${clockTime(last.at)}: ${last.text}`}`,
  )
}
