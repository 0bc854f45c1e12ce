/** A test's fixtures may have any timestamps, because its cluster ends before they expire. */
import { afterAll, expect, test } from 'vitest'
import { shellWord } from '../../../../src/base/shell-word.ts'
import { newSession } from '../../session.ts'

const session = newSession()
afterAll(() => session.end())

test('an old fixture only causes a warning in a temporary cluster, however that is addressed', async () => {
  const script = [
    `fixture() { echo '{"value":"x","timestamp":1700000000000}'; }`,
    'fixture | jackdaw produce by-home --input jsonl',
    `fixture | JACKDAW_HOME=${session.home} jackdaw produce by-address --input jsonl -b $KAFKA_BROKERS`,
  ].join(' && ')
  const { stderr, code } = await session.sh(
    `jackdaw run --no-registry -- sh -c ${shellWord(script)}`,
  )
  expect(stderr).toContain('the topic by-home deletes records after 7d')
  expect(stderr).toContain('the topic by-address deletes records after 7d')
  expect(code).toBe(0)
})
