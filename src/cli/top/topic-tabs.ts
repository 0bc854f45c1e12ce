import type { PartitionView } from '../../inspect/types.ts'
import { partitionColumns } from '../../inspect/watch/columns.ts'
import { GroupsView } from './groups-view.ts'
import { ListView } from './list-view.ts'
import { RecordsView } from './records-view.ts'
import type { Console, KeyHelp, Tabs, View } from './view.ts'

const titles = ['Records', 'Partitions', 'Groups'] as const
type Title = (typeof titles)[number]

/** Opens one of the views of a topic. Tab switches between them. */
export function openTopic(console: Console, topic: string, title: Title): void {
  console.open(viewOf(console, topic, title))
}

function viewOf(console: Console, topic: string, title: Title): View {
  const tabs: Tabs = {
    titles,
    active: titles.indexOf(title),
    choose: (index) => console.replace(viewOf(console, topic, titles[index]!)),
  }
  if (title === 'Records') return new RecordsView(console, { topic, tabs })
  if (title === 'Groups') return new GroupsView(console, { topic, tabs })
  return new PartitionsView(console, { topic, tabs })
}

class PartitionsView extends ListView<PartitionView> {
  readonly title: string
  readonly keys: readonly KeyHelp[] = [
    { keys: 'Enter', short: 'records', help: 'show the records in this partition' },
    { keys: 's', short: 'sort', help: 'sort by the next column' },
  ]
  readonly tabs: Tabs

  constructor(console: Console, { topic, tabs }: { topic: string; tabs: Tabs }) {
    super(console, { columns: partitionColumns, keyOf: ({ partition }) => String(partition) })
    this.title = topic
    this.tabs = tabs
  }

  protected rows(): readonly PartitionView[] {
    return this.console.watch.topic(this.title)?.partitions ?? []
  }

  protected whenEmpty(): readonly string[] {
    return [`Topic ${this.title} no longer exists.`]
  }

  protected override act(key: string, selected: PartitionView | null): boolean {
    if (key !== 'enter' || selected === null) return false
    const { partition } = selected
    this.console.open(new RecordsView(this.console, { topic: this.title, partition }))
    return true
  }

  focus() {
    return { topic: this.title }
  }
}
