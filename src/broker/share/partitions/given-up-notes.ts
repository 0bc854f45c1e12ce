/**
 * The records that share groups have given up in the partitions that this broker leads or has led.
 * The share state cannot tell: it has no difference between an accepted and an archived record once
 * the start offset has passed it. A file beside the history of groups keeps the notes across
 * restarts.
 */
import { groupBy } from '../../../base/group-by.ts'
import { LineFile, type LineFileOptions } from '../../groups/line-file.ts'

/** Records in a row. Offsets are numbers, because they are written as JSON. */
export interface NotedRange {
  readonly topicId: string
  readonly partition: number
  readonly first: number
  readonly last: number
}

export interface GivenUpNote extends NotedRange {
  readonly at: number
  readonly groupId: string
  readonly reason: 'rejected' | 'delivery-limit'
  readonly deliveryCount: number
  readonly memberId: string
  readonly clientId: string
}

type Line =
  | GivenUpNote
  | { readonly groupId: string; readonly forgotten: readonly NotedRange[] }
  | { readonly forgottenAfter: number }

/** For all groups together. */
const notesMaxDefault = 10_000
/** Each of the two files has room for that many notes, unless their names are very long. */
const fileBytesMax = 4 << 20

export class GivenUpNotes {
  readonly #file: LineFile<Line> | null
  readonly #notesMax: number
  /** The oldest comes first. It may have up to twice `notesMax`, so that it is seldom cut. */
  #notes: GivenUpNote[] = []

  /** Without a file, the notes are only in memory. */
  constructor(file: LineFileOptions | null, notesMax = notesMaxDefault) {
    this.#notesMax = notesMax
    this.#file =
      file && new LineFile({ bytesMax: fileBytesMax, ...file }, { textOf: JSON.stringify, lineOf })
    for (const line of this.#file?.read() ?? []) this.#apply(line)
  }

  get isFull(): boolean {
    return this.#notes.length >= this.#notesMax
  }

  /** The oldest comes first. */
  of(groupId: string): GivenUpNote[] {
    return this.all().filter((note) => note.groupId === groupId)
  }

  all(): readonly GivenUpNote[] {
    this.#cut()
    return this.#notes
  }

  /** Adds the notes of another broker, except those that are already here. */
  adopt(notes: readonly GivenUpNote[]): void {
    const identify = (note: GivenUpNote) =>
      `${keyOf(note)} ${note.first} ${note.at} ${note.groupId}`
    const known = new Set(this.all().map(identify))
    this.add(notes.filter((note) => !known.has(identify(note))))
  }

  add(notes: readonly GivenUpNote[]): void {
    if (notes.length > 0) this.#write(notes.slice(-this.#notesMax))
  }

  /** Writes nothing if the ranges have no noted record. */
  forget(groupId: string, ranges: readonly NotedRange[]): void {
    const rest = restFinder(ranges)
    const isConcerned = this.of(groupId).some((note) => rest(note)[0] !== note)
    if (isConcerned) this.#write([{ groupId, forgotten: ranges }])
  }

  /** After a rollback, the offsets of later notes may belong to other records. */
  forgetAfter(time: number): void {
    if (this.#notes.some(({ at }) => at > time)) this.#write([{ forgottenAfter: time }])
  }

  close(): void {
    this.#file?.close()
  }

  #write(lines: readonly Line[]): void {
    this.#file?.append(...lines)
    for (const line of lines) this.#apply(line)
  }

  #apply(line: Line): void {
    if ('reason' in line) {
      if (this.#notes.push(line) > 2 * this.#notesMax) this.#cut()
      return
    }
    // Notes beyond the limit must not come back in the place of forgotten ones.
    this.#cut()
    if ('forgottenAfter' in line) {
      this.#notes = this.#notes.filter(({ at }) => at <= line.forgottenAfter)
    } else {
      const rest = restFinder(line.forgotten)
      this.#notes = this.#notes.flatMap((note) =>
        note.groupId === line.groupId ? rest(note) : note,
      )
    }
  }

  #cut(): void {
    if (this.#notes.length > this.#notesMax) this.#notes = this.#notes.slice(-this.#notesMax)
  }
}

const keyOf = ({ topicId, partition }: NotedRange) => `${topicId}-${partition}`

/** Returns a function for the parts of a note outside the ranges. That may be the note itself. */
function restFinder(ranges: readonly NotedRange[]): (note: GivenUpNote) => GivenUpNote[] {
  const byPartition = groupBy(
    [...ranges].sort((a, b) => a.first - b.first),
    keyOf,
  )
  return (note) => {
    const parts: GivenUpNote[] = []
    let next = note.first
    for (const { first, last } of byPartition.get(keyOf(note)) ?? []) {
      if (first > note.last) break
      if (last < next) continue
      if (first > next) parts.push({ ...note, first: next, last: first - 1 })
      next = last + 1
    }
    if (next === note.first) return [note]
    return next > note.last ? parts : [...parts, { ...note, first: next }]
  }
}

function lineOf(text: string): Line | null {
  try {
    const line = JSON.parse(text)
    if (typeof line.forgottenAfter === 'number') return { forgottenAfter: line.forgottenAfter }
    const { groupId, forgotten, at, reason, deliveryCount, memberId, clientId } = line
    if (typeof groupId !== 'string') return null
    if (forgotten !== undefined) return forgotten.every(isRange) ? { groupId, forgotten } : null
    const isNote =
      isRange(line) &&
      [at, deliveryCount].every(Number.isSafeInteger) &&
      [reason, memberId, clientId].every((each) => typeof each === 'string')
    return isNote ? line : null
  } catch {
    return null
  }
}

const isRange = ({ topicId, partition, first, last }: NotedRange): boolean =>
  typeof topicId === 'string' && [partition, first, last].every(Number.isSafeInteger)
