/** The views of one group: its partitions, its members and its history. */

import { dayTime } from '../../base/clock-time.ts'
import { readTimeline, type Timeline } from '../../inspect/groups/timeline.ts'
import { explainNoPartitions } from '../../inspect/hidden.ts'
import type { GroupPartitionView, GroupView, MemberView } from '../../inspect/types.ts'
import {
  groupPartitionColumns,
  memberColumns,
  sharePartitionColumns,
} from '../../inspect/watch/columns.ts'
import { listNotesOfGroup, oldGroup } from '../../inspect/watch/problems.ts'
import { whyLag } from '../../inspect/why/why-lag.ts'
import { folded } from '../output/characters.ts'
import { GivenUpView, InWorkView } from './delivery-views.ts'
import { errorText } from './form.ts'
import type { Area, Grid } from './grid.ts'
import { GroupFindings } from './group-findings.ts'
import { ListView } from './list-view.ts'
import { type Line, Pages } from './pages.ts'
import { resetForm } from './reset-form.ts'
import type { Console, KeyHelp, Tabs, View } from './view.ts'

const commonTitles = ['Partitions', 'Members', 'History'] as const
const shareTitles = ['Partitions', 'Acquired', 'Archived', 'Members', 'History'] as const

const isShareGroup = ({ watch }: Console, id: string): boolean =>
  watch.view.groups.find((group) => group.id === id)?.type === 'share'

export function openGroup(console: Console, id: string): void {
  console.open(viewOf(console, id, 0))
}

function viewOf(console: Console, id: string, active: number): View {
  const choose = (index: number) => console.replace(viewOf(console, id, index))
  const titles = isShareGroup(console, id) ? shareTitles : commonTitles
  const of: Of = { id, tabs: { titles, active, choose } }
  if (titles[active] === 'Acquired') return new InWorkView(console, of)
  if (titles[active] === 'Archived') return new GivenUpView(console, of)
  if (titles[active] === 'Members') return new MembersView(console, of)
  if (titles[active] === 'History') return new HistoryView(console, of)
  return new GroupPartitionsView(console, of)
}

type Of = { readonly id: string; readonly tabs: Tabs }

const keys: readonly KeyHelp[] = [
  {
    keys: 'Tab',
    short: 'members, history',
    help: "show the group's members and rebalance history",
  },
  {
    keys: 'r',
    isChange: true,
    short: 'reset',
    help: "reset the group's offsets (shows a preview first)",
  },
  { keys: 's', short: 'sort', help: 'sort by the next column' },
]

/** `y` shows the rest. */
const findingsMax = 3

/** A table below the findings of `jackdaw why`, or else below a description of the lag. */
abstract class GroupListView<Row> extends ListView<Row> {
  readonly keys = keys
  readonly title: string
  readonly tabs: Tabs
  readonly #findings: GroupFindings

  constructor(
    console: Console,
    { id, tabs }: Of,
    list: ConstructorParameters<typeof ListView<Row>>[1],
  ) {
    super(console, list)
    this.title = id
    this.tabs = tabs
    this.#findings = new GroupFindings(console, id)
  }

  close(): void {
    this.#findings.close()
  }

  override draw(grid: Grid, area: Area): void {
    super.draw(grid, this.#drawReasons(grid, area))
  }

  /** Returns the area below the sentences. */
  #drawReasons(grid: Grid, area: Area): Area {
    const { watch } = this.console
    const group = watch.view.groups.find(({ id }) => id === this.title)
    const detail = watch.group(this.title)
    if (group === undefined || detail === null) return area
    const { texts } = this.#findings
    const notes = listNotesOfGroup(group)
    const tone = group.lag === 0n && texts.length + notes.length === 0 ? 'good' : 'warning'
    const old = oldGroup(watch.view, detail) ?? []
    const lines = [
      old,
      notes.slice(0, findingsMax),
      texts.length > 0 ? texts.slice(0, findingsMax) : whyLag(group, detail),
    ]
      .flat()
      .flatMap((reason) => folded(reason, area.width))
    for (const [i, line] of lines.entries()) {
      grid.put(area.x, area.y + i, line, { tone, isBold: i === 0 })
    }
    const used = lines.length + 1
    return { ...area, y: area.y + used, height: Math.max(2, area.height - used) }
  }

  protected get group(): GroupView | undefined {
    return this.console.watch.view.groups.find(({ id }) => id === this.title)
  }

  protected override act(key: string): boolean {
    if (key !== 'r') return false
    this.console.showForm(resetForm(this.console, this.title))
    return true
  }

  focus() {
    return { group: this.title }
  }
}

class GroupPartitionsView extends GroupListView<GroupPartitionView> {
  constructor(console: Console, of: Of) {
    super(console, of, {
      columns: isShareGroup(console, of.id) ? sharePartitionColumns : groupPartitionColumns,
      keyOf: ({ topic, partition }) => `${topic} ${partition}`,
      sortedBy: 'LAG',
    })
  }

  protected rows() {
    return this.console.watch.group(this.title)?.partitions ?? []
  }

  protected whenEmpty(): readonly string[] {
    // The lines above the table have the reason.
    if (explainNoPartitions(this.group) !== null) return []
    return [`Group ${this.title} has no committed offsets and no members.`]
  }
}

class MembersView extends GroupListView<MemberView> {
  constructor(console: Console, of: Of) {
    super(console, of, { columns: memberColumns, keyOf: (member) => member.id })
  }

  protected rows() {
    return this.console.watch.group(this.title)?.members ?? []
  }

  protected whenEmpty(): readonly string[] {
    return [
      this.group?.isUnmeasured
        ? "Its members aren't known yet."
        : 'The group has no active members.',
    ]
  }
}

const refreshMs = 3000

/** The members that joined and left, and the partitions that moved. */
class HistoryView implements View {
  readonly title: string
  readonly keys = keys.slice(0, 2)
  readonly tabs: Tabs
  readonly #console: Console
  readonly #pages = new Pages()
  #timeline: Timeline | null = null
  #error: string | null = null
  #cancel = () => {}
  #isClosed = false

  constructor(console: Console, { id, tabs }: Of) {
    this.title = id
    this.tabs = tabs
    this.#console = console
    void this.#read()
  }

  async #read(): Promise<void> {
    try {
      this.#timeline = await readTimeline(this.#console.cluster, this.title)
      this.#error = null
    } catch (error) {
      this.#error = errorText(error)
    }
    if (this.#isClosed) return
    this.#console.redraw()
    this.#cancel = this.#console.clock.schedule(refreshMs, () => void this.#read())
  }

  draw(grid: Grid, area: Area): void {
    this.#pages.draw(grid, area, this.#lines(area.width))
  }

  #lines(width: number): Line[] {
    if (this.#error !== null) {
      return folded(this.#error, width).map((text) => [{ text, style: { tone: 'bad' } }])
    }
    if (this.#timeline === null) return [[{ text: 'loading …', style: { tone: 'dim' } }]]
    const { events, missing } = this.#timeline
    const lines: Line[] = folded(missing ?? '', width)
      .filter((text) => text !== '')
      .map((text) => [{ text, style: { tone: 'warning' } }])
    if (events.length === 0 && missing === null) {
      lines.push([{ text: 'No events have been recorded for this group yet.' }])
    }
    const now = this.#console.clock.now()
    const times = events.map(({ at }) => dayTime(at, now))
    const indent = ' '.repeat(Math.max(0, ...times.map(({ length }) => length)) + 2)
    for (const [event, { text, moved }] of events.entries()) {
      for (const [i, line] of folded(text, width - indent.length).entries()) {
        const lead = i === 0 ? times[event]!.padEnd(indent.length) : indent
        lines.push([{ text: lead, style: { tone: 'dim' } }, { text: line }])
      }
      for (const line of moved) lines.push([{ text: `${indent}  ${line}`, style: { tone: 'dim' } }])
    }
    return lines
  }

  press(key: string): boolean {
    if (key !== 'r') return this.#pages.press(key)
    this.#console.showForm(resetForm(this.#console, this.title))
    return true
  }

  scroll(lines: number): void {
    this.#pages.scroll(lines)
  }

  focus() {
    return { group: this.title }
  }

  close(): void {
    this.#isClosed = true
    this.#cancel()
  }
}
