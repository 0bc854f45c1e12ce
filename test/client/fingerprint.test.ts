import { expect, test } from 'vitest'
import { proveDifference } from '../../src/client/admin/fingerprint.ts'
import type { Fingerprint } from '../../src/protocol/fingerprint.ts'

const from = (brokerId: number, directoryIds: string[] | null): Fingerprint => ({
  brokerId,
  directoryIds,
})

test.each([
  ['no directory is shared', from(1, ['a']), from(2, ['b']), true],
  ['one broker ID is both Jackdaw and Apache Kafka', from(1, ['a']), from(1, null), true],
  ['a broker has just joined', from(1, ['a']), from(1, ['b', 'a']), false],
  ['the cluster may mix both kinds of broker', from(1, ['a']), from(2, null), false],
  ['neither broker tells', from(1, null), from(1, null), false],
  ['no directories are registered', from(1, []), from(1, ['a']), false],
  ['a look-up is denied', from(1, ['a']), null, false],
])('two fingerprints are compared when %s', (_, one, other, isProof) => {
  expect([proveDifference(one, other), proveDifference(other, one)]).toEqual([isProof, isProof])
})
