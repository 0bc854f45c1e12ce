/** A gate passes only on figures that are current. */
import { expect, test } from 'vitest'
import type { Process } from '../../cli/simulated/process.ts'
import { Stage } from '../../cli/simulated/stage.ts'

async function finish(stage: Stage, process: Process) {
  await stage.sim.until(() => process.code !== null)
  return { code: process.code, stderr: String(process.read('stderr')) }
}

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

test.for([
  ['--max-lag 100000', 2],
  ['--until-lag 100000 --timeout 60s', 1],
] as const)('lag %s names a request that outdates every measurement', async ([limit, code]) => {
  const stage = await open()
  await stage.sh('jackdaw topics create orders -p 3')
  // The group keeps moving, so that each measurement has records to fetch.
  await stage.startTraffic()
  await stage.fault('Fetch', { delayMs: 8000 })
  const gate = stage.run(`lag billing ${limit}`)
  const stderr = expect.stringMatching(
    /no answer for group billing: .* didn't answer Fetch in time/,
  )
  expect(await finish(stage, gate)).toEqual({ code, stderr })
  expect(String(gate.read('stdout'))).toBe('billing  lag unknown\n')
})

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
