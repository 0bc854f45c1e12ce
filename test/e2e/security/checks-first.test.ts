/** Commands check before their first change, and skip a check that the user may not make. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(async () => {
  session = newSession()
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  await session.sh(`jackdaw start --override authorizer.class.name=${authorizer}`)
})
afterAll(() => session.end())

const add =
  "jackdaw acls --add --operation Describe --allow-principal 'User:*' --deny-principal 'User:*'"

test.each([
  ['a DENY', '--topic salaries --deny-host 10.0.0.0/8'],
  ['an ALLOW', '--topic salaries --allow-host 10.0.0.0/8'],
  ['a DENY on the cluster', '--cluster --deny-host 10.0.0.0/8'],
])('acls stores nothing if %s needs a higher feature level', async (_, words) => {
  const line = `${add} ${words}`
  const { code, stderr } = await session.sh(line)
  expect([code, stderr]).toEqual([1, expect.stringContaining('jackdaw features upgrade')])
  expect((await session.sh('jackdaw acls --list')).stdout).toBe('')
})

test('acls stores nothing if a DENY on the cluster has an empty host', async () => {
  const { code, stdout } = await session.sh(`${add} --cluster --deny-host ''`)
  expect([code, stdout]).toEqual([1, expect.stringContaining('cannot be null or empty')])
  expect((await session.sh('jackdaw acls --list')).stdout).toBe('')
})

test('apply creates no topic if the cluster would reject an ACL', async () => {
  writeFileSync(
    join(session.folder, 'all.yaml'),
    'topics: [salaries]\nacls:\n  - {deny: "User:*", operation: READ, topic: salaries, host: 10.0.0.0/8}\n',
  )
  const { code, stderr } = await session.sh('jackdaw apply all.yaml')
  expect([code, stderr]).toEqual([1, expect.stringContaining('all.yaml:2: CIDR-based')])
  expect((await session.sh('jackdaw topics list')).stdout.trim()).toBe('')
})

test('produce works for a user who may write but not describe configs', async () => {
  await session.sh(
    'jackdaw topics create t && jackdaw acls --add --topic t --operation Write --allow-principal User:ANONYMOUS',
  )
  const { address } = (await session.status()).brokers[0]!
  const record = '{"key":"a","value":1,"partition":0,"timestamp":1700000000000}'
  expect(await session.sh(`echo '${record}' | jackdaw produce t -b ${address}`)).toEqual({
    code: 0,
    stdout: '',
    stderr: '',
  })
})

test.each([
  ['--until-lag 0 --timeout 3s', 1],
  ['--max-lag 0', 2],
])('lag %s fails if it sees no group', async (gate, code) => {
  const stderr = expect.stringContaining('no lag was measured')
  expect(await session.sh(`jackdaw lag ${gate}`)).toMatchObject({ code, stderr })
})
