/**
 * Asks every group coordinator for its offsets, and checks that each is in a replicated batch. The
 * history checks that such a batch is never lost. A replaced coordinator may show an older offset.
 */
import { decodeRecord } from '../../../src/groups/records.ts'
import { isControl } from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import { offsetsTopic } from '../../../src/protocol/names.ts'
import type { SimBroker } from './broker.ts'
import type { ClusterWorld } from './world.ts'

const everyMs = 250
/** The witness commits for hundreds of groups. Its latest commits are the ones at risk. */
const groupsMax = 8

export class ShownCommits {
  readonly #world: ClusterWorld
  readonly #replicated = new Set<string>()

  constructor(world: ClusterWorld) {
    this.#world = world
    world.history.onCommitted = (topic, batch) => {
      if (topic === offsetsTopic && !isControl(batch)) this.#note(batch)
    }
  }

  begin(): void {
    this.#world.time.after(everyMs, () => {
      for (const broker of this.#world.brokers) {
        if (broker.isReady && !broker.machine.isPaused) void this.#ask(broker)
      }
      this.begin()
    })
  }

  #note(batch: Buffer): void {
    for (const { key, value } of records(batch)) {
      const record = decodeRecord(key!, value)
      if (record?.kind !== 'offset' || record.value === null) continue
      const { group, topic, partition } = record.key
      this.#replicated.add(`${group} is at ${record.value.offset} in ${topic}-${partition}`)
    }
  }

  async #ask(broker: SimBroker): Promise<void> {
    const { groups, replicas } = broker.node!
    const listed = (await groups.list()).groups.map(({ groupId }) => groupId)
    const latest = listed.toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1))
    for (const groupId of latest.slice(-groupsMax)) {
      const state = replicas.get(offsetsTopic, groups.partitionOf(groupId))?.state
      // The one exception: the high watermark can't move, so reads come from the whole log.
      if (state === undefined || state.inSync.length < state.minInSync) continue
      const { topics } = await groups.request(groupId, {
        ...{ kind: 'fetch-offsets', memberId: null, memberEpoch: -1 },
        ...{ topics: null, byId: false, requireStable: false },
      })
      // The history looks at the broker after this step.
      this.#world.time.after(0, () => {
        for (const { name, partitions } of topics) {
          for (const { partition, offset } of partitions) {
            const shown = `${groupId} is at ${offset} in ${name}-${partition}`
            if (this.#replicated.has(shown)) continue
            this.#world.fault ??= `broker ${broker.id} shows that ${shown}, which isn't replicated`
          }
        }
      })
    }
  }
}
