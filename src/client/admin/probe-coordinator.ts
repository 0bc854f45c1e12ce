/**
 * Kafka's broker names itself as a leader before it tells its coordinator, and meanwhile lists none
 * of that partition's groups. A request about one group does fail, whether the group exists or not.
 * Brokers authorize and audit every name, so `listGroups` only probes on request or on a sign.
 */
import { describeGroups } from '../../protocol/apis/describe-groups.ts'
import { findCoordinator } from '../../protocol/apis/find-coordinator.ts'
import { errorName, isErrorIn } from '../../protocol/errors.ts'
import { coordinatorPartition, offsetsTopic } from '../../protocol/names.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { findCoordinators } from '../coordinators.ts'
import type { MetadataResponse, PartitionMetadata } from '../metadata-cache.ts'
import { errorOf } from '../result.ts'

/** Enough to find a name for each of thousands of partitions. */
const namesMax = 100_000
/** Later versions have an error for a group that doesn't exist, which brokers count. */
const highest = 5

const formatName = (count: number): string => `jackdaw-probe-${count}`

/** Why probes can't confirm a list on this cluster. */
type Obstacle = { readonly kind: 'denied' | 'hash' | 'unsupported'; readonly text: string }

const deny = (name: string): Obstacle => ({
  kind: 'denied',
  text: `you may not describe the group ${name}, which shows whether a coordinator is ready`,
})
const otherHash: Obstacle = {
  kind: 'hash',
  text: "the cluster doesn't assign groups to coordinators as Kafka does",
}

/** Which partitions a list probes. Only `strict` takes an unexpected error for a failure. */
export type Coverage = 'unsettled' | 'all' | 'strict'

/** The probes of one list. */
export class CoordinatorProbe {
  readonly #cluster: Cluster
  #coverage: Coverage | 'none'
  #obstacle: Obstacle | null = null
  #hasTriedName = false

  constructor(cluster: Cluster, coverage: Coverage) {
    this.#cluster = cluster
    this.#coverage = coverage
  }

  /** Why the probes that were due prove nothing. */
  get doubt(): string | null {
    return this.#obstacle?.text ?? null
  }

  /** Sends one name to any broker, so that a cluster that can't be probed doesn't get them all. */
  async tryOneName(connection: Connection): Promise<void> {
    if (this.#hasTriedName || this.#listDue().length === 0) return
    const obstacle =
      findUnsupported(connection) ?? (await this.#locate(connection, [formatName(0)])).obstacle
    this.#hasTriedName = true
    if (obstacle === null) return
    this.#obstacle = obstacle
    // With another hash, some of the names still reach a coordinator that is failing over.
    this.#coverage = obstacle.kind === 'hash' ? 'unsettled' : 'none'
  }

  /**
   * Throws if the broker's coordinator isn't ready. The probe is sent before this returns, so it's
   * ahead of a list on the same connection.
   */
  async check(connection: Connection, brokerId: number): Promise<void> {
    const led = this.#listDue().filter(({ leaderId }) => leaderId === brokerId)
    if (led.length === 0) return
    const unsupported = findUnsupported(connection)
    this.#obstacle ??= unsupported
    if (unsupported !== null) return
    const groups = inventNames(led, this.#listPartitions().length)
    const response = await connection.call(describeGroups, { groups }, { highest })
    const unready = response.groups.filter(({ groupId, errorCode }) => {
      const error = errorName(errorCode)
      if (isErrorIn(error, 'denied')) this.#obstacle ??= deny(groupId)
      if (this.#coverage !== 'strict') return isErrorIn(error, 'coordinatorChange')
      return error !== 'NONE' && error !== 'GROUP_ID_NOT_FOUND' && !isErrorIn(error, 'denied')
    })
    if (unready.length === 0) return
    const names = unready.map(({ groupId }) => groupId)
    const { obstacle, found } = await this.#locate(connection, names)
    this.#obstacle ??= obstacle
    for (const { groupId, errorCode } of unready) {
      const coordinator = found.get(groupId)
      const isOwn = coordinator?.ok && coordinator.value.id === brokerId
      if (isOwn || obstacle === null) throw errorOf(errorCode)
    }
  }

  #listPartitions(): readonly PartitionMetadata[] {
    return this.#cluster.cache.topics.get(offsetsTopic)?.partitions ?? []
  }

  #listDue(): readonly PartitionMetadata[] {
    if (this.#coverage === 'none') return []
    if (this.#coverage !== 'unsettled') return this.#listPartitions()
    return this.#listPartitions().filter(
      ({ isr, replicas, electedAt = Number.NEGATIVE_INFINITY }) =>
        isr.length < replicas.length || this.#cluster.isRecent(electedAt),
    )
  }

  /**
   * Kafka's hash only proposes the names, and FindCoordinator says where they belong. The same
   * broker's metadata encloses that answer, so that an election isn't taken for another hash.
   */
  async #locate(on: Connection, names: readonly string[]) {
    const readTopic = () => this.#cluster.metadata([offsetsTopic], { on })
    const [before, found, after] = await Promise.all([
      readTopic(),
      findCoordinators(this.#cluster, on, 'group', names),
      readTopic(),
    ])
    let obstacle: Obstacle | null = null
    for (const [name, result] of found) {
      const [first, last] = [findPartition(before, name), findPartition(after, name)]
      const isSettled =
        first?.leaderId === last?.leaderId && first?.leaderEpoch === last?.leaderEpoch
      if (!result.ok) obstacle ??= isErrorIn(result.error.error, 'denied') ? deny(name) : null
      else if (first && isSettled && first.leaderId !== result.value.id) obstacle ??= otherHash
    }
    return { found, obstacle }
  }
}

function findPartition({ topics }: MetadataResponse, name: string) {
  const partitions = topics[0]?.partitions ?? []
  const wanted = coordinatorPartition(name, partitions.length)
  return partitions.find(({ partitionIndex }) => partitionIndex === wanted)
}

function findUnsupported(connection: Connection): Obstacle | null {
  const api = [describeGroups, findCoordinator].find(
    (needed) => connection.version(needed, { highest }) === null,
  )
  return api ? { kind: 'unsupported', text: `the cluster doesn't support ${api.name}` } : null
}

/** One name for each of these partitions, of `total`. */
function inventNames(partitions: readonly PartitionMetadata[], total: number): string[] {
  const unnamed = new Set(partitions.map(({ partition }) => partition))
  const names: string[] = []
  for (let count = 0; unnamed.size > 0 && count < namesMax; count++) {
    const name = formatName(count)
    if (unnamed.delete(coordinatorPartition(name, total))) names.push(name)
  }
  return names
}
