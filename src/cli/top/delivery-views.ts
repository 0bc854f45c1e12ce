/** The tabs that only a share group has: its records in work, and those that it has given up. */

import { plural } from '../../base/format.ts'
import { refused } from '../../compat/tool-error.ts'
import {
  countOf,
  countsText,
  type Deliveries,
  forgottenText,
  type GivenUp,
  type InFlight,
  type OffsetRange,
  rangeKey,
  sameTopicText,
  sentTexts,
  singleRecords,
} from '../../inspect/groups/deliveries.ts'
import { decodedView } from '../../inspect/messages/message-view.ts'
import { readDecoded } from '../../inspect/messages/records-at.ts'
import { type Column, givenUpColumns, inFlightColumns } from '../../inspect/watch/columns.ts'
import {
  chooseGivenUp,
  forgetGivenUp,
  type GivenUpChoice,
  sendGivenUp,
} from '../../operations/groups/given-up.ts'
import { folded } from '../output/characters.ts'
import { errorText } from './form.ts'
import type { Area, Grid } from './grid.ts'
import { ListView } from './list-view.ts'
import { RecordView } from './record-view.ts'
import type { Console, FormOptions, KeyHelp, Tabs } from './view.ts'

type Of = { readonly id: string; readonly tabs: Tabs }

const tabKey: KeyHelp = { keys: 'Tab', short: 'next view', help: "switch to the group's next tab" }
const openKey: KeyHelp = { keys: 'Enter', short: 'record', help: 'show the record' }

abstract class DeliveryView<Row extends OffsetRange> extends ListView<Row> {
  readonly title: string
  readonly tabs: Tabs

  constructor(console: Console, { id, tabs }: Of, columns: readonly Column<Row>[], by: string) {
    super(console, { columns, keyOf: rangeKey, sortedBy: by })
    this.title = id
    this.tabs = tabs
  }

  protected get deliveries(): Deliveries | null {
    return this.console.watch.group(this.title)?.deliveries ?? null
  }

  /** The number of records that the list would have without a limit. */
  protected abstract total(deliveries: Deliveries): number

  override draw(grid: Grid, area: Area): void {
    const { deliveries } = this
    if (deliveries === null) return
    const shown = countOf(this.rows())
    const isCut = shown > 0 && shown < this.total(deliveries)
    const counts = `${countsText(deliveries)}.${isCut ? ` Showing ${plural(shown, 'record')}.` : ''}`
    const texts = [...(deliveries.isKnown ? [counts] : []), ...deliveries.missing]
    const lines = texts.flatMap((text) => folded(text, area.width))
    const tone = deliveries.missing.length > 0 ? 'warning' : 'plain'
    for (const [i, line] of lines.entries()) grid.put(area.x, area.y + i, line, { tone })
    const used = lines.length + 1
    // The lists are only read for the group in focus, so they come a moment after the counts.
    if (!deliveries.isKnown || (shown === 0 && this.total(deliveries) > 0)) return
    super.draw(grid, { ...area, y: area.y + used, height: Math.max(2, area.height - used) })
  }

  protected override act(key: string, row: Row | null): boolean {
    if (key !== 'enter' || row === null) return false
    void this.#open(row)
    return true
  }

  async #open(place: Row): Promise<void> {
    const { console } = this
    try {
      const found = await readDecoded(console.cluster, place, console.decoder)
      if (found === null) console.say('The record no longer exists.', 'warning')
      else
        console.open(
          new RecordView(console, {
            message: decodedView(found.message, found.decoded),
            group: this.title,
          }),
        )
    } catch (error) {
      console.say(errorText(error), 'bad')
    }
    console.redraw()
  }

  focus() {
    return { group: this.title }
  }
}

export class InWorkView extends DeliveryView<InFlight> {
  readonly keys = [openKey, tabKey]

  constructor(console: Console, of: Of) {
    super(console, of, inFlightColumns, 'DELIVERIES')
  }

  protected rows() {
    return this.deliveries?.inFlight ?? []
  }

  protected total({ acquiredCount, releasedCount }: Deliveries) {
    return acquiredCount + releasedCount
  }

  protected whenEmpty() {
    return ['No records are currently acquired.']
  }
}

const recordsMax = 1000

export class GivenUpView extends DeliveryView<GivenUp> {
  readonly keys: readonly KeyHelp[] = [
    openKey,
    { keys: 'w', isChange: true, short: 'send', help: 'send the record to a dead-letter topic' },
    {
      keys: 'W',
      isChange: true,
      short: 'send all',
      help: 'send all archived records to a dead-letter topic',
    },
    {
      keys: 'd',
      isChange: true,
      short: 'forget',
      help: 'remove the record from this list (asks for confirmation)',
    },
    {
      keys: 'D',
      isChange: true,
      short: 'forget all',
      help: 'clear this list (asks for confirmation)',
    },
    tabKey,
  ]

  constructor(console: Console, of: Of) {
    super(console, of, givenUpColumns, 'AGO')
  }

  protected rows() {
    return singleRecords(this.deliveries?.givenUp ?? [], recordsMax)
  }

  protected total({ givenUpCount }: Deliveries) {
    return givenUpCount
  }

  protected whenEmpty() {
    return [
      'No archived records.',
      'A record is archived when a consumer rejects it or it hits the delivery limit.',
    ]
  }

  protected override act(key: string, row: GivenUp | null): boolean {
    const { console, title: group } = this
    if (row === null) return false
    if (!['w', 'W', 'd', 'D'].includes(key)) return super.act(key, row)
    const isAll = key === 'W' || key === 'D'
    const wanted = isAll ? { group } : { group, ranges: [row] }
    console.prepare(chooseGivenUp(console.cluster, wanted), (choice) => {
      const what = isAll
        ? `all ${plural(countOf(choice.ranges), 'record')}`
        : `${row.topic} ${row.partition}:${row.offset}`
      if (key === 'w' || key === 'W') return console.showForm(sendForm(console, choice, what))
      console.ask(`Remove ${what} from this list?`, async () => {
        const result = await forgetGivenUp(console.cluster, choice)
        return [forgottenText(result), ...result.problems].join(' ')
      })
    })
    return true
  }
}

function sendForm({ cluster, watch }: Console, choice: GivenUpChoice, what: string): FormOptions {
  const { topics } = watch.view
  /** The topic of the records, once a first Enter has been refused for it. */
  let confirmed: string | null = null
  return {
    title: `Send ${what}`,
    fields: [{ name: 'to', label: 'Target topic', hint: 'an existing topic' }],
    async preview() {
      return ['Keys, values and headers are unchanged. Sent records are removed from this list.']
    },
    async submit(texts) {
      const to = (texts.to ?? '').trim()
      if (choice.ranges.some(({ topic }) => topic === to) && confirmed !== to) {
        confirmed = to
        throw refused(`${sameTopicText(to)} Press Enter to send them anyway.`)
      }
      const result = await sendGivenUp(cluster, {
        ...choice,
        to,
        toId: topics.find(({ name }) => name === to)?.topicId,
        allowsSameTopic: confirmed === to,
      })
      const text = [...sentTexts(to, result), ...result.problems].join(' ')
      if (result.leftCount > 0) throw refused(text)
      return text
    },
  }
}
