/**
 * The conditions in the docs and tests of the last release without `and` and `or`, with the offsets
 * that its own code matched.
 */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { recordFilter } from '../../src/inspect/messages/filter.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'

interface Released {
  records: { key?: string; value: string | null; trace?: string }[]
  matches: Record<string, number[]>
}

const { records, matches }: Released = JSON.parse(
  readFileSync(new URL('released-conditions.json', import.meta.url), 'utf8'),
)
const toBytes = (text?: string | null) => (text == null ? null : Buffer.from(text))

/** A field that is missing from a JSON object equals a bare `null`. */
const corrections = { '$.z=null': [0, 1, 2, 3, 4] }

test.each(Object.entries({ ...matches, ...corrections }))(
  '%s still matches %j',
  (condition, expected) => {
    const filter = recordFilter({ where: [condition] }, { now: 1700000060000 })!
    const offsets = records.flatMap(({ key, value, trace }, offset) => {
      const headers = trace === undefined ? [] : [{ key: 'trace', value: toBytes(trace) }]
      const timestamp = 1700000000000n + BigInt(offset)
      const record = { key: toBytes(key), value: toBytes(value), timestamp, headers }
      const batch = encodeBatch({ baseOffset: BigInt(offset) }, [record])
      const cursor = new RecordCursor().open(batch, 0)
      cursor.next()
      const view = { topic: 't', partition: 2, leaderEpoch: 0, cursor }
      return filter.mayMatch(batch, 0, batch.length) && filter.matches(view) ? [offset] : []
    })
    expect(offsets).toEqual(expected)
  },
)
