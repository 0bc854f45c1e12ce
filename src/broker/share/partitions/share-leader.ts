/**
 * The share groups whose members fetch from this broker. A group is here while it has a session,
 * or until its last changes are written.
 */
import type { ErrorName } from '../../../protocol/errors.ts'
import { GivenUpNotes } from './given-up-notes.ts'
import { type LeadingBroker, LedGroup } from './led-group.ts'
import { epochAfter, finalEpoch, initialEpoch, type ShareSession } from './session.ts'

export interface Member {
  readonly groupId: string
  readonly memberId: string
}

interface Client {
  readonly clientId: string | null
  readonly clientHost: string
  readonly disconnected: AbortSignal
}

export function leaderOf(broker: LeadingBroker & { shareLeader: ShareLeader | null }): ShareLeader {
  broker.shareLeader ??= new ShareLeader(broker)
  return broker.shareLeader
}

export class ShareLeader {
  readonly groups = new Map<string, LedGroup>()
  readonly notes: GivenUpNotes
  readonly #broker: LeadingBroker
  readonly #sessions = new Set<ShareSession>()
  readonly #byConnection = new WeakMap<AbortSignal, Set<ShareSession>>()

  constructor(broker: LeadingBroker) {
    this.#broker = broker
    this.notes = new GivenUpNotes(broker.givenUpFile ?? null)
  }

  /** Replaces an earlier session of the member, which keeps its records. */
  openSession({ groupId, memberId }: Member, client: Client): ShareSession | ErrorName {
    const earlier = this.groups.get(groupId)?.sessions.get(memberId)
    const { disconnected: connection, clientId, clientHost } = client
    if (connection.aborted) return 'SHARE_SESSION_NOT_FOUND'
    if (earlier !== undefined) this.#remove(earlier)
    if (this.#sessions.size >= this.#broker.settings.get('group.share.max.share.sessions')) {
      return 'SHARE_SESSION_LIMIT_REACHED'
    }
    const session: ShareSession = {
      groupId,
      memberId,
      clientId: clientId ?? '',
      clientHost,
      connection,
      partitions: new Map(),
      epoch: epochAfter(initialEpoch),
      fetchCount: 0,
    }
    this.groups.get(groupId)?.closeIdle()
    this.#sessions.add(session)
    this.#sessionsOf(connection).add(session)
    this.#group(groupId).sessions.set(memberId, session)
    return session
  }

  /** After the final epoch, the caller must call `closeSession`. */
  continueSession({ groupId, memberId }: Member, epoch: number): ShareSession | ErrorName {
    const session = this.groups.get(groupId)?.sessions.get(memberId)
    if (session === undefined || session.epoch === finalEpoch) return 'SHARE_SESSION_NOT_FOUND'
    if (epoch !== finalEpoch && epoch !== session.epoch) return 'INVALID_SHARE_SESSION_EPOCH'
    session.epoch = epochAfter(epoch)
    return session
  }

  /** Releases the records of the member. Resolves when that is written. */
  async closeSession(session: ShareSession): Promise<void> {
    if (!this.#remove(session)) return
    await this.groups.get(session.groupId)!.removeMember(session.memberId)
  }

  /** Drops all sessions and locks, and writes nothing. */
  clear(): void {
    for (const session of [...this.#sessions]) this.#remove(session)
    for (const group of [...this.groups.values()]) {
      group.sessions.clear()
      group.closePartitions()
    }
    this.groups.clear()
    this.notes.close()
  }

  /** Returns false if the session was closed or replaced before. */
  #remove(session: ShareSession): boolean {
    session.epoch = finalEpoch
    this.#byConnection.get(session.connection)?.delete(session)
    return this.#sessions.delete(session)
  }

  #sessionsOf(connection: AbortSignal): Set<ShareSession> {
    const known = this.#byConnection.get(connection)
    if (known !== undefined) return known
    const sessions = new Set<ShareSession>()
    this.#byConnection.set(connection, sessions)
    connection.addEventListener('abort', () => {
      for (const session of [...sessions]) void this.closeSession(session)
    })
    return sessions
  }

  #group(id: string): LedGroup {
    const group =
      this.groups.get(id) ??
      new LedGroup(id, this.#broker, this.notes, () => this.groups.delete(id))
    this.groups.set(id, group)
    return group
  }
}
