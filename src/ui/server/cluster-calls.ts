/** Brokers, topics, their configurations, and what deletes something. */
import { describeResource, incrementalAlterConfigs } from '../../client/admin/configs.ts'
import { createTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { findShownTopic } from '../../inspect/messages/existing-topic.ts'
import type { Focus, LocalBrokers } from '../../inspect/types.ts'
import type { Watch } from '../../inspect/watch/watch.ts'
import { previewGroup, removeGroup } from '../../operations/groups/removal.ts'
import {
  addPartitions,
  previewRecords,
  removeRecords,
  removeTopic,
} from '../../operations/removal.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Target, Update, WatchInput } from '../api.ts'
import type { CallTable, Permission } from './console.ts'
import { holdStream } from './held-streams.ts'
import { Updates } from './updates.ts'
import type { Reply } from './web-server.ts'

export interface ClusterCallsOptions {
  readonly cluster: Cluster
  readonly watch: Watch
  /** Null if this is not the local cluster. */
  readonly local: LocalBrokers | null
  readonly permission: Permission
  readonly findTarget: () => Target
}

export function clusterCalls(options: ClusterCallsOptions) {
  const { cluster, watch, local } = options
  const viewers = new Viewers(options)
  const resource = (name: string) => ({ type: 'topic', name }) as const
  return {
    watch: {
      run: (input, reply) =>
        holdStream('watch', (isCrowded) => viewers.follow(input, reply, isCrowded)),
    },
    focus: { run: async (input) => viewers.focus(input) },
    broker: {
      isChange: true,
      async run({ id, action }) {
        if (local === null)
          throw new KafkaError('INVALID_REQUEST', "this broker isn't part of a local cluster")
        await local[action](id)
        watch.refresh()
      },
    },
    startCluster: {
      isChange: true,
      async run() {
        await local?.startAll()
        watch.refresh()
      },
    },
    createTopic: {
      isChange: true,
      async run({ name, partitions, replicationFactor }) {
        const created = await createTopics(cluster, [{ name, partitions, replicationFactor }])
        orThrow(created.get(name)!)
        watch.refresh()
      },
    },
    removeTopic: {
      isChange: true,
      async run(shown) {
        await removeTopic(cluster, shown)
        watch.refresh()
      },
    },
    addPartitions: {
      isChange: true,
      async run(input) {
        await addPartitions(cluster, input)
        watch.refresh()
      },
    },
    previewGroup: { run: ({ group }) => previewGroup(cluster, group) },
    removeGroup: {
      isChange: true,
      async run(preview) {
        await removeGroup(cluster, preview)
        watch.refresh()
      },
    },
    previewRecords: { run: (request) => previewRecords(cluster, request) },
    removeRecords: {
      isChange: true,
      async run(preview) {
        await removeRecords(cluster, preview)
        watch.refresh()
      },
    },
    settings: {
      async run(input) {
        const asked =
          'topic' in input
            ? resource(input.topic)
            : 'group' in input
              ? ({ type: 'group', name: input.group } as const)
              : ({ type: 'broker', name: String(input.broker) } as const)
        const found = await describeResource(cluster, asked, { includeDocumentation: true })
        return orThrow(found).map(({ name, value, source, readOnly, documentation }) => ({
          name,
          value,
          isOwn:
            source === `DYNAMIC_${asked.type.toUpperCase()}_CONFIG` ||
            (asked.type === 'broker' && source === 'STATIC_BROKER_CONFIG'),
          isReadOnly: readOnly,
          documentation,
        }))
      },
    },
    changeSetting: {
      isChange: true,
      async run({ name, value, shownValue, ...shown }) {
        await findShownTopic(cluster, shown)
        const changed = resource(shown.topic)
        if (shownValue !== undefined) {
          const now = orThrow(await describeResource(cluster, changed)).find(
            (config) => config.name === name,
          )
          const isChosen =
            value === null ? now?.source !== 'DYNAMIC_TOPIC_CONFIG' : now?.value === value
          if (now !== undefined && now.value !== shownValue && !isChosen) {
            const text = `config ${name} of ${shown.topic} became "${now.value}" meanwhile, so nothing was changed`
            throw new KafkaError('INVALID_REQUEST', text)
          }
        }
        const change =
          value === null
            ? ({ operation: 'delete', name } as const)
            : ({ operation: 'set', name, value } as const)
        const results = await incrementalAlterConfigs(cluster, new Map([[changed, [change]]]))
        orThrow(results.get(changed)!)
      },
    },
  } satisfies Partial<CallTable>
}

/** What a page shows is still measured for so long after its stream had to give way. */
const returnMs = 5000

interface Viewer {
  focus: Focus
  /** Sends an update as soon as the page can receive one. */
  readonly wake: () => void
}

/** The open pages that show the cluster. */
class Viewers {
  readonly #options: ClusterCallsOptions
  readonly #viewers = new Map<string, Viewer>()
  readonly #returning = new Map<string, { readonly focus: Focus; readonly until: number }>()

  constructor(options: ClusterCallsOptions) {
    this.#options = options
  }

  focus({ viewer: id, focus }: WatchInput): void {
    const viewer = this.#viewers.get(id)
    if (viewer === undefined) return
    viewer.focus = focus
    this.#refocus()
    viewer.wake()
  }

  async follow(
    { viewer: id, focus }: WatchInput,
    { signal, send }: Reply<Update>,
    isCrowded: () => boolean,
  ): Promise<void> {
    const { cluster, watch, permission, findTarget } = this.#options
    const updates = new Updates(watch)
    let wake: () => void = () => {}
    let isDue = true
    const viewer: Viewer = {
      focus,
      wake: () => {
        isDue = true
        wake()
      },
    }
    this.#viewers.set(id, viewer)
    this.#refocus()
    const ends = [watch.onChange(viewer.wake), permission.onChange(viewer.wake)]
    signal.addEventListener('abort', viewer.wake)
    while (!signal.aborted) {
      if (isDue && (watch.isReady || watch.view.problems.length > 0)) {
        isDue = false
        await send({ ...updates.next(viewer.focus, permission.access), target: findTarget() })
        if (isCrowded()) break
      } else {
        await new Promise<void>((resolve) => {
          wake = resolve
        })
        isDue = true
      }
    }
    for (const end of ends) end()
    // The page may have reconnected in the meantime.
    if (this.#viewers.get(id) === viewer) this.#viewers.delete(id)
    const until = cluster.settings.host.clock.monotonic() + returnMs
    if (!signal.aborted) this.#returning.set(id, { focus: viewer.focus, until })
    this.#refocus()
  }

  /** Measures everything that any page shows. */
  #refocus(): void {
    const now = this.#options.cluster.settings.host.clock.monotonic()
    for (const [id, { until }] of this.#returning)
      if (until < now || this.#viewers.has(id)) this.#returning.delete(id)
    const pages = [...this.#viewers.values(), ...this.#returning.values()]
    this.#options.watch.focus(...pages.map(({ focus }) => focus))
  }
}
