/** A gate passes only on figures that are current. */
import { expect, test, vi } from 'vitest'
import { whyLag } from '../../../src/inspect/why/why-lag.ts'
import { Connection } from '../../../src/wire/connection.ts'
import type { Process } from '../../cli/simulated/process.ts'
import { readLastReport, Stage } from '../../cli/simulated/stage.ts'

async function finish(stage: Stage, process: Process) {
  await stage.sim.until(() => process.code !== null)
  return { code: process.code, stderr: String(process.read('stderr')) }
}

const deleteRecords = `write cut.json '{"version":1,"partitions":[{"topic":"t","partition":0,"offset":3}]}';
  delete-records --offset-json-file cut.json`

/** Group g has a lag of 3 in t. */
async function open(partitions = 1): Promise<Stage> {
  const stage = await Stage.start()
  await stage.sh(`jackdaw topics create t -p ${partitions} -r 1`)
  await stage.write('t', 3)
  await stage.commit('g', 't', 0, [...Array(partitions).keys()])
  await finish(stage, stage.run('lag --max-lag 3'))
  return stage
}

test('--until-lag counts a partition that was added while it waited', async () => {
  const stage = await open(1500)
  const gate = stage.run('lag g --until-lag 0 --timeout 20s')
  await stage.sim.sleep(500)
  await stage.sh(
    'jackdaw topics alter t -p 1501 --yes; feed 50*x\\n | jackdaw produce t --partition 1500',
  )
  await stage.commit('g', 't', 3)
  const { code, stderr } = await finish(stage, gate)
  expect([code, stderr]).toEqual([1, expect.stringContaining('group g has a lag of up to 50')])
})

test.for([
  ['g --max-lag 10', 'Fetch', 15_000, /lag of 503/],
  ['g --max-lag 10', 'Fetch', 2500, /lag of 503/],
  ['g --until-lag 10', 'Fetch', 15_000, /lag of 503/],
  ['g --max-time-lag 8s', 'Fetch', 15_000, /is 15\d{3} ms behind/],
  ['--topic t --max-lag 10', 'DescribeConfigs', 15_000, /lag of 503/],
] as const)(
  'lag %s measures again after %s was held for %i ms',
  async ([line, api, heldMs, answer]) => {
    const stage = await open()
    await stage.fault(api, { hold: true })
    const gate = stage.run(`lag ${line}`)
    await stage.sim.sleep(1000)
    await stage.write('t', 500)
    await stage.sim.sleep(heldMs - 1000)
    await stage.fault(api, null)
    expect(await finish(stage, gate)).toEqual({ code: 1, stderr: expect.stringMatching(answer) })
  },
)

test('a gate counts a partition that was added while its lookups were held', async () => {
  const stage = await open()
  await stage.fault('ListOffsets', { hold: true })
  const gate = stage.run('lag g --max-lag 10')
  await stage.sim.sleep(3000)
  await stage.sh(
    'jackdaw topics alter t -p 2 --yes; feed 50*x\\n | jackdaw produce t --partition 1',
  )
  await stage.fault('ListOffsets', null)
  expect(await finish(stage, gate)).toEqual({
    code: 1,
    stderr: expect.stringContaining('up to 53'),
  })
})

test.for(['--max-lag 100000', '--until-lag 100000 --timeout 60s'])(
  'lag %s passes although each fetch outdates its measurement',
  async (limit) => {
    const stage = await open()
    await stage.sh('jackdaw topics create orders -p 3')
    // The group keeps moving, so that each measurement has records to fetch.
    await stage.startTraffic()
    await stage.fault('Fetch', { delayMs: 8000 })
    const gate = stage.run(`lag billing ${limit}`)
    expect(await finish(stage, gate)).toEqual({ code: 0, stderr: '' })
    expect(String(gate.read('stdout'))).toMatch(/^billing {2}lag \d+, /)
  },
)

const slowDowns = {
  'on a quick link': async () => {},
  'at 800 ms per round trip': async ({ sim }: Stage) => {
    sim.net.slowMs = 400
  },
  'if each lookup takes two seconds': (stage: Stage) =>
    stage.fault('ListOffsets', { delayMs: 2000 }),
  'if each fetch takes three seconds': (stage: Stage) => stage.fault('Fetch', { delayMs: 3000 }),
  'if the offsets take eight seconds': (stage: Stage) =>
    stage.fault('OffsetFetch', { delayMs: 8000 }),
  'if the configs never come': (stage: Stage) => stage.fault('DescribeConfigs', { hold: true }),
}

test.for(Object.entries(slowDowns))('gates pass under constant writes %s', async ([, slowDown]) => {
  const stage = await open()
  await stage.sh('jackdaw topics create orders -p 3')
  await stage.startTraffic()
  await slowDown(stage)
  const limits = ['--max-lag 5000', '--until-lag 5000', '--max-time-lag 10m']
  const gates = limits.map((limit) => stage.run(`lag billing ${limit}`))
  for (const gate of gates) expect(await finish(stage, gate)).toMatchObject({ code: 0 })
})

test('--until-lag waits for a group that comes later, whose lag is only a transaction marker', async () => {
  const stage = await open()
  const gate = stage.run('lag later --until-lag 0')
  await stage.sim.sleep(5000)
  expect(gate.code).toBe(null)
  await stage.sh('jackdaw topics create paid -p 1; transaction commit paid a b')
  await stage.commit('later', 'paid', 2)
  expect(await finish(stage, gate)).toEqual({ code: 0, stderr: '' })
})

test('a gate waits a moment for a broker that has not heard of a topic', async () => {
  const stage = await open()
  await stage.fault('ListOffsets', { error: 'UNKNOWN_TOPIC_OR_PARTITION' })
  const gate = stage.run('lag g --max-lag 3')
  await stage.sim.sleep(50)
  await stage.fault('Metadata', { error: 'UNKNOWN_TOPIC_OR_PARTITION' }, { topic: 't' })
  await stage.sim.sleep(400)
  await stage.fault('Metadata', null)
  await stage.fault('ListOffsets', null)
  expect(await finish(stage, gate)).toEqual({ code: 0, stderr: '' })
})

test("Kafka's report keeps looking for a partition that has gone missing", async () => {
  const stage = await open()
  const fault = { error: 'UNKNOWN_TOPIC_OR_PARTITION' }
  await stage.fault('ListOffsets', fault)
  const words = `--bootstrap-server ${stage.sim.bootstrap} --describe --group g`
  const report = stage.run(words, { tool: 'kafka-consumer-groups' })
  await stage.sim.sleep(500)
  await stage.fault('Metadata', fault, { topic: 't' })
  await stage.sim.sleep(10_000)
  expect(report.code).toBe(null)
  await stage.fault('Metadata', null)
  await stage.fault('ListOffsets', null)
  expect(await finish(stage, report)).toMatchObject({ code: 0 })
  expect(String(report.read('stdout'))).toMatch(/g +t +0 +0 +3 +3/)
})

test.for([
  ['--max-lag 10', 0, 0, 33_000],
  ['--max-lag 10', 500, 1, 33_000],
  ['--until-lag 10 --timeout 5s', 0, 0, 7000],
  ['--until-lag 10 --timeout 5s', 500, 1, 7000],
] as const)(
  'lag %s waits only once for a fetch that never comes, and counts %i new records',
  async ([limit, count, code, ms]) => {
    const stage = await open()
    await stage.fault('Fetch', { hold: true })
    const gate = stage.run(`lag g ${limit}`)
    await stage.sim.sleep(1000)
    if (count > 0) await stage.write('t', count)
    await stage.sim.sleep(ms - 1000)
    expect(gate.code).toBe(code)
  },
)

test('a gate counts what was written during many fetches that are each a little slow', async () => {
  const stage = await open()
  await stage.sh(`jackdaw topics create q -p 1`)
  for (let index = 0; index < 8; index++) {
    await stage.sh(`feed 30*${'x'.repeat(1000)}\\n | jackdaw produce q`)
    await stage.commit(`q${index}`, 'q', 30 * index)
  }
  await stage.fault('Fetch', { delayMs: 800 })
  const gate = stage.run('lag -t q --max-lag 300')
  await stage.sim.sleep(2000)
  await stage.write('q', 600)
  const stderr = expect.stringContaining('group q0 has a lag of 840')
  expect(await finish(stage, gate)).toEqual({ code: 1, stderr })
})

test.for(['ListOffsets', 'Fetch', 'DescribeGroups', 'DescribeConfigs'])(
  'a gate counts and dates a partition that was added while %s was held',
  async (api) => {
    const stage = await open()
    await stage.fault(api, { hold: true })
    const gates = ['--max-lag 10', '--max-time-lag 1m'].map((limit) => stage.run(`lag g ${limit}`))
    await stage.sim.sleep(500)
    await stage.sh(
      'jackdaw topics alter t -p 2 --yes; feed 50*x\\n | jackdaw produce t --partition 1',
    )
    await stage.sim.sleep(1500)
    await stage.fault(api, null)
    expect((await finish(stage, gates[0]!)).code).toBe(1)
    expect((await finish(stage, gates[1]!)).code).toBe(0)
    expect(String(gates[1]!.read('stdout'))).toMatch(/^g {2}lag up to 53, /)
  },
)

test('a slow gate does not count a transaction marker as lag', async () => {
  const stage = await open()
  await stage.sh('jackdaw topics create paid -p 1; transaction commit paid a b')
  await stage.commit('payer', 'paid', 2)
  await stage.fault('Fetch', { delayMs: 3000 })
  expect(await finish(stage, stage.run('lag payer --max-lag 0'))).toEqual({ code: 0, stderr: '' })
})

test('a slow gate passes a time limit if a group that had caught up has new records', async () => {
  const stage = await open()
  await stage.commit('done', 't', 3)
  await stage.fault('Fetch', { delayMs: 3000 })
  const gate = stage.run('lag --max-time-lag 1m')
  await stage.sim.sleep(1000)
  await stage.write('t', 5)
  expect(await finish(stage, gate)).toEqual({ code: 0, stderr: '' })
})

test('a quick gate reads the offsets once', async () => {
  const stage = await open()
  const call = vi.mocked(Connection.prototype.call)
  call.mockClear()
  await finish(stage, stage.run('lag g --max-lag 3'))
  const count = (name: string) => call.mock.calls.filter(([api]) => api.name === name).length
  expect([count('OffsetFetch'), count('ListOffsets')]).toEqual([1, 3])
})

test('--until-lag on all groups waits until there is a partition to measure', async () => {
  const stage = await Stage.start()
  const gate = stage.run('lag --until-lag 0')
  await stage.sim.sleep(5000)
  expect(gate.code).toBe(null)
  await stage.sh('jackdaw topics create t -p 1')
  await stage.commit('g', 't', 0)
  expect(await finish(stage, gate)).toEqual({ code: 0, stderr: '' })
})

test('--watch has no lag in JSON for a group whose log ends are held', async () => {
  const stage = await open()
  await stage.fault('ListOffsets', { hold: true })
  const watch = stage.run('lag g --watch --output json')
  await stage.sim.sleep(9000)
  expect(readLastReport(watch).groups).toMatchObject([{ lag: null, isLagLowerBound: true }])
})

test('a gate finds no loss if a group commits and deletes its records during the measurement', async () => {
  const stage = await open()
  await stage.fault('ListOffsets', { hold: true })
  const gate = stage.run('lag g --max-lag 0')
  await stage.sim.sleep(300)
  await stage.commit('g', 't', 3)
  await stage.sh(deleteRecords)
  await stage.fault('ListOffsets', null)
  expect(await finish(stage, gate)).toEqual({ code: 0, stderr: '' })
})

test('top and the web UI do not call a group caught up whose records were deleted', async () => {
  const stage = await open()
  await stage.sh(deleteRecords)
  const { watch } = await stage.watch()
  watch.focus({ group: 'g' })
  await stage.sim.sleep(3000)
  const [group] = watch.view.groups
  expect(group).toMatchObject({ lag: 0n, trend: 'drained', hasDeleted: true })
  expect(whyLag(group!, watch.group('g')!)).toEqual([
    'Records were deleted from t 0 before they were committed.',
  ])
})
