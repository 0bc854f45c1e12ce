import { plural } from '../../base/format.ts'
import { topicColumns } from '../../inspect/columns.ts'
import { removeTopic } from '../../inspect/removal.ts'
import type { TopicView } from '../../inspect/types.ts'
import { addPartitionsForm, createTopicForm, emptyForm, produceForm } from './actions.ts'
import { ListView } from './list-view.ts'
import { openTopic } from './topic-tabs.ts'
import type { Console, KeyHelp } from './view.ts'

export class TopicsView extends ListView<TopicView> {
  readonly title = 'Topics'
  readonly keys: readonly KeyHelp[] = [
    { keys: 'Enter', short: 'records', help: 'show the newest records, and new ones as they come' },
    { keys: 'y', short: 'why', help: 'why nothing arrives in the selected topic' },
    { keys: '/', short: 'filter', help: 'only topics whose name contains a text' },
    { keys: 's', short: 'sort', help: 'sort by the next column' },
    {
      keys: 'p',
      short: 'partitions',
      help: 'who leads the partitions, and which replicas are behind',
    },
    { keys: 'c', short: 'create', help: 'create a topic' },
    { keys: 'w', short: 'write', help: 'write a record to the selected topic' },
    { keys: 'd', short: 'delete', help: 'delete the selected topic, after a question' },
    { keys: 'e', short: 'empty', help: 'delete all records of the topic, or old ones' },
    { keys: 'a', short: 'add partitions', help: 'give the topic more partitions' },
    { keys: 'i', short: 'internal', help: "show or hide Kafka's own topics" },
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
    return [
      'There is no topic yet.',
      '',
      'c creates one. A program that writes to a topic also creates it.',
    ]
  }

  protected override act(key: string, topic: TopicView | null): boolean {
    if (key === 'c') this.console.showForm(createTopicForm(this.console))
    else if (key === 'i') this.#showsInternal = !this.#showsInternal
    else if (topic === null) return false
    else if (key === 'enter') openTopic(this.console, topic.name, 'Records')
    else if (key === 'p') openTopic(this.console, topic.name, 'Partitions')
    else if (topic.isInternal && 'dea'.includes(key)) {
      this.console.say("This is one of Kafka's own topics.", 'warning')
    } else if (key === 'd') this.#askToDelete(topic)
    else if (key === 'e') this.console.showForm(emptyForm(this.console, topic.name))
    else if (key === 'a') this.console.showForm(addPartitionsForm(this.console, topic))
    else if (key === 'w') this.console.showForm(produceForm(this.console, { topic: topic.name }))
    else return false
    return true
  }

  #askToDelete({ name, records }: TopicView): void {
    const lost = records === null ? 'its records' : plural(records, 'record')
    this.console.ask(`Delete ${name} with ${lost}, for ever?`, async () => {
      await removeTopic(this.console.cluster, name)
      return `Topic ${name} was deleted.`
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
