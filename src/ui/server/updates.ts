/** Sends a page the changes in the cluster since its last update. */

import type {
  ClusterView,
  Focus,
  GroupDetail,
  GroupView,
  TopicDetail,
  TopicView,
} from '../../inspect/types.ts'
import { isSame } from '../../inspect/watch/topic-samples.ts'
import type { Access, Changed, Place, Update } from '../api.ts'
import { toWire } from '../wire.ts'

/** The part of `Watch` that is needed here. */
export interface Watched {
  readonly view: ClusterView
  topic(name: string): TopicDetail | null
  group(id: string): GroupDetail | null
  listGroupsOf(topic: string): readonly GroupView[]
}

/** With more partitions than this, the page only draws how many each broker leads. */
const placesMax = 2000

const none: readonly never[] = []

export class Updates {
  readonly #watched: Watched
  readonly #topics = new Changes<TopicView>(({ name }) => name)
  readonly #groups = new Changes<GroupView>(({ id }) => id)
  /** The last sent value of each computed part, as JSON. */
  readonly #sent = new Map<string, string>()

  constructor(watched: Watched) {
    this.#watched = watched
  }

  next({ topic = null, group = null, ...shown }: Focus, access: Access): Omit<Update, 'target'> {
    const { topics, groups, ...cluster } = this.#watched.view
    const [shownTopics, shownGroups] = [
      new Set([topic, ...(shown.topics ?? none)]),
      new Set([group, ...(shown.groups ?? none)]),
    ]
    // The values of the last minutes change all the time, so they are only sent for topics and
    // groups on the screen.
    const leanTopics = topics.map((each) =>
      shownTopics.has(each.name) ? each : { ...each, rates: none },
    )
    const leanGroups = groups.map((each) =>
      shownGroups.has(each.id) ? each : { ...each, lags: none },
    )
    return {
      cluster,
      access,
      topics: this.#topics.next(leanTopics),
      groups: this.#groups.next(leanGroups),
      ...this.#ifNew('written', () => sumOfRates(topics.filter(({ isInternal }) => !isInternal))),
      ...this.#ifNew('places', () => this.#places()),
      ...this.#ifNew('topic', () => (topic === null ? null : this.#watched.topic(topic))),
      ...this.#ifNew('group', () => (group === null ? null : this.#watched.group(group))),
      ...this.#ifNew('topicGroups', () =>
        topic === null || shown.groups === undefined
          ? null
          : { topic, groups: this.#watched.listGroupsOf(topic) },
      ),
    }
  }

  #places(): readonly Place[] | null {
    const { topics } = this.#watched.view
    const total = topics.reduce((sum, { partitions }) => sum + partitions, 0)
    if (total > placesMax) return null
    return topics.flatMap(({ name }) =>
      (this.#watched.topic(name)?.partitions ?? []).map(
        ({ partition, leader, replicas, isr, reassignment }): Place => ({
          topic: name,
          partition,
          leader,
          replicas,
          isr,
          ...(reassignment && { reassignment }),
        }),
      ),
    )
  }

  #ifNew<Name extends string, Value>(name: Name, build: () => Value): { [name in Name]?: Value } {
    const value = build()
    const text = toWire(value)
    if (this.#sent.get(name) === text) return {}
    this.#sent.set(name, text)
    return { [name]: value } as { [name in Name]?: Value }
  }
}

/** Finds the new and the changed items of a list. */
class Changes<Item extends object> {
  readonly #nameOf: (item: Item) => string
  #sent: ReadonlyMap<string, Item> = new Map()

  constructor(nameOf: (item: Item) => string) {
    this.#nameOf = nameOf
  }

  next(items: readonly Item[]): Changed<Item> {
    const [before, now] = [this.#sent, new Map(items.map((item) => [this.#nameOf(item), item]))]
    this.#sent = now
    return {
      // `Watch` keeps the arrays of a view that has not changed.
      set: items.filter((item) => {
        const sent = before.get(this.#nameOf(item))
        return sent === undefined || !isSame(sent, item)
      }),
      gone: [...before.keys()].filter((name) => !now.has(name)),
    }
  }
}

/**
 * Adds the rates of several topics. They end at the same time, but may begin at different times.
 * After its beginning, a topic's unknown rate makes the sum unknown.
 */
export function sumOfRates(all: readonly Pick<TopicView, 'rates'>[]): (number | null)[] {
  const length = Math.max(0, ...all.map(({ rates }) => rates.length))
  const sums = new Array<number | null>(length).fill(null)
  const gaps = new Set<number>()
  for (const { rates } of all) {
    const shift = length - rates.length
    const first = rates.findIndex((value) => value !== null)
    for (const [index, value] of rates.entries()) {
      if (value !== null) sums[shift + index] = (sums[shift + index] ?? 0) + value
      else if (first >= 0 && index > first) gaps.add(shift + index)
    }
  }
  return sums.map((sum, index) => (gaps.has(index) ? null : sum))
}
