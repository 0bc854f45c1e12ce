import { clockTime } from '../../base/clock-time.ts'
import { judge } from '../../inspect/findings/finding.ts'
import type { BrokerView } from '../../inspect/types.ts'
import { brokerColumns } from '../../inspect/watch/columns.ts'
import type { Area, Grid } from './grid.ts'
import { ListView } from './list-view.ts'
import type { Console, KeyHelp } from './view.ts'

/** The brokers, and below them the latest events. */
export class BrokersView extends ListView<BrokerView> {
  readonly title = 'Brokers'
  readonly keys: readonly KeyHelp[]

  constructor(console: Console) {
    const { watch } = console
    super(console, {
      columns: [
        ...brokerColumns.slice(0, 3),
        {
          title: 'SHARE',
          help: "The broker's share of all partition leaders.",
          text: () => '',
          value: ({ leads }) => leads,
          isNumber: true,
          share: ({ leads }) =>
            leads /
            Math.max(
              1,
              watch.view.brokers.reduce((sum, each) => sum + each.leads, 0),
            ),
          rank: 2,
        },
        ...brokerColumns.slice(3),
      ],
      keyOf: ({ id }) => String(id),
    })
    this.keys =
      console.local === null
        ? []
        : [
            { keys: 'x', short: 'kill', help: 'kill the broker to simulate a crash' },
            { keys: 'p', short: 'pause', help: 'pause or resume the broker' },
            { keys: 'r', short: 'start', help: 'start or resume the broker' },
          ]
  }

  override draw(grid: Grid, area: Area): void {
    const { brokers, events, findings } = this.console.watch.view
    const height = Math.min(brokers.length + 1, Math.ceil(area.height / 2))
    super.draw(grid, { ...area, height })
    let y = area.y + height + 1
    const end = area.y + area.height
    for (const { severity, text } of findings.slice(0, end - y - 3)) {
      const tone = severity === 'note' ? 'dim' : severity === 'fault' ? 'warning' : 'bad'
      grid.put(area.x, y++, text, { tone }, area.width)
    }
    if (findings.length > 0) y++
    if (y >= end - 1) return
    grid.put(area.x, y++, 'EVENTS', { isBold: true, tone: 'dim' })
    if (events.length === 0) {
      const text =
        this.console.local === null || !judge(findings).isAllClear
          ? 'No events since top started.'
          : 'No events yet. Press x to kill the selected broker and watch the failover.'
      grid.put(area.x, y, text, { tone: 'dim' }, area.width)
    }
    for (const event of events.slice(0, end - y)) {
      const at = grid.put(area.x, y, clockTime(event.at), { tone: 'dim' })
      grid.put(at + 2, y++, event.text, {}, area.width - at - 2)
    }
  }

  protected rows(): readonly BrokerView[] {
    return this.console.watch.view.brokers
  }

  protected whenEmpty(): readonly string[] {
    return []
  }

  protected override act(key: string, broker: BrokerView | null): boolean {
    const { local } = this.console
    if (local === null || broker === null || !broker.canSignal) return false
    const { id, state } = broker
    const { isSilent, outage } = this.console.watch.view
    const isPaused = state === 'paused'
    if (key === 'x' && state !== 'stopped') {
      this.console.ask(`Kill broker ${id} to simulate a crash?`, async () => {
        await local.kill(id)
        return `Killed broker ${id}. Press r to restart it.`
      })
    } else if (key === 'p' && !isPaused && state !== 'stopped') {
      this.console.ask(`Pause broker ${id}? It won't respond until you resume it.`, async () => {
        await local.pause(id)
        return `Paused broker ${id}. Press r to resume it.`
      })
    } else if ((key === 'r' || key === 'p') && isPaused) {
      this.console.ask(`Resume broker ${id}?`, async () => {
        await local.resume(id)
        return `Resumed broker ${id}.`
      })
    } else if (key === 'r' && (isSilent || outage)) {
      // A single broker could not elect a controller.
      this.console.ask('Start all brokers in the cluster?', async () => {
        await local.startAll()
        return 'Started the cluster.'
      })
    } else if (key === 'r' && state === 'stopped') {
      this.console.ask(`Start broker ${id}?`, async () => {
        await local.start(id)
        return `Started broker ${id}.`
      })
    } else return false
    return true
  }

  focus() {
    return {}
  }
}
