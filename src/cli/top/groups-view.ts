import { capitalize, plural } from '../../base/format.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { describeNone, explainGroupList } from '../../inspect/hidden.ts'
import type { GroupView } from '../../inspect/types.ts'
import { groupColumns } from '../../inspect/watch/columns.ts'
import { previewGroup, removeGroup } from '../../operations/groups/removal.ts'
import type { Area, Grid } from './grid.ts'
import { openGroup } from './group-tabs.ts'
import { ListView } from './list-view.ts'
import type { Console, KeyHelp, Tabs } from './view.ts'

/** All groups, or only those that read one topic. */
export class GroupsView extends ListView<GroupView> {
  readonly title: string
  readonly keys: readonly KeyHelp[] = [
    { keys: 'Enter', short: 'open', help: "show the group's assignments and why it lags" },
    { keys: '/', short: 'filter', help: 'filter groups by name' },
    { keys: 's', short: 'sort', help: 'sort by the next column' },
    {
      keys: 'd',
      isChange: true,
      short: 'delete',
      help: 'delete the group and its offsets (asks for confirmation)',
    },
  ]
  readonly tabs?: Tabs
  readonly #topic: string | null

  constructor(console: Console, { topic, tabs }: { topic?: string; tabs?: Tabs } = {}) {
    super(console, { columns: groupColumns, keyOf: ({ id }) => id, sortedBy: 'LAG' })
    this.title = topic ?? 'Groups'
    this.#topic = topic ?? null
    if (tabs !== undefined) this.tabs = tabs
  }

  override draw(grid: Grid, area: Area): void {
    const doubt = explainGroupList(this.console.watch.view)
    if (doubt === null || this.rows().length === 0) return super.draw(grid, area)
    super.draw(grid, { ...area, height: area.height - 1 })
    grid.put(area.x, area.y + area.height - 1, doubt, { tone: 'warning' }, area.width)
  }

  protected rows(): readonly GroupView[] {
    const { watch } = this.console
    return this.#topic === null ? watch.view.groups : watch.listGroupsOf(this.#topic)
  }

  protected whenEmpty(): readonly string[] {
    const { view } = this.console.watch
    const doubt = explainGroupList(view)
    if (doubt !== null) return [doubt]
    if (view.groups.some(({ isUnmeasured }) => isUnmeasured))
      return ["Some groups haven't been measured yet."]
    const topic = this.#topic ?? 'TOPIC'
    const lines = [
      this.#topic === null || view.mayHide
        ? `${capitalize(describeNone('consumer groups', view.mayHide))}.`
        : `No consumer group has consumed ${this.#topic} yet.`,
      '',
    ]
    const lead = 'A group appears when a consumer with a group.id connects'
    // The command would use the local cluster, so it does not help here.
    if (!view.isLocal) return [...lines, `${lead}.`]
    return [
      ...lines,
      `${lead}, for example:`,
      formatCommand(
        ['console-consumer', '--topic', topic, '--group', 'GROUP', '--from-beginning'],
        this.console.where,
      ),
    ]
  }

  protected override act(key: string, group: GroupView | null): boolean {
    if (group === null) return false
    if (key === 'enter') openGroup(this.console, group.id)
    else if (key === 'd') this.#askToDelete(group)
    else return false
    return true
  }

  #askToDelete({ id, members }: GroupView): void {
    if (members > 0) {
      return this.console.say(`${id} has ${plural(members, 'member')}. Stop them first.`, 'warning')
    }
    const { cluster } = this.console
    const preview = previewGroup(cluster, id)
    // Its error only matters if the user confirms.
    preview.catch(() => {})
    this.console.ask(`Delete group ${id} and its offsets?`, async () => {
      await removeGroup(cluster, await preview)
      return `Deleted group ${id}.`
    })
  }

  get subject() {
    return this.list.selected?.id ?? this.#topic ?? undefined
  }

  focus() {
    return { groups: this.list.visible.map(({ id }) => id) }
  }
}
