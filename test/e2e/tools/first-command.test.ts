/** The command that creates the local cluster gives it the brokers that its topics need. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
  writeFileSync(join(session.folder, 'topics.yaml'), 'topics: {a: 1, b: {replicas: 2}}')
})
afterEach(() => session.end())

const countBrokers = async () => (await session.status()).brokers.length

test('a user creates a replicated topic in an empty home, and then reads a lag', async () => {
  const { sh } = session
  expect(
    await sh('jackdaw topics --create --topic orders --partitions 3 --replication-factor 3'),
  ).toMatchObject({
    code: 0,
    stdout: 'Created topic orders.\n',
    stderr: expect.stringMatching(/^jackdaw: starting 3 local brokers on /),
  })
  expect(await sh('seq 100 | jackdaw produce orders')).toEqual({ code: 0, stdout: '', stderr: '' })
  const read = await sh('jackdaw consume orders --group billing --from-beginning -n 60')
  expect(read.stdout.trim().split('\n')).toHaveLength(60)
  expect((await sh('jackdaw lag billing --output table')).stdout).toContain('lag of 40 records')
})

test.each([
  ['topics --create --topic t --replica-assignment 2', 0, 2],
  ['jackdaw apply topics.yaml', 0, 2],
  ['jackdaw start --apply topics.yaml', 0, 2],
  ['jackdaw start --apply topics.yaml --brokers 1', 1, 1],
  ['jackdaw topics create t -r 6', 1, 1],
])('%s exits with %i and leaves %i brokers', async (line, code, brokers) => {
  const said = await session.sh(line)
  expect(said.code, said.stderr).toBe(code)
  expect(/starting 2 (local )?brokers/.test(said.stderr)).toBe(brokers === 2)
  expect(await countBrokers()).toBe(brokers)
})

test('jackdaw run sizes its temporary cluster for the file', async () => {
  const said = await session.sh(
    'jackdaw run --apply topics.yaml -- printenv KAFKA_BOOTSTRAP_SERVERS',
  )
  expect(said.stdout.split(','), said.stderr).toHaveLength(2)
})

test('first commands that need different sizes create one cluster', async () => {
  const lines = ['topics --list', 'topics --create --topic t --replication-factor 2']
  const [listed, created] = await Promise.all(lines.map((line) => session.sh(line)))
  expect(listed!.code).toBe(0)
  expect(await countBrokers()).toBe(created!.code === 0 ? 2 : 1)
  expect((await session.sh('jackdaw status')).code).toBe(0)
})

test.skipIf(!hasTerminals)('an existing cluster only grows if a person agrees', async () => {
  const create = 'topics --create --topic t --replication-factor 2'
  await session.sh('jackdaw start')
  expect((await session.sh(create)).stderr).toContain('InvalidReplicationFactorException')
  expect((await session.sh('jackdaw apply topics.yaml')).code).toBe(1)
  const answer = (line: string, keys: string) =>
    atTerminal(session, line, [{ prompt: 'Add 1 broker? [y/N]', keys }])
  expect((await answer('jackdaw apply topics.yaml', 'n\r')).code).toBe(1)
  expect(await countBrokers()).toBe(1)
  expect(await answer(create, 'y\r')).toMatchObject({
    code: 0,
    text: expect.stringContaining('Created topic t with 1 partition and 2 replicas.'),
  })
  expect(await countBrokers()).toBe(2)
})
