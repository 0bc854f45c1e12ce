/** Finds out which of its partitions a member fetches. Only local Jackdaw brokers record that. */
import { groupBy } from '../../base/group-by.ts'
import { describeTimelines } from '../../client/admin/timeline.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { Clients } from '../why/clients.ts'
import { judgeReach } from '../why/reach.ts'
import type { OffsetRow } from './rows.ts'

type Row = Omit<OffsetRow, 'lag'> & { readonly timeLagMs: number | null }

/** A member that keeps up has no older records waiting, with the default commit interval. */
const backlogMinMs = 7000
const refreshMs = 5000
const keptMs = 3 * refreshMs

const identifyMember = ({ group, consumerId }: Row): string => `${consumerId} ${group}`
const identify = (row: Row): string => `${keyOf(row)} ${identifyMember(row)}`

const mayTakeTurns = (owned: readonly Row[]): boolean =>
  owned.length > 1 && owned.some(({ timeLagMs }) => (timeLagMs ?? Infinity) > backlogMinMs)

export class MemberFetches {
  readonly #cluster: Cluster
  #verdicts = new Map<string, boolean>()
  #askedAt = Number.NEGATIVE_INFINITY
  #answeredAt = Number.NEGATIVE_INFINITY
  #isAsking = false

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Undefined if that is unknown. */
  isFetched(row: Row, at: number): boolean | undefined {
    return at - this.#answeredAt > keptMs ? undefined : this.#verdicts.get(identify(row))
  }

  /** Asks in the background, because a broker that hangs must not delay the samples. */
  refresh(owned: readonly Row[], at: number): void {
    if (this.#isAsking || at - this.#askedAt < refreshMs) return
    const members = [...groupBy(owned, identifyMember).values()].filter(mayTakeTurns)
    if (members.length === 0) return
    this.#askedAt = at
    this.#isAsking = true
    void this.#ask(members).finally(() => {
      this.#isAsking = false
    })
  }

  async #ask(members: readonly Row[][]): Promise<void> {
    const topics = [...new Set(members.flat().map(({ topic }) => topic))]
    const found = await describeTimelines(this.#cluster, { topics }).catch(ignoreKafkaError)
    const clients = new Clients(found?.timelines ?? [])
    if (found === null || !clients.isComplete) return
    this.#answeredAt = this.#cluster.settings.host.clock.now()
    this.#verdicts = new Map(
      members.flatMap((owned) => {
        const fetches = owned.map((row) =>
          clients
            .listFetchers(row.group, row)
            .filter(({ connection }) => connection.clientId === row.clientId),
        )
        const reaches = judgeReach(fetches, this.#answeredAt) ?? []
        return reaches.map((reach, index) => [identify(owned[index]!), reach === 'fetched'])
      }),
    )
  }
}
