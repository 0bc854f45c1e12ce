import { expect, test } from 'vitest'
import { proveDifference } from '../../src/client/admin/fingerprint.ts'
import type { Fingerprint } from '../../src/protocol/fingerprint.ts'

const naming = (...directoryIds: string[]): Fingerprint => ({ directoryIds })

test.each([
  ['no directory is shared', naming('a'), naming('b'), true],
  ['a broker has just joined', naming('a'), naming('b', 'a'), false],
  ['one broker is Apache Kafka or an earlier release', naming('a'), naming(), false],
  ['neither broker tells', naming(), naming(), false],
  ['a look-up is denied', naming('a'), null, false],
])('two fingerprints are compared when %s', (_, one, other, isProof) => {
  expect([proveDifference(one, other), proveDifference(other, one)]).toEqual([isProof, isProof])
})
