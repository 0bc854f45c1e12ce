import { GroupsView } from './groups-view.ts'
import { PartitionsView } from './partitions-view.ts'
import { RecordsView } from './records-view.ts'
import type { Console, Tabs, View } from './view.ts'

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
