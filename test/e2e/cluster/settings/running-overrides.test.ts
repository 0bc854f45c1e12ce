/** `jackdaw start --override` while brokers are running. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { asOverrides, openHome } from './support.ts'

const start = (...overrides: string[]) => `jackdaw start ${asOverrides(overrides)}`

test('start refuses values that a running broker lacks, and prints none', async () => {
  const { run, sh, read, describe, status, home } = openHome()
  await run(`${start('ssl.key.password=hunter2')} --no-registry; jackdaw pause 1`)
  writeFileSync(
    join(home, 'broker-1.properties'),
    `${read('broker-1.properties')}num.partitions=7\n`,
  )
  const line = start('num.partitions=7', 'ssl.key.password=Hunter2')
  const refused = await sh(line)
  expect(refused).toEqual({
    code: 1,
    stdout: '',
    stderr:
      "jackdaw start: --override can't change num.partitions and ssl.key.password on the running broker 1\n" +
      'Run "jackdaw stop 1", then start again with all the overrides that you need.\n',
  })
  expect((await status()).brokers[0]!.state).toBe('paused')
  await run(`${/"(.*)"/.exec(refused.stderr)![1]}; ${line}`)
  expect(await describe(1)).toMatchObject({ 'num.partitions': '7' })
})

test('start accepts the values that the brokers have, also beside an added one', async () => {
  const { run, sh, home } = openHome()
  const given = [
    'listeners=PLAINTEXT://127.0.0.1:0',
    `log.dirs=${home}/data/own`,
    'delete.topic.enable=true',
    'allow.everyone.if.no.acl.found=true',
    'own.word=abc',
  ]
  await run(`${start(...given)} --no-registry; jackdaw broker add`)
  await run(start(...given.toReversed()))
  await run(start('delete.topic.enable=TRUE', 'log.retention.hours=168', 'node.id=1'))
  await run(start('jackdaw.end.sessions=true', 'allow.everyone.if.no.acl.found=TRUE'))
  expect((await sh(start('jackdaw.end.sessions=false', 'own.word=ABC'))).stderr).toContain(
    "can't change jackdaw.end.sessions and own.word on the running brokers 1 and 2",
  )
  await run('jackdaw broker add')
  expect((await sh('jackdaw start 2 3 --override broker.rack=b')).stderr).toContain(
    "can't change broker.rack on the running brokers 2 and 3",
  )
  const own = asOverrides(['broker.rack=b', 'jackdaw.end.sessions=false'])
  await run(`jackdaw stop 2; jackdaw start 2 ${own}; jackdaw start 2 ${own}`)
})

test("start accepts a temporary cluster's overrides again", async () => {
  const { run } = openHome()
  const given = asOverrides(['listeners=PLAINTEXT://127.0.0.1:0', 'num.partitions=7'])
  await run(`jackdaw run ${given} -- jackdaw start ${given}`)
})

test("start only warns if a broker's overrides are unknown, as in a container", async () => {
  const { run } = openHome()
  await run('jackdaw start --no-registry; echo > home/run/1.overrides')
  expect(await run(start('num.partitions=7'))).toContain('only takes effect when a broker starts')
})
