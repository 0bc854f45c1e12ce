import { expect, test } from 'vitest'
import { scan } from '../../../src/inspect/messages/scan.ts'
import { vectorLines } from '../../support/vectors.ts'

test('a compressed batch of an old format starts with its first record', async () => {
  const vectors = vectorLines<{ name: string; hex: string }>('batches.jsonl')
  const { hex } = vectors.find(({ name }) => name === 'magic1/gzip/offset-500')!
  const found: bigint[] = []
  const scanned = await scan(
    { topic: 't', partition: 0, bytes: Buffer.from(hex, 'hex'), aborted: null },
    { from: 0n, to: 1000n, filter: null, onMatch: ({ offset }) => found.push(offset) === 0 },
  )
  expect(found).toEqual([500n, 501n, 502n])
  expect(scanned).toMatchObject({ from: 500n, next: 503n })
})
