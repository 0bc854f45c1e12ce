import { appendFileSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type GivenUpNote, GivenUpNotes } from '../../src/broker/share/partitions/given-up-notes.ts'
import { systemDisk } from '../../src/host/disk.ts'
import { silentLogger } from '../support/silent-logger.ts'

let folder: string
let opened: GivenUpNotes | null = null
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'jackdaw-given-up-'))
})
afterEach(() => {
  opened?.close()
  rmSync(folder, { recursive: true, force: true })
})

const path = () => join(folder, 'notes')

/** As after a restart. */
function open(notesMax?: number): GivenUpNotes {
  opened?.close()
  opened = new GivenUpNotes({ disk: systemDisk, path: path(), logger: silentLogger }, notesMax)
  return opened
}

const range = (first: number, last: number, partition = 0) => ({
  topicId: 'id',
  partition,
  first,
  last,
})
const note = (first: number, last: number, more: Partial<GivenUpNote> = {}): GivenUpNote => ({
  ...range(first, last),
  at: first,
  groupId: 'jobs',
  reason: 'rejected',
  deliveryCount: 1,
  memberId: 'm',
  clientId: 'worker',
  ...more,
})
const listed = (notes: GivenUpNotes, group = 'jobs') =>
  notes.of(group).map(({ first, last }) => `${first}-${last}`)

test('a restarted broker has the notes, and skips lines that a crash has damaged', () => {
  open().add([note(0, 4), note(7, 7, { groupId: 'other' })])
  appendFileSync(
    path(),
    '{"groupId":"jobs","first":"x"}\nnull\n{"groupId":"jobs","forgotten":7}\n{"at":',
  )
  open().add([note(9, 9, { clientId: 'a\nb' })])
  expect(open().of('jobs')).toEqual([note(0, 4), note(9, 9, { clientId: 'a\nb' })])
})

test.each([
  ['a record in the middle splits its note', [range(12, 12)], ['10-11', '13-19']],
  ['ranges may overlap, in any order', [range(14, 30), range(0, 10), range(13, 15)], ['11-12']],
  ['all records remove the note', [range(10, 19)], []],
  ['neighbours change nothing', [range(0, 9), range(20, 30)], ['10-19']],
  ['another partition changes nothing', [range(10, 19, 1)], ['10-19']],
])('forgetting: %s', (_, forgotten, left) => {
  const notes = open()
  notes.add([note(10, 19), note(10, 19, { groupId: 'other' })])
  notes.forget('jobs', forgotten)
  expect(listed(notes)).toEqual(left)
  expect(listed(open())).toEqual(left)
  expect(listed(open(), 'other')).toEqual(['10-19'])
})

test('forgetting records without a note does not fill the file', () => {
  const notes = open()
  notes.add([note(0, 0)])
  const { size } = statSync(path())
  notes.forget('jobs', [range(1, Number.MAX_SAFE_INTEGER)])
  notes.forgetAfter(5)
  expect(statSync(path()).size).toBe(size)
})

test('a rollback removes the notes after its checkpoint, and later ones count again', () => {
  const notes = open()
  notes.add([note(1, 1), note(8, 8)])
  notes.forgetAfter(5)
  notes.add([note(9, 9)])
  expect(listed(open())).toEqual(['1-1', '9-9'])
})

test('at the limit the oldest notes go, and do not come back when others are forgotten', () => {
  const notes = open(3)
  for (const offset of [0, 1]) notes.add([note(offset, offset)])
  expect(notes.isFull).toBe(false)
  for (const offset of [2, 3, 4]) notes.add([note(offset, offset)])
  expect([notes.isFull, ...listed(notes)]).toEqual([true, '2-2', '3-3', '4-4'])
  notes.forget('jobs', [range(3, 3)])
  expect(listed(open(3))).toEqual(['2-2', '4-4'])
})
