/** Later releases read these records, so they must stay as docs/internals/formats.md has them. */
import { expect, test } from 'vitest'
import { RedriveJournal } from '../../src/operations/redrive/journal.ts'

test.each([
  { offset: 0n, key: 'dlt/ID/2/0', byte: 0, bits: 0x01 },
  { offset: 4095n, key: 'dlt/ID/2/0', byte: 511, bits: 0x80 },
  { offset: 4096n, key: 'dlt/ID/2/4096', byte: 0, bits: 0x01 },
  { offset: 8201n, key: 'dlt/ID/2/8192', byte: 1, bits: 0x02 },
])('the journal notes offset $offset under $key', ({ offset, key, byte, bits }) => {
  const block = Buffer.alloc(512)
  block[byte] = bits
  const records = new RedriveJournal('dlt', 'ID').add([{ partition: 2, offset }])
  expect(records.map((record) => `${record.key} ${record.value}`)).toEqual([
    `${key} {"sent":"${block.toString('base64')}"}`,
  ])
})
