// @module-tag slow-file
/** Which clusters have `jackdaw.early.fetch`. `test/sim/world/early-fetch.test.ts` has its rules. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { ordersFile } from '../../drill/prepare.ts'
import { jackdawCommand, portsOfItsOwn, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { connect, startOn } from '../../support/one-broker.ts'
import { start } from '../../support/processes.ts'
import { fetchOnce, joinAlone } from '../../support/raw-member.ts'
import { retryUntil, retryUntilSuccess } from '../../support/retry-until.ts'
import { clustersOf } from '../../support/tools-and-brokers.ts'

const groupId = 'probe'
const topic = 'probe'

async function open(address: string, clientId: string) {
  const connection = await connect(address, clientId)
  onTestFinished(() => connection.close())
  return connection
}

/** Races a member's empty fetch against a shorter one of another client, on the broker's clock. */
async function isAnsweredEarly(bootstrap: string): Promise<boolean> {
  const any = await open(bootstrap.split(',')[0]!, 'admin')
  const { nodeId, host, port } = await retryUntilSuccess(
    () => any.call(findCoordinator, { key: groupId, keyType: 0 }, { version: 2 }),
    ({ errorCode }) => [errorCode],
  )
  const cluster = new Cluster({ bootstrap: parseBootstrap(bootstrap) })
  onTestFinished(() => cluster.close())
  await createTopics(cluster, [{ name: topic, assignments: [[nodeId]] }])
  const [member, other] = await Promise.all([
    open(`${host}:${port}`, 'member'),
    open(`${host}:${port}`, 'other'),
  ])
  const assigned = { topic, partitions: [0] }
  await retryUntilSuccess(
    () => member.call(offsetFetch, { groupId, topics: [] }, { version: 3 }),
    ({ errorCode }) => [errorCode],
  )
  await joinAlone(member, groupId, assigned)
  const isLeader = () =>
    fetchOnce(other, assigned, { maxWaitMs: 1 }).then(
      () => true,
      () => false,
    )
  await retryUntil(isLeader, Boolean)
  const early = fetchOnce(member, assigned, { maxWaitMs: 60_000 }).then(() => true)
  // Two in a row, so that a broker that was held up has still run the earlier timer first.
  const waitBriefly = () => fetchOnce(other, assigned, { maxWaitMs: 300 })
  const late = waitBriefly().then(waitBriefly)
  const isEarly = await Promise.race([early, late.then(() => false)])
  await late
  return isEarly
}

/** Returns the bootstrap servers. */
type Start = (directory: string) => Promise<string>

function launch(directory: string, args: string[]) {
  const env = { ...portsOfItsOwn(directory), TMPDIR: directory }
  const running = start(jackdawCommand('jackdaw', args, env)!, { keepStdinOpen: true })
  onTestFinished(async () => {
    running.child.kill('SIGTERM')
    await running.finished
  })
  return running
}

const withCommand =
  (...args: string[]): Start =>
  async (directory) => {
    const file = join(directory, 'address')
    const script = 'echo "$KAFKA_BOOTSTRAP_SERVERS" > "$0.new"; mv "$0.new" "$0"; exec sleep 600'
    launch(directory, [...args, '--', 'sh', '-c', script, file])
    await retryUntil(async () => existsSync(file), Boolean)
    return readFileSync(file, 'utf8').trim()
  }

async function startAttached(directory: string, ...args: string[]): Promise<string> {
  const running = launch(directory, ['start', '--attached', ...args])
  await running.outputs((text) => text.includes('}\n'), 60_000)
  return JSON.parse(running.stdout().toString()).bootstrapServers
}

const startLibrary: Start = async () => {
  const kafka = await startKafka()
  onTestFinished(() => kafka.stop())
  return kafka.bootstrapServers
}

const startBroker: Start = async (directory) => {
  const broker = await startOn(directory, 'jackdaw')
  onTestFinished(() => broker.kill())
  return broker.address
}

const startForComparison: Start = async () => {
  const jackdaw = await startJackdaw()
  onTestFinished(() => jackdaw.stop())
  return jackdaw.bootstrap
}

const startForSession: Start = async () => {
  const clusters = clustersOf('jackdaw')
  if (!clusters.ok) throw new Error(clusters.reason)
  const cluster = await clusters.value({ cluster: 1, config: {} })
  onTestFinished(() => cluster.close())
  return cluster.bootstrap
}

test.each<[string, boolean, Start]>([
  ['jackdaw run', true, withCommand('run')],
  ['start --attached', true, (directory) => startAttached(directory)],
  ['startKafka', true, startLibrary],
  [
    'jackdaw run with an override',
    false,
    withCommand('run', '--override', 'jackdaw.early.fetch=false'),
  ],
  [
    'start --attached --home',
    false,
    (directory) => startAttached(directory, '--home', join(directory, 'home')),
  ],
  ['jackdaw drill', false, withCommand('drill', '--reads', `orders=${ordersFile}`)],
  ["jackdaw broker, on which Kafka's own tests run", false, startBroker],
  ['a comparison of responses', false, startForComparison],
  ['a recorded session', false, startForSession],
])(
  'the cluster of %s answers a member early: %s',
  { timeout: 120_000 },
  async (_, isEarly, startCluster) => {
    const directory = mkdtempSync(join(tmpdir(), 'early-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    expect(await isAnsweredEarly(await startCluster(directory))).toBe(isEarly)
  },
)
