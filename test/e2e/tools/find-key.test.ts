// @module-tag slow-file
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(async () => {
  session = newSession()
  // Java's hash puts the key into partition 6, and librdkafka's into 5.
  const made = await session.sh(`set -e; echo partitioner=consistent_random > kcat.properties
    jackdaw start --brokers 3 --no-registry
    jackdaw topics create t --replica-assignment 1,1,1,1,1,1,1,1,1,1,1,2
    jackdaw produce t old -k u4
    jackdaw produce t new -k u4 --command-config kcat.properties`)
  expect(made, made.stderr).toMatchObject({ code: 0 })
})
afterAll(() => session.end())

const find = (words: string) => session.sh(`jackdaw find t ${words}`)
const listValues = (stdout: string) => stdout.match(/(?<="value":")\w+/g) ?? []

test.each([
  ['--key u4', ['new', 'old']],
  ['--key u4 -n 1', ['new']],
  ['--key u4 --oldest', ['old', 'new']],
  ['--key u4 --partition 6', ['old']],
  ['--partition 5,0 --partition 6', ['new', 'old']],
])('find %s prints %j of a key that two clients hash differently', async (words, values) => {
  const { code, stdout, stderr } = await find(words)
  expect([code, listValues(stdout), stderr]).toEqual([0, values, ''])
})

test.each([
  ['--partition 12', 2, 'has no partition 12'],
  ['--partition x', 2, '--partition must be a number or a list'],
  ['--key u4 --partition 0', 1, 't has no records in partition 0'],
])('find %s exits with %i', async (words, code, text) => {
  expect(await find(words)).toMatchObject({ code, stderr: expect.stringContaining(text) })
})

test.runIf(hasTerminals)('a long search for a key names its partition at a terminal', async () => {
  onTestFinished(async () => void (await session.sh('jackdaw fail --end')))
  expect(await session.sh('jackdaw fail Fetch --delay 2100ms')).toMatchObject({ code: 0 })
  const { text } = await atTerminal(session, 'jackdaw find t --key u4', [], { columns: 200 })
  expect(text).toContain('this key hashes to partition 6; --partition 6 is faster')
})

test('find prints the matches of a key beside a partition without a leader', async () => {
  expect(await session.sh('jackdaw stop 2')).toMatchObject({ code: 0 })
  expect(listValues((await find('--key u4')).stdout)).toContain('old')
})
