// @module-tag slow-file
/** `broker remove`, `broker balance` and `topics alter -r`, while other moves run or can't. */
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { end } from '../../support/processes.ts'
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

async function listReplicas(topic: string): Promise<string[]> {
  const text = await succeed(`topics --describe --topic ${topic}`)
  return [...text.matchAll(/\tReplicas: (\S+)/g)].map(([, replicas]) => replicas!)
}

/** Starts the command, and resolves once its standard error matches. */
async function startUntil(line: string, wanted: RegExp) {
  const running = session.start(`exec ${line}`)
  onTestFinished(async () => void (await end(running, 'SIGKILL')))
  await expect.poll(() => String(running.stderr()), { timeout: 120_000 }).toMatch(wanted)
  return running
}

const start = 'jackdaw start --brokers 3 --no-registry --override broker.session.timeout.ms=60000'
/** It takes several fetches to copy, so the throttle holds its moves up. */
const createBallast = `topics --create --topic orders --replica-assignment 3 \
    --config 'leader.replication.throttled.replicas=*' &&
  seq -f %01000g 4000 | jackdaw produce orders &&
  configs --alter --broker 3 --add-config leader.replication.throttled.rate=1000`
const namesThrottle =
  /leader\.replication\.throttled\.rate on broker 3 limits the moves to 1,?000 B\/s\nTo lift this throttle, run "(.*)"\.\n/

test.each([
  { command: 'jackdaw broker remove 3', replicas: /^[12]$/ },
  { command: 'jackdaw topics alter orders -r 2', replicas: /^3,[12]$/ },
])(
  '"$command" names a throttle, and after Ctrl-C a second run finishes the same move',
  async ({ command, replicas }) => {
    await succeed(`${start} && ${createBallast}`)
    const first = await end(await startUntil(command, namesThrottle), 'SIGINT')
    expect(String(first.stderr)).toContain('the moves continue in the background')
    expect([first.code, String(first.stdout)]).toEqual([130, ''])

    const second = await startUntil(command, namesThrottle)
    expect(String(second.stderr())).toContain('waiting for 1 earlier reassignment to finish')
    await succeed(namesThrottle.exec(String(second.stderr()))![1]!)
    expect((await second.finished).code, String(second.stderr())).toBe(0)
    expect(await listReplicas('orders')).toEqual([expect.stringMatching(replicas)])
    expect(await succeed('jackdaw consume orders --to end | wc -l')).toMatch(/^\s*4000\n$/)
  },
)

test('no command waits for a move to a stopped broker, and "broker remove" ends that move', async () => {
  const plan = '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[2]}]}'
  await succeed(`${start} && ${createBallast} && topics --create --topic other --replica-assignment 1 &&
    echo '${plan}' > plan.json && reassign-partitions --execute --reassignment-json-file plan.json &&
    jackdaw stop 2`)
  await succeed('jackdaw topics alter orders -r 1 && jackdaw topics alter other -r 2')
  expect([await listReplicas('orders'), await listReplicas('other')]).toEqual([['2,3'], ['1,3']])
  await succeed('jackdaw broker remove 2')
  expect(await listReplicas('orders')).toEqual(['3'])
})

test('plans give no replica to a cordoned broker', async () => {
  await succeed(`${start} && jackdaw topics create orders -p 6 -r 2 && jackdaw broker add &&
    configs --alter --broker 4 --add-config 'cordoned.log.dirs=*'`)
  await session.until('configs --describe --broker 4', (text) =>
    text.includes('cordoned.log.dirs=*'),
  )
  const balanced = await succeed('jackdaw broker balance')
  expect(balanced).toMatch(/^ +4 +0 → 0 /m)
  expect(balanced).toContain('The counts stay uneven, because broker 4 is cordoned')
  expect(balanced).not.toContain('racks')

  const refused = await session.sh('jackdaw topics alter orders -p 7 -r 4')
  expect(refused.stdout + refused.stderr).toContain('not 4, because broker 4 is cordoned')
  await succeed('jackdaw topics alter orders -r 3')
  const sorted = (await listReplicas('orders')).map((ids) => ids.split(',').sort().join())
  expect(sorted).toEqual(Array(6).fill('1,2,3'))
})

test('"broker add" changes nothing without a majority, and its remedy works', async () => {
  await succeed(`${start} && jackdaw kill 2 3`)
  const { code, stderr } = await session.sh('jackdaw broker add')
  expect([code, stderr]).toEqual([
    1,
    expect.stringContaining('no broker was added, because the cluster is down'),
  ])
  await succeed(/^Run "(jackdaw start 2 3)"\.$/m.exec(stderr)![1]!)
  expect((await session.status()).brokers.map(({ id }) => id)).toEqual([1, 2, 3])
})
