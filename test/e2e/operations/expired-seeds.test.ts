/** Seeds in a topic file that are older than their topic's retention time. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { newSession } from '../session.ts'

const session = newSession()
const { sh } = session
afterAll(() => session.end())

const old = { value: 'old', timestamp: 1_700_000_000_000 }

function writeTopics(topics: object) {
  writeFileSync(join(session.folder, 'topics.yaml'), JSON.stringify({ topics }, null, 1))
}

test('an expired seed is an error in the file, and both of its remedies work', async () => {
  writeTopics({ other: {}, seeds: { records: [{ value: 'new' }, old] } })
  for (const command of ['start --apply topics.yaml', 'apply topics.yaml']) {
    const { code, stderr } = await sh(`jackdaw ${command}`)
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/topics.yaml:9:.*the topic seeds deletes records after 7d.*: -1/),
    ])
  }
  expect((await sh('jackdaw topics list')).stdout.trim()).toBe('')
  writeTopics({
    kept: { config: { 'retention.ms': -1 }, records: [old] },
    current: { records: [{ value: 'old' }] },
  })
  expect(await sh('jackdaw apply topics.yaml')).toMatchObject({ code: 0, stderr: '' })
})

test('the retention counts that the topic will have once the file has restored its default', async () => {
  await sh('jackdaw topics create long -c retention.ms=-1')
  await sh('jackdaw topics create short -c retention.ms=1000')
  const config = { 'retention.ms': null }
  writeTopics({ long: { config, records: [old] } })
  expect((await sh('jackdaw apply topics.yaml')).code).toBe(1)
  writeTopics({ short: { config, records: [{ value: 'v', timestamp: Date.now() - 60_000 }] } })
  expect(await sh('jackdaw apply topics.yaml')).toMatchObject({ code: 0, stderr: '' })
})

test('apply is silent about old seeds that it leaves out, or that their topics keep', async () => {
  await sh('jackdaw produce used x')
  writeTopics({
    used: { records: [old] },
    compacted: { config: { 'cleanup.policy': 'compact' }, records: [{ key: 'k', ...old }] },
    stamped: { config: { 'message.timestamp.type': 'LogAppendTime' }, records: [old] },
  })
  expect(await sh('jackdaw apply topics.yaml')).toMatchObject({ code: 0, stderr: '' })
})

test('a temporary cluster gets its old seeds', async () => {
  writeTopics({ seeds: { records: [old] } })
  const script = 'sed s/seeds/more/ topics.yaml > more.yaml && jackdaw apply more.yaml >&2'
  const { code, stdout, stderr } = await sh(
    `jackdaw run --no-registry --apply topics.yaml -- sh -c '${script} && jackdaw consume seeds -e -f %s'`,
  )
  expect([code, stdout], stderr).toEqual([0, 'old'])
  expect(stderr).toContain('the topic more deletes records after 7d')
})
