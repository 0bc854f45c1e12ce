/** What the trouble of one broker, topic or group does to the rest of a live view. */
import { expect, test } from 'vitest'
import { deleteTopics } from '../../../src/client/admin/topics.ts'
import { readLastReport, Stage } from '../../cli/simulated/stage.ts'

/** Group c is coordinated by one broker, and `near` is led by it. `far` is on another. */
async function open() {
  const stage = await Stage.start()
  await stage.sh('jackdaw topics create orders -p 3')
  await stage.commit('c', 'orders', 0)
  await stage.startTraffic()
  const { watch } = await stage.watch()
  await stage.sim.sleep(2000)
  const near = watch.group('c')!.coordinator!
  const far = (near % 3) + 1
  await stage.sh(`jackdaw topics --create --topic near --replica-assignment ${near};
    jackdaw topics --create --topic far --replica-assignment ${far}`)
  // These names have the same coordinator as c.
  await stage.commit('f', 'near', 0)
  await stage.commit('i', 'far', 0)
  await stage.commit('l', 'near', 0)
  await stage.commit('l', 'far', 0)
  const lag = stage.run('lag --watch --output json')
  await stage.sim.sleep(3000)
  /** As `top` and `lag --watch` show it. */
  const show = (id: string) =>
    [
      watch.view.groups.find((group) => group.id === id),
      readLastReport(lag).groups.find(({ group }: { group: string }) => group === id),
    ].map(({ lag: value, isLagLowerBound }) =>
      isLagLowerBound ? (Number(value) ? `${value}+` : '?') : String(value),
    )
  return { stage, watch, lag, far, show }
}

test.for([
  ['holds lookups', 'ListOffsets', { hold: true }, /broker \d .*(ListOffsets|a request)/],
  ['refuses lookups', 'ListOffsets', { error: 'NOT_LEADER_OR_FOLLOWER' }, /NOT_LEADER_OR_FOLLOWER/],
] as const)(
  'a broker that %s only costs its own partitions their figures',
  async ([, api, effect, reason]) => {
    const { stage, watch, far, show } = await open()
    await stage.fault(api, effect, { brokers: [far] })
    await stage.sim.sleep(2000)
    // This outlasts the calls' timeouts.
    for (let written = 1; written <= 18; written++) {
      await stage.write('near', 1)
      await stage.sim.sleep(4000)
      expect(show('f'), watch.view.problems.join()).toEqual([`${written}`, `${written}`])
      if (written === 1) continue
      expect([show('i'), show('l')]).toEqual([
        ['?', '?'],
        [`${written}+`, `${written}+`],
      ])
    }
    expect(watch.view.groups.find(({ id }) => id === 'i')!.notes).toEqual([
      expect.stringMatching(reason),
    ])
    expect(watch.view.problems).toEqual([expect.stringContaining(`broker ${far} didn't`)])
    expect(watch.view.topics.filter(({ name }) => /^(near|far)$/.test(name))).toMatchObject([
      { name: 'far', records: null, isRateLowerBound: true },
      { name: 'near', records: 18n, isRateLowerBound: false },
    ])
  },
)

test('a topic that is deleted while its lookups fail leaves the other groups current', async () => {
  const { stage, show } = await open()
  await stage.fault('ListOffsets', { error: 'NOT_LEADER_OR_FOLLOWER' })
  await stage.sim.sleep(2000)
  await stage.call((admin) => deleteTopics(admin, ['far']))
  await stage.fault('ListOffsets', null)
  await stage.write('near', 100)
  await stage.sim.sleep(4000)
  expect([show('f'), show('l')]).toEqual([
    ['100', '100'],
    ['100', '100'],
  ])
})

test('a group whose records are held keeps its lag as an upper bound, and loses its age', async () => {
  const { stage, watch, show } = await open()
  await stage.fault('Fetch', { hold: true })
  await stage.write('near', 100)
  await stage.sim.sleep(7000)
  expect(show('f')).toEqual(['100', '100'])
  expect(watch.view.groups.find(({ id }) => id === 'f')).toMatchObject({
    isLagUpperBound: true,
    timeLagMs: null,
  })
})

test.for([
  ['OffsetFetch', 8000],
  ['ListOffsets', 2000],
] as const)('an answer to %s is used although each takes %i ms', async ([api, delayMs]) => {
  const { stage, show } = await open()
  await stage.fault(api, { delayMs })
  await stage.sim.sleep(10_000)
  await stage.write('near', 100)
  const seen: string[][] = []
  for (let second = 0; second < 30; second++) {
    await stage.sim.sleep(1000)
    seen.push(show('f'))
  }
  for (const view of [0, 1]) expect(seen.map((both) => both[view])).toContain('100')
})

test('a paused broker only costs its own partitions their figures', async () => {
  const { stage, far, show } = await open()
  await stage.write('near', 5)
  await stage.sim.control('pause', far)
  await stage.sim.sleep(15_000)
  expect([show('f'), show('i'), show('l')]).toEqual([
    ['5', '5'],
    ['?', '?'],
    ['5+', '5+'],
  ])
})

test.for([
  [
    'a slow broker',
    (stage: Stage, far: number) => stage.fault('ListOffsets', { delayMs: 700 }, { brokers: [far] }),
  ],
  ['slow coordinators', (stage: Stage) => stage.fault('OffsetFetch', { delayMs: 1800 })],
  ['slow fetches', (stage: Stage) => stage.fault('Fetch', { delayMs: 1200 })],
] as const)(
  'every group keeps its figures with %s, and no lag is understated',
  async ([, slowDown]) => {
    const { stage, watch, far, show } = await open()
    await slowDown(stage, far)
    await stage.write('far', 7)
    await stage.sim.sleep(12_000)
    for (let second = 0; second < 20; second++) {
      await stage.sim.sleep(1000)
      expect([show('f'), show('i'), show('l')]).toEqual([
        ['0', '0'],
        ['7', '7'],
        ['7', '7'],
      ])
      // Billing has always committed half of what was written.
      for (const { committed, end } of watch.group('billing')!.partitions)
        expect(end! + 2n).toBeGreaterThanOrEqual(2n * committed!)
    }
  },
)

test('a distant cluster keeps its figures', async () => {
  const stage = await Stage.start()
  await stage.sh('jackdaw topics create t -p 3')
  await stage.write('t', 4, [0, 1, 2])
  await stage.commit('g', 't', 1, [0, 1, 2])
  stage.sim.net.slowMs = 400
  const { watch } = await stage.watch()
  const lag = stage.run('lag g --watch --output json')
  await stage.sim.sleep(20_000)
  for (let second = 0; second < 30; second++) {
    await stage.sim.sleep(1000)
    expect(watch.view.groups).toMatchObject([
      { lag: 9n, isLagLowerBound: false, isTimeLagLowerBound: false },
    ])
    expect(watch.view.topics.at(-1)).toMatchObject({ records: 12n, recordsPerSecond: 0 })
  }
  for (const line of String(lag.read('stdout')).trimEnd().split('\n'))
    expect(JSON.parse(line).groups).toMatchObject([
      { lag: 9, isLagLowerBound: false, isTimeLagLowerBound: false },
    ])
})

test('the groups off the screen keep their figures until their turn', async () => {
  const stage = await Stage.start()
  await stage.sh('jackdaw topics create t -p 1')
  await stage.write('t', 4)
  for (let index = 0; index < 400; index++) await stage.commit(`g${index}`, 't', 1)
  const { watch } = await stage.watch()
  await stage.sim.sleep(10_000)
  for (let second = 0; second < 10; second++) {
    await stage.sim.sleep(1000)
    expect(watch.view.groups.map(({ lag }) => lag)).toEqual(new Array(400).fill(3n))
  }
})

test('a view of everything waits for a held request', async () => {
  const { stage } = await open()
  await stage.write('near', 5)
  await stage.fault('Fetch', { hold: true })
  const { watch } = await stage.watch()
  watch.focus({ isEverything: true })
  await stage.sim.sleep(8000)
  expect(watch.groupPasses).toBe(0)
  await stage.fault('Fetch', null)
  await stage.sim.until(() => watch.groupPasses > 0)
  await stage.sim.sleep(1000)
  expect(watch.view.groups.find(({ id }) => id === 'f')).toMatchObject({
    lag: 5n,
    isTimeLagLowerBound: false,
  })
})

test('a screen of lag --watch replaces its figures with the reason', async () => {
  const { stage } = await open()
  const screen = stage.run('lag f --watch', { columns: 80 })
  await stage.sim.sleep(2000)
  await stage.fault('OffsetFetch', { hold: true })
  await stage.sim.sleep(8000)
  const frame = String(screen.read('stdout')).split('\x1b[H').at(-1)!
  expect(frame).toMatch(/f {2}lag unknown.*\n.*no answer for group f: .* didn't answer OffsetFetch/)
})

test.for([700, 1000])(
  'a view keeps its figures if each request begins to take %i ms',
  async (ms) => {
    const { stage, show } = await open()
    await stage.write('far', 7)
    await stage.sim.sleep(3000)
    stage.sim.net.slowMs = ms / 2
    for (let second = 0; second < 60; second++) {
      await stage.sim.sleep(1000)
      expect(show('l'), `after ${second + 1} s`).toEqual(['7', '7'])
    }
  },
)

test('the late answers of a pause do not make the next hold look like distance', async () => {
  const { stage, far, show } = await open()
  await stage.fault('ListOffsets', { hold: true })
  await stage.sim.sleep(20_000)
  await stage.fault('ListOffsets', null)
  await stage.sim.sleep(100)
  await stage.fault('ListOffsets', { hold: true }, { brokers: [far] })
  await stage.sim.sleep(9000)
  expect(show('i')).toEqual(['?', '?'])
})

test.for(['DescribeShareGroupOffsets', 'ListGroups'])(
  'a held %s leaves the consumer groups current',
  async (api) => {
    const { stage, show } = await open()
    // This name has the same coordinator as f.
    await stage.sh(`jackdaw configs --alter --group o --add-config share.auto.offset.reset=earliest;
      jackdaw produce far x; console-share-consumer --topic far --group o --max-messages 1`)
    await stage.sim.sleep(3000)
    await stage.fault(api, { hold: true })
    for (let written = 1; written <= 12; written++) {
      await stage.write('near', 1)
      await stage.sim.sleep(5000)
      expect(show('f')).toEqual([`${written}`, `${written}`])
    }
  },
)
