// @module-tag slow-file
/** Real brokers of which no majority can vote. Each test follows the advice that it gets. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(async () => {
  session = newSession()
  await run('jackdaw start --brokers 3 --no-registry')
  await run('topics --create --topic t --partitions 1 --replication-factor 3')
  await run('seq 100 | console-producer --topic t && jackdaw stop')
})
afterEach(() => session.end())

async function run(line: string) {
  const said = await session.sh(`cd "$JACKDAW_HOME" 2>/dev/null; ${line}`)
  expect(said.code, `${line}: ${said.stderr}`).toBe(0)
  return said
}

async function waitUntilWhole(): Promise<void> {
  await session.until('jackdaw status', (stdout) => /^healthy/m.test(stdout))
  await session.until('get-offsets --topic t', (stdout) => stdout === 't:0:100\n')
  await session.until('metadata-quorum describe --status', (stdout) =>
    /CurrentVoters:(.*"id"){3}/.test(stdout),
  )
}

test('a cluster goes on without an absent voter only if told to, and that voter rejoins', async () => {
  await run('rm data/1/__cluster_metadata-0/quorum-state')
  const advice = /no majority of the metadata quorum can vote .* run "(.* --force-quorum.*?)"/
  const { code, stderr } = await session.sh('jackdaw start 1 2')
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(advice) })
  const [, command] = advice.exec((await session.sh('jackdaw status')).stdout)!
  await run(command!)
  await run('topics --create --topic later --replica-assignment 1:2 && jackdaw start 3')
  await waitUntilWhole()
  expect((await run('topics --list')).stdout).toBe('later\nt\n')
})

test('a restore that leaves newer hidden files starts, and keeps the metadata logs', async () => {
  await run('cp -a data saved && jackdaw start && topics --create --topic later && jackdaw stop')
  await run('for id in 1 2 3; do rm -r data/$id/*; cp -a saved/$id/* data/$id; done')
  expect((await run('jackdaw start')).stderr).toMatch(/changes to topics.* may be lost/)
  await run('jackdaw status --dismiss-losses; ! ls -d data/*/__cluster_metadata*-stray')
  await waitUntilWhole()
})
