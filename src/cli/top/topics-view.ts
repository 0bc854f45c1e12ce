import { capitalize, formatRecordsMax } from '../../base/format.ts'
import { describeNone } from '../../inspect/hidden.ts'
import type { TopicView } from '../../inspect/types.ts'
import { topicColumns } from '../../inspect/watch/columns.ts'
import { removeTopic } from '../../operations/removal.ts'
import { addPartitionsForm, createTopicForm, emptyForm, produceForm } from './actions.ts'
import { ListView } from './list-view.ts'
import { openTopic } from './topic-tabs.ts'
import type { Console, KeyHelp } from './view.ts'

export class TopicsView extends ListView<TopicView> {
  readonly title = 'Topics'
  readonly keys: readonly KeyHelp[] = [
    { keys: 'Enter', short: 'records', help: 'show the newest records and follow new ones' },
    { keys: 'y', short: 'why', help: "diagnose why records aren't arriving in the selected topic" },
    { keys: '/', short: 'filter', help: 'filter topics by name' },
    { keys: 's', short: 'sort', help: 'sort by the next column' },
    {
      keys: 'p',
      short: 'partitions',
      help: 'show partition leaders and out-of-sync replicas',
    },
    { keys: 'c', isChange: true, short: 'create', help: 'create a topic' },
    { keys: 'w', isChange: true, short: 'produce', help: 'produce a record to the selected topic' },
    {
      keys: 'd',
      isChange: true,
      short: 'delete',
      help: 'delete the selected topic (asks for confirmation)',
    },
    {
      keys: 'e',
      isChange: true,
      short: 'empty',
      help: "delete all of the topic's records, or only old ones",
    },
    { keys: 'a', isChange: true, short: 'add partitions', help: 'add partitions to the topic' },
    { keys: 'i', short: 'internal', help: 'show or hide internal topics' },
  ]
  #showsInternal = false

  constructor(console: Console) {
    super(console, { columns: topicColumns, keyOf: ({ name }) => name, sortedBy: 'TOPIC' })
  }

  protected rows(): readonly TopicView[] {
    const { topics } = this.console.watch.view
    return this.#showsInternal ? topics : ownTopics(topics)
  }

  protected whenEmpty(): readonly string[] {
    const none = `${capitalize(describeNone('topics', this.console.watch.view.mayHide))}.`
    if (this.console.cluster.settings.isReadOnly) return [none]
    return [none, '', 'Press c to create one, or produce to a topic to create it automatically.']
  }

  protected override act(key: string, topic: TopicView | null): boolean {
    if (key === 'c') this.console.showForm(createTopicForm(this.console))
    else if (key === 'i') this.#showsInternal = !this.#showsInternal
    else if (topic === null) return false
    else if (key === 'enter') openTopic(this.console, topic.name, 'Records')
    else if (key === 'p') openTopic(this.console, topic.name, 'Partitions')
    else if (topic.isInternal && 'dea'.includes(key)) {
      this.console.say('This is an internal topic.', 'warning')
    } else if (key === 'd') this.#askToDelete(topic)
    else if (key === 'e') this.console.showForm(emptyForm(this.console, topic))
    else if (key === 'a') this.console.showForm(addPartitionsForm(this.console, topic))
    else if (key === 'w')
      this.console.showForm(
        produceForm(this.console, { topic: topic.name, topicId: topic.topicId }),
      )
    else return false
    return true
  }

  #askToDelete({ name, topicId, records }: TopicView): void {
    const lost = records === null ? 'its records' : formatRecordsMax(records)
    this.console.ask(`Permanently delete ${name} and ${lost}?`, async () => {
      await removeTopic(this.console.cluster, { topic: name, topicId })
      return `Deleted topic ${name}.`
    })
  }

  get subject() {
    return this.list.selected?.name
  }

  focus() {
    return { topics: this.list.visible.map(({ name }) => name) }
  }
}

/** Returns the same array as long as the topics are the same. */
function ownTopics(topics: readonly TopicView[]): readonly TopicView[] {
  if (last.all !== topics) {
    last = { all: topics, own: topics.filter(({ isInternal }) => !isInternal) }
  }
  return last.own
}

let last: { all: readonly TopicView[]; own: readonly TopicView[] } = { all: [], own: [] }
