/**
 * The recent events of the groups that this broker coordinates. They explain why a partition moved.
 * A history file keeps them across restarts.
 */
import type { HistoryEvent } from '../../groups/history-events.ts'
import type { HistoryFile } from './history-file.ts'
import { type Move, moves, type Owners, ownersOf } from './moves.ts'

type Assigned = Extract<HistoryEvent, { kind: 'assigned' | 'taken-over' }>
type Kept =
  | Exclude<HistoryEvent, Assigned>
  | (Omit<Assigned, 'shares'> & {
      /** At most `movesMax` moves. Empty for the first known assignment. */
      readonly moved: readonly Move[]
      readonly movedCount: number
    })

export type Noted = Kept & { readonly at: number }

export type ExpiredGroup = { group: string; topics: string[]; at: number; reason: string }

interface Remembered {
  readonly notes: Noted[]
  /** Null: no assignment is known yet. */
  owners: Owners | null
}

const notesMax = 200
const groupsMax = 1000
const movesMax = 200

export class History {
  /** Ordered by the last event, oldest first. */
  readonly #groups = new Map<string, Remembered>()
  readonly #file: HistoryFile | null
  /** The file is only read for the first request, so that it does not delay the start. */
  #isRead: boolean

  constructor(file: HistoryFile | null = null) {
    this.#file = file
    this.#isRead = file === null
  }

  add(groupId: string, note: HistoryEvent, at: number): void {
    this.#file?.append({ groupId, note, at })
    this.#remember(groupId, note, at)
  }

  of(groupId: string): readonly Noted[] {
    this.#read()
    return this.#groups.get(groupId)?.notes ?? []
  }

  /** The last expiry of each group's offsets, also for groups that no longer exist. */
  listExpired(): ExpiredGroup[] {
    this.#read()
    return [...this.#groups].flatMap(([group, { notes }]) => {
      const note = notes.findLast(({ kind }) => kind === 'offsets-expired')
      if (note?.kind !== 'offsets-expired') return []
      return { group, topics: [...note.topics], at: note.at, reason: note.reason }
    })
  }

  /** The file also has the events since the start, so it replaces those in memory. */
  #read(): void {
    if (this.#isRead || this.#file === null) return
    this.#isRead = true
    const lines = this.#file.read()
    if (lines === null) return
    this.#groups.clear()
    for (const { groupId, note, at } of lines) this.#remember(groupId, note, at)
  }

  #remember(groupId: string, note: HistoryEvent, at: number): void {
    const group = this.#groups.get(groupId) ?? { notes: [], owners: null }
    this.#groups.delete(groupId)
    group.notes.push({ ...keep(group, note), at })
    if (group.notes.length > notesMax) group.notes.shift()
    this.#groups.set(groupId, group)
    if (this.#groups.size > groupsMax) this.#groups.delete(this.#groups.keys().next().value!)
  }
}

function keep(group: Remembered, note: HistoryEvent): Kept {
  if (note.kind === 'emptied') group.owners = new Map()
  if (note.kind !== 'assigned' && note.kind !== 'taken-over') return note
  const { shares, ...rest } = note
  // The moves under another coordinator are unknown.
  const before = note.kind === 'taken-over' ? null : group.owners
  group.owners = ownersOf(shares)
  const moved = before === null ? [] : moves(before, group.owners)
  return { ...rest, moved: moved.slice(0, movesMax), movedCount: moved.length }
}
