import { expect, test } from 'vitest'
import { compareReplicas } from '../../../../src/cli/tools/replica-verification/compare.ts'
import { encodeBatch } from '../../../../src/protocol/batch/encode.ts'

/** A replica whose batches have one record for each letter of a word. */
function replica(id: number, words: string, highWatermark: number) {
  let baseOffset = 0n
  const batches = words.split(' ').map((word) => {
    const records = [...word].map((letter) => ({
      timestamp: 1n,
      key: null,
      value: Buffer.from(letter),
    }))
    baseOffset += BigInt(word.length)
    return encodeBatch({ baseOffset: baseOffset - BigInt(word.length) }, records)
  })
  return { replica: id, highWatermark: BigInt(highWatermark), records: Buffer.concat(batches) }
}

test.each([
  ['equal replicas are compared to their end', 'ab cd e', 5, 5n, []],
  ['a replica that is behind holds the comparison back', 'ab cd', 5, 4n, []],
  ['batches above a high watermark may still differ', 'ab xy e', 2, 2n, []],
  ['other bytes are named, and the comparison goes on', 'ab xy e', 5, 5n, [/checksum at offset 3/]],
  ['other offsets end it', 'ab cde', 5, 2n, [/offset 3 doesn't match replica 2's offset 4/]],
])('%s', (_, words, highWatermark, next, differences) => {
  expect(compareReplicas(0n, [replica(1, 'ab cd e', 5), replica(2, words, highWatermark)])).toEqual(
    {
      next,
      differences: differences.map((each) => expect.stringMatching(each)),
      hasDiverged: words === 'ab cde',
    },
  )
})
