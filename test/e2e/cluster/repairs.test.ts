// @module-tag slow-file
/**
 * Repairs of a cluster in which a broker is down. None may need that broker, or lose its records.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

test('topics move away from a dead broker, which keeps the records that no other broker has', async () => {
  const { sh, until, folder } = session
  await sh('jackdaw start --brokers 3')
  await sh(
    'topics --create --topic alone --replica-assignment 3 --config unclean.leader.election.enable=true',
  )
  await sh('topics --create --topic pair --replica-assignment 3:1')
  await sh('topics --create --topic wide --replica-assignment 1:3:2')
  await sh('seq 10 | console-producer --topic alone')
  await until('topics --describe --topic wide', (stdout) => /Isr: \d,\d,\d/.test(stdout))
  await until('topics --describe --topic pair', (stdout) => /Isr: \d,\d/.test(stdout))
  await sh('jackdaw kill 3 --hard')

  const partitions = [
    { topic: 'alone', partition: 0, replicas: [1] },
    { topic: 'pair', partition: 0, replicas: [2, 1] },
  ]
  writeFileSync(join(folder, 'plan.json'), JSON.stringify({ version: 1, partitions }))
  const move = 'reassign-partitions --reassignment-json-file plan.json'
  const moved = await sh(`${move} --execute --throttle 100000000`)
  expect(moved.stdout).toContain('"replicas":[3],"log_dirs":["any"]')
  expect(moved.stdout).toContain('Successfully started partition reassignments for alone-0,pair-0')
  await until(`${move} --verify`, (stdout) => stdout.includes('partition pair-0 is completed'))

  writeFileSync(join(folder, 'topics.yaml'), 'topics:\n  wide:\n    replicas: 2\n')
  expect(await sh('jackdaw apply topics.yaml')).toMatchObject({ code: 0 })
  expect((await sh('topics --describe --topic wide')).stdout).toContain('Replicas: 1,2')

  expect((await sh('jackdaw broker remove 3')).stderr).toContain('alone-0 has no leader')
  await sh('jackdaw start 3')
  await until(`${move} --verify`, (stdout) => stdout.includes('partition alone-0 is completed'))
  expect((await sh('get-offsets --topic alone')).stdout).toBe('alone:0:10\n')
}, 300_000)
