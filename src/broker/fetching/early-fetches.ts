/** Follows the connections of consumers, to collect the facts that `early-wait.ts` decides on. */
import type { MemberAssignment } from '../../groups/assigned.ts'
import { beatMs, type Cancel, type Clock } from '../../host/clock.ts'
import {
  chooseWaitMs,
  type FetchLimits,
  isFromMember,
  mayEndEarly,
  type PartitionReaders,
} from './early-wait.ts'
import type { FetchTarget } from './fetch-target.ts'

interface BrokerParts {
  readonly clock: Pick<Clock, 'monotonic' | 'schedule'>
  readonly groups: { listAssignments(clientId: string): MemberAssignment[] }
  readonly quotas: { readonly isActive: boolean }
  readonly faults: { readonly canHitConsumerFetch: boolean }
  readonly network: { readonly isActive: boolean }
}

type Caller = { readonly clientId: string | null; readonly disconnected: AbortSignal }
type FetchedPartition = { readonly name: string | null; readonly target: FetchTarget }

/** Calls `end` when the fetch may be answered, unless it's cancelled first. */
export type EarlyEnd = (end: () => void) => Cancel

/** How often a member that another connection has put in doubt is checked again. */
const recheckMs = 100

interface Reader {
  clientId: string
  /**
   * Those of its latest Fetch, each with the members that it was assigned to then: one that closes
   * may leave before the response. The connection still reads them while it processes the response.
   */
  partitions: ReadonlyMap<string, readonly string[]>
  isFetching: boolean
  wasAnsweredEarly: boolean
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
  noteFetch(call: Caller, limits: FetchLimits, partitions: readonly FetchedPartition[]): void {
    const reader = this.#findReader(call)
    reader.clientId = call.clientId ?? ''
    reader.isFetching = true
    const members = indexMembers(
      mayEndEarly(limits) ? this.#broker.groups.listAssignments(reader.clientId) : [],
    )
    const keys = partitions.map(({ name, target }) => keyOf(name ?? '', target.requested.partition))
    reader.partitions = new Map(keys.map((key) => [key, members.get(key) ?? []]))
  }

  noteResponse(call: Caller): void {
    this.#findReader(call).isFetching = false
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
    const reader = this.#findReader(call)
    if (!reader.wasAnsweredEarly && !this.#isMember(reader)) return null
    const { clock } = this.#broker
    return (end) => {
      // Another reader or a fault may have appeared meanwhile.
      const check = (): void => {
        if (this.#isRestricted()) return
        if (this.#isMember(reader)) {
          reader.wasAnsweredEarly = true
          end()
        } else if (reader.wasAnsweredEarly) {
          // Without an earlier response, this could be a reader that merely outlasts the member.
          cancel = clock.schedule(recheckMs, check)
        }
      }
      // Idle members share one wake-up.
      let cancel = clock.schedule(afterMs, check, { mayRunEarly: afterMs >= beatMs })
      return () => cancel()
    }
  }

  #isMember({ clientId, partitions }: Reader): boolean {
    const namesakes = [...this.#readers.values()].filter((other) => other.clientId === clientId)
    return isFromMember(
      [...partitions].map(([partition, members]) => countReaders(namesakes, partition, members)),
    )
  }

  #isRestricted(): boolean {
    const { quotas, faults, network } = this.#broker
    return quotas.isActive || faults.canHitConsumerFetch || network.isActive
  }

  #findReader({ disconnected }: Caller): Reader {
    const known = this.#readers.get(disconnected)
    if (known !== undefined) return known
    const reader: Reader = {
      clientId: '',
      partitions: new Map(),
      isFetching: false,
      wasAnsweredEarly: false,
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

/** A member that has left may stay connected, so it accounts for a connection that is silent since. */
function countReaders(
  namesakes: readonly Reader[],
  partition: string,
  members: readonly string[],
): PartitionReaders {
  const readers = namesakes.filter(({ partitions }) => partitions.has(partition))
  const formerMembers = readers
    .filter(({ isFetching }) => !isFetching)
    .map(({ partitions }) => partitions.get(partition)!.filter((id) => !members.includes(id)))
    .filter((ids) => ids.length > 0)
  const stopped = Math.min(formerMembers.length, new Set(formerMembers.flat()).size)
  return { members: members.length, connections: readers.length - stopped }
}

function indexMembers(assignments: readonly MemberAssignment[]): Map<string, string[]> {
  const members = new Map<string, string[]>()
  for (const { groupId, memberId, topics } of assignments) {
    const id = `${memberId} ${groupId}`
    for (const { topic, partitions } of topics) {
      for (const partition of partitions) {
        const key = keyOf(topic, partition)
        if (members.has(key)) members.get(key)!.push(id)
        else members.set(key, [id])
      }
    }
  }
  return members
}
