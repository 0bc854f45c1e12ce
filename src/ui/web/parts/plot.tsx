/** Values over time. */
import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import { clockTime } from '../format.ts'

export interface TimeAxis {
  readonly from: number
  readonly to: number
  readonly ticks: readonly number[]
}

export interface PlotOptions {
  readonly label: string
  /** The time of the last value. */
  readonly at: number
  readonly stepMs: number
  readonly values: readonly (number | null)[]
  readonly format: (value: number) => string
  /** A newer figure that the page also shows elsewhere. It replaces the last value. */
  readonly current?: {
    readonly value: number | null
    readonly text: string
    readonly isBound: boolean
  }
  readonly height?: number
  /** An axis that is shared with another chart, which labels it. In milliseconds. */
  readonly axis?: TimeAxis
}

const stepsMin = 60
const labelHalfWidth = 28
/** For the axis, whose unit is in the title. */
const short = new Intl.NumberFormat('en', { notation: 'compact' })

export function Plot(options: PlotOptions) {
  const { label, at, stepMs, format, current, height = 160, axis } = options
  const values =
    current === undefined ? options.values : [...options.values.slice(0, -1), current.value]
  const shared = useRef(axis)
  shared.current = axis
  const box = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot | null>(null)
  const data = useRef<uPlot.AlignedData>([[], []])
  // A plot that has just begun is as wide as a full one.
  const shown = [...new Array<null>(Math.max(0, stepsMin - values.length)).fill(null), ...values]
  const times = shown.map((_, index) => (at - (shown.length - 1 - index) * stepMs) / 1000)
  data.current = [times, shown]

  useEffect(() => {
    const element = box.current!
    const draw = () => {
      plot.current?.destroy()
      const options = optionsOf(element, { label, format, height })
      if (axis !== undefined) shareAxis(options, () => shared.current!)
      plot.current = new uPlot(options, data.current, element)
    }
    const observer = new ResizeObserver(() => {
      plot.current?.setSize({ width: element.clientWidth, height })
    })
    draw()
    observer.observe(element)
    const scheme = matchMedia('(prefers-color-scheme: dark)')
    scheme.addEventListener('change', draw)
    addEventListener('themechange', draw)
    return () => {
      observer.disconnect()
      scheme.removeEventListener('change', draw)
      removeEventListener('themechange', draw)
      plot.current?.destroy()
      plot.current = null
    }
  }, [label, height])
  useEffect(() => plot.current?.setData(data.current))

  const known = values.filter((value) => value !== null)
  const last = values.at(-1) ?? null
  const now = current?.text ?? (last === null ? 'unknown' : format(last))
  // A bound may be above or below every known value.
  const peak = known.length === 0 || current?.isBound ? '' : `, peak ${format(Math.max(...known))}`
  const summary =
    known.length === 0 && !current?.isBound ? 'no data yet' : `currently ${now}${peak}`
  return (
    <figure class="plot" aria-label={`${label}: ${summary}`}>
      <figcaption>
        {label} <span>{summary}</span>
      </figcaption>
      <div ref={box} style={{ height }} aria-hidden="true" />
    </figure>
  )
}

function optionsOf(
  element: HTMLElement,
  { label, format, height }: Pick<PlotOptions, 'label' | 'format'> & { height: number },
): uPlot.Options {
  const colour = (name: string) => resolvedColour(element, name)
  const axis = {
    stroke: colour('--muted'),
    font: '11px system-ui',
    grid: { stroke: colour('--line'), width: 1 },
    ticks: { show: false },
  }
  return {
    width: element.clientWidth,
    height,
    // The last time label is centred on its tick, which may be at the very end.
    padding: [8, labelHalfWidth, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { size: 6 }, drag: { x: false, y: false } },
    scales: { y: { range: (_, _min, max) => [0, Math.max(10, max * 1.1)] } },
    axes: [
      {
        ...axis,
        space: 80,
        size: 26,
        gap: 8,
        values: (_, marks) => marks.map((seconds) => clockTime(seconds * 1000)),
      },
      {
        ...axis,
        space: 36,
        size: 44,
        values: (_, marks) => marks.map((each) => short.format(each)),
      },
    ],
    series: [
      {},
      {
        label,
        stroke: colour('--accent'),
        fill: colour('--accent-soft'),
        width: 1.5,
        points: { show: false },
      },
    ],
    plugins: [tip(format)],
  }
}

function shareAxis(options: uPlot.Options, getAxis: () => TimeAxis): void {
  options.padding = [8, 0, 0, 0]
  options.scales!.x = { range: () => [getAxis().from / 1000, getAxis().to / 1000] }
  Object.assign(options.axes![0]!, {
    size: 8,
    splits: () => getAxis().ticks.map((at) => at / 1000),
    values: () => [],
  })
}

/** A canvas does not understand the colours of the style sheet. */
function resolvedColour(element: HTMLElement, name: string): string {
  element.style.color = `var(${name})`
  const { color } = getComputedStyle(element)
  element.style.color = ''
  return color
}

/** Shows the value under the pointer. */
function tip(format: (value: number) => string): uPlot.Plugin {
  const text = document.createElement('div')
  text.className = 'tip'
  return {
    hooks: {
      init: (plot) => void plot.over.append(text),
      setCursor: (plot) => {
        const { idx, left = 0 } = plot.cursor
        const [time, value] = [plot.data[0][idx ?? -1], plot.data[1]![idx ?? -1]]
        text.hidden = time === undefined || value === null || value === undefined
        if (text.hidden) return
        text.textContent = `${clockTime(time! * 1000)}  ${format(value!)}`
        text.classList.toggle('left', left > plot.over.clientWidth / 2)
        text.style.translate = `${left}px`
      },
    },
  }
}
