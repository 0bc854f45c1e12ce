// @module-tag slow-file
/** A cluster that was stopped or asleep for longer than its retention. */
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { newSession } from '../session.ts'

const fortnightMs = 14 * 86_400_000
const afterGraceMs = 16 * 60_000
const start =
  'jackdaw start --override log.initial.task.delay.ms=0 --override offsets.topic.num.partitions=1 ' +
  '--override log.retention.check.interval.ms=50 --override offsets.retention.check.interval.ms=50'

/** Has the topic `orders` with three records, of which the group `billing` has read two. */
async function startCluster() {
  const session = newSession()
  onTestFinished(() => session.end())
  const [offsets, preload] = [join(session.folder, 'offsets'), join(session.folder, 'clock.cjs')]
  const setClocks = (wallMs: number, monotonicMs = 0) => {
    writeFileSync(`${offsets}.tmp`, JSON.stringify([wallMs, monotonicMs]))
    renameSync(`${offsets}.tmp`, offsets)
  }
  setClocks(0)
  writeFileSync(
    preload,
    `const read = () => JSON.parse(require('node:fs').readFileSync(${JSON.stringify(offsets)}))
    const [now, hrtime] = [Date.now, process.hrtime]
    Date.now = () => now() + read()[0]
    process.hrtime = Object.assign(() => {
      const [seconds, nanoseconds] = hrtime()
      return [seconds + read()[1] / 1000, nanoseconds]
    }, hrtime)`,
  )
  session.env.NODE_OPTIONS = `--require ${preload}`
  const prepared = await session.sh(
    `${start} && seq 3 | console-producer --topic orders && ` +
      'consumer-groups --reset-offsets --group billing --topic orders:0 --to-offset 2 --execute',
  )
  expect(prepared.code, prepared.stderr).toBe(0)
  return { ...session, setClocks }
}

test('after a long stop, a start warns, and its one command keeps records and offsets', async () => {
  const { sh, until, setClocks } = await startCluster()
  await sh('jackdaw stop')
  setClocks(fortnightMs)
  expect((await sh('topics --list')).stderr).toMatch(
    /topic orders .* group billing .* in 1\d minutes/,
  )
  const { stderr } = await sh(`jackdaw stop && ${start}`)
  expect(await sh(stderr.split('run:\n')[1]!)).toMatchObject({ code: 0 })
  const isKept = (status: string) => /^note: jackdaw\.keep\.before=.*\nhealthy/m.test(status)
  await until('jackdaw status', (status) => isKept(status) && !status.includes('can be deleted'))
  setClocks(fortnightMs + 300_000, afterGraceMs)
  // Newer data still expires, which also shows that the checks have run since.
  await sh(
    'topics --create --topic brief --config retention.ms=1 && echo a | console-producer --topic brief',
  )
  await until('get-offsets --topic brief --time earliest', (text) => text === 'brief:0:1\n')
  expect((await sh('get-offsets --topic orders --time earliest')).stdout).toBe('orders:0:0\n')
  expect((await sh('consumer-groups --describe --group billing')).stdout).toMatch(/orders +0 +2 +3/)
}, 120_000)

test.each(['rollback', 'revert'])('%s leaves the time to keep alone', async (command) => {
  const { sh } = await startCluster()
  const setting = 'jackdaw.keep.before=2026-01-02T03:04:05.000Z'
  const configs = 'jackdaw configs --entity-type brokers --entity-default'
  const ran = await sh(
    `jackdaw checkpoint && ${configs} --alter --add-config ${setting},num.io.threads=9 && jackdaw ${command}`,
  )
  expect(ran.code, ran.stderr).toBe(0)
  const { stdout } = await sh(`${configs} --describe`)
  expect(stdout).toContain(`${setting} sensitive=false`)
  expect(stdout).not.toContain('num.io.threads')
})

test('after a long sleep, data expires only after a warning, and the tools explain it', async () => {
  const { sh, until, setClocks } = await startCluster()
  setClocks(fortnightMs)
  await until('jackdaw logs', (log) => /"warn".*To keep everything, run: jackdaw configs/.test(log))
  await until('jackdaw status', (status) => /note: records of topic orders .* billing/.test(status))
  expect((await sh('jackdaw why')).stdout).toMatch(/how to keep everything:\n +jackdaw status/)
  setClocks(fortnightMs + 300_000, afterGraceMs)
  await until(
    'jackdaw logs',
    (log) =>
      log.includes('offsets of group billing expired') && log.includes('retention.ms is exceeded'),
  )
  await sh('jackdaw stop && jackdaw start')
  const group = await sh('jackdaw why billing')
  expect(group.stdout).toMatch(/^Committed offsets of group billing expired at 20/)
  expect(group.stdout).not.toContain('No topic or group')
  expect((await sh(/jackdaw consumer-groups.*/.exec(group.stdout)![0])).stdout).toContain(
    'offsets expired',
  )
  const topic = await sh('jackdaw why orders')
  expect(topic.stdout).toContain('Retention deleted 3 records from orders at 20')
  // A checkpoint may still hold them.
  expect(topic.stdout).not.toContain('recovered')
  expect((await sh('jackdaw consume orders --to end')).stderr).toContain(
    'retention deleted 3 records',
  )
}, 120_000)
