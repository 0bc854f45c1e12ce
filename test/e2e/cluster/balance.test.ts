// @module-tag slow-file
/** `jackdaw broker balance`, and the advice of `broker add` that leads to it. */
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { end } from '../../support/processes.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line, 180_000)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

async function readLayout(topic: string) {
  const text = await succeed(`topics --describe --topic ${topic}`)
  return [...text.matchAll(/Leader: (\w+)\tReplicas: (\S+)/g)].map(([, leader, replicas]) => ({
    leader: Number(leader),
    replicas: replicas!.split(',').map(Number),
  }))
}

async function countReplicas(topic: string): Promise<number[]> {
  const ids = (await readLayout(topic)).flatMap(({ replicas }) => replicas)
  return [1, 2, 3, 4].map((broker) => ids.filter((id) => id === broker).length)
}

// Only the tests may move a leader: no timer does, and no heartbeat that a busy machine delays.
const steady =
  '--override auto.leader.rebalance.enable=false --override broker.session.timeout.ms=60000'
const startThree = `jackdaw start --brokers 3 ${steady} --override offsets.topic.num.partitions=4`

test('the command that broker add suggests gives the new broker its share, once', async () => {
  await succeed(`${startThree} && jackdaw topics create orders -p 4 -r 3 &&
    seq 100 | jackdaw produce orders && jackdaw consume orders --group billing --from-beginning -n 60`)
  const added = await session.sh(`JACKDAW_HOME=other jackdaw broker add --home ${session.home}`)
  const suggested = `JACKDAW_HOME=other ${/^ {2}(jackdaw .*)\n$/m.exec(added.stderr)![1]}`

  const preview = await succeed(`${suggested} --dry-run`)
  expect(preview).toMatch(/^Would move 3 replicas and \d leaders? in your topics\.$/m)
  expect(await countReplicas('orders')).toEqual([4, 4, 4, 0])

  const result = await succeed(suggested)
  expect(result).toMatch(/^ +4 +0 → 3 +0 → 1 +0 → 3 +0 → 1$/m)
  expect(result.split('\n', 5)).toEqual(preview.split('\n', 5))
  for (const topic of ['orders', '__consumer_offsets']) {
    expect(await countReplicas(topic)).toEqual([3, 3, 3, 3])
    expect((await readLayout(topic)).map(({ leader }) => leader).sort()).toEqual([1, 2, 3, 4])
  }
  expect(await succeed(suggested)).toMatch(/\nThere is nothing to move\.\n$/)
  expect(await succeed('jackdaw lag billing --json')).toContain('"totalLag":40')
})

test('balance refuses while a broker is down, and only holds elections once it is back', async () => {
  await succeed(`${startThree} && topics --create --topic orders --replica-assignment 1:2,2:3,3:1`)
  const before = await readLayout('orders')
  for (const [command, state, remedy] of [
    ['pause', 'paused', 'jackdaw resume 3'],
    ['stop', 'stopped', 'jackdaw start 3'],
  ]) {
    await succeed(`jackdaw ${command} 3`)
    const { code, stdout, stderr } = await session.sh('jackdaw broker balance')
    expect([code, stdout]).toEqual([1, ''])
    expect(stderr).toContain(
      `broker 3 is ${state}, so the cluster can't be balanced\nRun "${remedy}"`,
    )
    await succeed(command === 'stop' ? `${remedy} ${steady}` : remedy!)
  }
  expect(await succeed('jackdaw broker balance')).toMatch(/ 2 → 2 +0 → 1\nMoved 1 leader\.\n$/)
  expect(await readLayout('orders')).toEqual(before)
})

test("broker add takes a port after the cluster's own", async () => {
  const port = Number(session.env.JACKDAW_FIRST_PORT)
  await succeed(`jackdaw start && JACKDAW_FIRST_PORT=${port - 500} jackdaw broker add`)
  const [first, second] = (await session.status()).brokers.map(({ address }) =>
    Number(address!.split(':')[1]),
  )
  expect(second).toBeGreaterThan(first!)
})

test('for another cluster, balance points to reassign-partitions', async () => {
  const { code, stderr } = await session.sh('jackdaw broker balance --cluster staging')
  expect([code, stderr]).toEqual([1, expect.stringContaining('"jackdaw reassign-partitions"')])
})

test.skipIf(which('kcat') === null).for([
  { event: 'Ctrl-C', killed: null },
  { event: "an old broker's crash", killed: 2 },
  { event: "the new broker's crash", killed: 4 },
])(
  "after $event halfway, a second run finishes, and librdkafka's producer and group lose nothing",
  async ({ killed }) => {
    // The ballast takes several fetches to copy, so a throttle holds its moves up.
    await succeed(`${startThree} && jackdaw topics create orders -p 8 -r 3 -c min.insync.replicas=2 &&
      jackdaw topics create ballast -p 2 -r 3 -c 'follower.replication.throttled.replicas=*' &&
      for p in 0 1; do seq -f %01000g 4000 | jackdaw produce ballast -p $p; done`)
    const kcat = `exec kcat -b ${(await session.status()).brokers.map(({ address }) => address)}`
    const consumer = session.start(
      `${kcat} -u -X auto.offset.reset=earliest -f '%k\\n' -G billing orders -E`,
    )
    const producer = session.start(`${kcat} -P -E -t orders -K : -X enable.idempotence=true`, {
      keepStdinOpen: true,
    })
    let sent = 0
    const timer = setInterval(
      () => producer.child.stdin!.write(`${sent++}:${'x'.repeat(500)}\n`),
      20,
    )
    onTestFinished(async () => {
      clearInterval(timer)
      await Promise.all([producer, consumer].map((running) => end(running, 'SIGKILL')))
    })
    const countRead = () => new Set(consumer.stdout().toString().split('\n').slice(0, -1)).size
    const patience = { timeout: 120_000 }
    await expect.poll(countRead, patience).toBeGreaterThan(0)

    const throttle = 'configs --alter --broker-defaults'
    await succeed(
      `${throttle} --add-config follower.replication.throttled.rate=1000 && jackdaw broker add`,
    )
    const first = session.start('exec jackdaw broker balance')
    onTestFinished(async () => void (await end(first, 'SIGKILL')))
    await session.until('reassign-partitions --list', (text) => text.includes('ballast'))
    if (killed === null) expect((await end(first, 'SIGINT')).code).toBe(130)
    else {
      await succeed(`jackdaw kill ${killed} --hard`)
      const { code, stderr } = await first.finished
      expect(String(stderr)).toContain(`broker ${killed} is stopped, so balancing is unfinished`)
      expect(code).toBe(1)
      await succeed(`jackdaw start ${killed}`)
    }
    await Promise.all([
      succeed('jackdaw broker balance'),
      succeed(`${throttle} --delete-config follower.replication.throttled.rate`),
    ])
    expect(await countReplicas('orders')).toEqual([6, 6, 6, 6])
    expect((await countReplicas('ballast')).sort()).toEqual([1, 1, 2, 2])

    clearInterval(timer)
    producer.child.stdin!.end()
    expect((await producer.finished).code, String(producer.stderr())).toBe(0)
    await expect.poll(countRead, patience).toBe(sent)
    const countStored = async (topic: string) =>
      Number(await succeed(`jackdaw consume ${topic} --to end | wc -l`))
    expect([await countStored('orders'), await countStored('ballast')]).toEqual([sent, 8000])
  },
)
