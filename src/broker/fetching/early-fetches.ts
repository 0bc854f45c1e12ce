/** Follows the connections of consumers, to collect the facts that `early-wait.ts` decides on. */
import type { MemberAssignment } from '../../groups/assigned.ts'
import type { Clock } from '../../host/clock.ts'
import { chooseWaitMs, type EmptyFetch, isFromMember } from './early-wait.ts'
import type { FetchTarget } from './fetch-target.ts'

interface BrokerParts {
  readonly clock: Pick<Clock, 'monotonic'>
  readonly groups: { listAssignments(clientId: string): MemberAssignment[] }
  readonly quotas: { readonly isActive: boolean }
  readonly faults: { readonly canHitConsumerFetch: boolean }
  readonly network: { readonly isActive: boolean }
}

type Caller = { readonly clientId: string | null; readonly disconnected: AbortSignal }
type FetchedPartition = { readonly name: string | null; readonly target: FetchTarget }
type FetchLimits = Pick<EmptyFetch, 'maxWaitMs' | 'minBytes'>

export interface EarlyEnd {
  readonly afterMs: number
  /** Asked after that time, because another reader or a fault may have appeared meanwhile. */
  readonly isStillSafe: () => boolean
}

interface Reader {
  clientId: string
  /** Those of its latest Fetch. It still reads them while it processes the response. */
  partitions: ReadonlySet<string>
  /** Null from a response with records until the next fetch. */
  idleSince: number | null
  hasHadRecords: boolean
}

export class EarlyFetches {
  readonly #broker: BrokerParts
  readonly #readers = new Map<AbortSignal, Reader>()

  constructor(broker: BrokerParts) {
    this.#broker = broker
  }

  /** Called for each Fetch of a consumer, whether or not it waits. */
  noteFetch(call: Caller, partitions: readonly FetchedPartition[]): void {
    const reader = this.#findReader(call)
    reader.clientId = call.clientId ?? ''
    reader.partitions = new Set(
      partitions.map(({ name, target }) => keyOf(name ?? '', target.requested.partition)),
    )
  }

  noteRecords(call: Caller): void {
    const reader = this.#findReader(call)
    reader.idleSince = null
    reader.hasHadRecords = true
  }

  /** For a fetch that is known to be a member's, as a ShareFetch is. */
  chooseWaitMs(call: Caller, { maxWaitMs, minBytes }: FetchLimits): number {
    const reader = this.#findReader(call)
    const now = this.#broker.clock.monotonic()
    reader.idleSince ??= now
    return chooseWaitMs({
      maxWaitMs,
      minBytes,
      idleMs: now - reader.idleSince,
      hasHadRecords: reader.hasHadRecords,
      isRestricted: this.#isRestricted(),
    })
  }

  /** For the Fetch that was noted last. Null: it waits as long as it has asked to. */
  planEnd(call: Caller, limits: FetchLimits): EarlyEnd | null {
    const afterMs = this.chooseWaitMs(call, limits)
    if (afterMs >= limits.maxWaitMs) return null
    const { clientId, partitions } = this.#findReader(call)
    // The members are counted only once: one that closes may leave before its fetch is answered.
    const members = countMembers(this.#broker.groups.listAssignments(clientId))
    const isSafe = () => {
      const namesakes = [...this.#readers.values()].filter((other) => other.clientId === clientId)
      return isFromMember(
        [...partitions].map((partition) => ({
          members: members.get(partition) ?? 0,
          connections: namesakes.filter((other) => other.partitions.has(partition)).length,
        })),
      )
    }
    return isSafe() ? { afterMs, isStillSafe: () => !this.#isRestricted() && isSafe() } : null
  }

  #isRestricted(): boolean {
    const { quotas, faults, network } = this.#broker
    return quotas.isActive || faults.canHitConsumerFetch || network.isActive
  }

  #findReader({ disconnected }: Caller): Reader {
    const known = this.#readers.get(disconnected)
    if (known !== undefined) return known
    const reader = {
      clientId: '',
      partitions: new Set<string>(),
      idleSince: null,
      hasHadRecords: false,
    }
    if (disconnected.aborted) return reader
    this.#readers.set(disconnected, reader)
    disconnected.addEventListener('abort', () => this.#readers.delete(disconnected), { once: true })
    return reader
  }
}

const keyOf = (topic: string, partition: number): string => `${topic}-${partition}`

function countMembers(assignments: readonly MemberAssignment[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const { topics } of assignments) {
    for (const { topic, partitions } of topics) {
      for (const partition of partitions) {
        const key = keyOf(topic, partition)
        counts.set(key, (counts.get(key) ?? 0) + 1)
      }
    }
  }
  return counts
}
