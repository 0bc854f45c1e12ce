/** The members and the lag of many groups, as extras for a list that must not wait for them. */
import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { readsTopics } from '../../client/admin/list-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import { done, type Result } from '../../client/result.ts'
import { within } from '../../client/within.ts'
import { isErrorIn, KafkaError } from '../../protocol/errors.ts'
import { mayHideNames } from '../hidden.ts'
import { Unknown } from '../tally.ts'
import { readCommitted } from './group-reader.ts'
import { LagSampler, type SampledGroup } from './sampler.ts'
import { scout } from './scout.ts'
import { readTopicGaps, type TopicGaps, unknownGaps } from './topic-gaps.ts'

export interface ListedName {
  readonly group: string
  /** Null if the broker doesn't say. */
  readonly type: string | null
  /** False for a share group, and for protocols such as Kafka Connect's. */
  readonly commitsOffsets: boolean
}

export interface GroupOverview {
  /** Null if it was late, denied or not requested. */
  readonly description: GroupDescription | null
  /** Null if the group's protocol reads no topics. */
  readonly sampled: SampledGroup | Unknown | null
}

/** Returns what the brokers have answered within the time. */
export async function readOverview(
  cluster: Cluster,
  groups: readonly ListedName[],
  timeoutMs: number,
): Promise<Map<string, GroupOverview>> {
  const reader = new OverviewReader(cluster, groups)
  // Reading the logs takes the other half.
  const reading = reader.read(timeoutMs / 2).catch((error) => {
    if (!(error instanceof KafkaError)) throw error
    reader.rest = Unknown.from(error)
  })
  await within(cluster.settings.host.clock, timeoutMs, reading)
  return new Map(groups.map(({ group }) => [group, reader.summarize(group)]))
}

class OverviewReader {
  /** Why a group that was requested has no result. */
  rest = new Unknown('late')
  readonly #cluster: Cluster
  readonly #listed: ReadonlyMap<string, ListedName>
  readonly #offsets: Awaited<ReturnType<typeof readCommitted>> = new Map()
  readonly #described = new Map<string, Result<GroupDescription>>()
  readonly #asked = new Set<string>()
  #hasStopped = false
  #sampled: ReadonlyMap<string, SampledGroup> = new Map()
  #gaps: ReadonlyMap<string, TopicGaps> = new Map()

  constructor(cluster: Cluster, groups: readonly ListedName[]) {
    this.#cluster = cluster
    this.#listed = new Map(groups.map((listed) => [listed.group, listed]))
  }

  async read(scoutingMs: number): Promise<void> {
    const cluster = this.#cluster
    const { clock } = cluster.settings.host
    const deadline = clock.monotonic() + scoutingMs
    const ids = [...this.#listed.keys()]
    const local = await cluster.settings.findLocalCluster?.()
    if (mayHideNames(cluster) && local?.hasAuthorizer !== false) {
      const hasTime = () => clock.monotonic() < deadline
      this.#hasStopped = await scout(ids, (batch) => this.#ask(batch), hasTime)
    } else await Promise.all([this.#ask(ids), this.#describe(ids.filter(this.#commits))])
    const allowed = [...this.#asked].filter((id) => !isDenied(this.#findError(id)))
    const sampler = new LagSampler(
      { cluster },
      {
        describe: async (_, some) => {
          await this.#describe(some.filter((id) => !this.#described.has(id)))
          return new Map(some.map((id) => [id, this.#described.get(id)!]))
        },
        readCommitted: async (_, some) =>
          new Map(some.map((id) => [id, this.#offsets.get(id) ?? done([])])),
        readsOnlyOffsets: true,
      },
    )
    const { groups } = await sampler.sample(allowed)
    this.#sampled = new Map(groups.map((group) => [group.group, group]))
    const lagging = groups.flatMap(({ rows }) =>
      rows.flatMap(({ topic, unread, position }) => (unread && !position ? topic : [])),
    )
    this.#gaps = await readTopicGaps(cluster, [...new Set(lagging)])
  }

  summarize(id: string): GroupOverview {
    const described = this.#described.get(id)
    const description = described?.ok ? described.value : null
    if (description !== null && !readsTopics(description)) return { description, sampled: null }
    const sampled = this.#sampled.get(id)
    if (sampled === undefined) return { description, sampled: this.#explain(id) }
    const rows = sampled.rows.map((row) =>
      row.unread && !row.position
        ? { ...row, topicGaps: this.#gaps.get(row.topic) ?? unknownGaps }
        : row,
    )
    return { description, sampled: { ...sampled, rows } }
  }

  #explain(id: string): Unknown {
    if (this.#hasStopped && !this.#asked.has(id)) return new Unknown('unasked')
    const error = this.#findError(id)
    return error === null ? this.rest : Unknown.from(error)
  }

  #findError(id: string): KafkaError | null {
    const result = this.#offsets.get(id) ?? this.#described.get(id)
    return result?.ok === false ? result.error : null
  }

  readonly #commits = (id: string): boolean => this.#listed.get(id)!.commitsOffsets

  /** Each group gets one request, so that a denied one is only logged once. */
  async #ask(ids: readonly string[]): Promise<Map<string, Result<boolean>>> {
    for (const id of ids) this.#asked.add(id)
    const [offsets] = await Promise.all([
      readCommitted({ cluster: this.#cluster }, ids.filter(this.#commits)),
      this.#describe(ids.filter((id) => !this.#commits(id))),
    ])
    for (const [id, found] of offsets) this.#offsets.set(id, found)
    return new Map(
      ids.map((id) => {
        const found = offsets.get(id) ?? this.#described.get(id)!
        return [id, found.ok ? done(!Array.isArray(found.value) || found.value.length > 0) : found]
      }),
    )
  }

  async #describe(ids: readonly string[]): Promise<void> {
    const types = new Map(ids.map((id) => [id, this.#listed.get(id)!.type]))
    const options = { allowsAnyProtocol: true, types }
    for (const [id, found] of await describeAnyGroups(this.#cluster, ids, options))
      this.#described.set(id, found)
  }
}

const isDenied = (error: KafkaError | null): boolean =>
  error !== null && isErrorIn(error.error, 'denied')
