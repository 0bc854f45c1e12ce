// @module-tag slow-file
/** Our tools list the share groups of Apache Kafka's cluster as Kafka's tools do. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type ApacheCluster, startApacheKafka } from '../../support/apache-cluster.ts'
import { apache, runApacheTool } from '../../support/apache-tools.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { run } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'

const had = apache()
let kafka: ApacheCluster | undefined
beforeAll(async () => {
  if (!had.ok) return
  kafka = await startApacheKafka({
    config: { 'share.coordinator.state.topic.replication.factor': 1 },
  })
  const told = await theirs('kafka-topics', ['--create', '--topic', 'shared', '--partitions', '2'])
  expect(told.code).toBe(0)
  await createGroup('kafka-console-share-consumer', 'shares')
  await createGroup('kafka-console-consumer', 'readers')
})
afterAll(() => kafka?.stop())

/** On a busy machine, a consumer can time out before it has joined. */
async function createGroup(consumer: string, group: string): Promise<void> {
  const joinAndList = async () => {
    await theirs(consumer, ['--topic', 'shared', '--group', group, '--timeout-ms', '5000'])
    return String((await ours('kafka-groups', ['--list'])).stdout)
  }
  await retryUntil(joinAndList, (listing) => listing.includes(group))
}

const theirs = (tool: string, args: string[]) =>
  runApacheTool(tool, ['--bootstrap-server', kafka!.bootstrap, ...args])
const ours = (tool: string, args: string[]) =>
  run(jackdawCommand(tool, ['--bootstrap-server', kafka!.bootstrap, ...args])!)

test.skipIf(!had.ok)('groups lists a share group', async () => {
  const { stdout } = await ours('kafka-groups', ['--list'])
  expect(stdout.toString()).toMatch(/^shares +Share +share *$/m)
})

test
  .skipIf(!had.ok)
  .each([
    'kafka-groups --list',
    'kafka-groups --list --share',
    'kafka-groups --list --consumer',
    'kafka-groups --list --group-type share',
    'kafka-consumer-groups --list',
    'kafka-consumer-groups --list --type',
    'kafka-consumer-groups --describe --all-groups --state',
    'kafka-consumer-groups --describe --group shares',
    'kafka-consumer-groups --describe --group shares --members',
    'kafka-consumer-groups --describe --group none',
  ])('%s prints what Kafka’s tool prints', async (line) => {
  const [tool, ...args] = line.split(' ') as [string, ...string[]]
  const [expected, found] = [await theirs(tool, args), await ours(tool, args)]
  const told = ({ code, stdout }: typeof found) => ({ code, stdout: stdout.toString() })
  expect(told(found)).toEqual(told(expected))
})

test.skipIf(!had.ok)(
  'the views have the lag of a share group, and say what is missing',
  async () => {
    const jackdaw = async (...args: string[]) => {
      const command = jackdawCommand('jackdaw', [...args, '--bootstrap-server', kafka!.bootstrap])!
      const { code, stdout, stderr } = await run(command)
      return { code, stdout: stdout.toString(), stderr: stderr.toString() }
    }
    for (const value of ['a', 'b', 'c']) await jackdaw('produce', 'shared', value, '--key', 'k')
    const reset = ['--reset-offsets', '--group', 'viewed', '--topic', 'shared', '--to-earliest']
    await ours('kafka-share-groups', [...reset, '--execute'])
    const { stdout } = await jackdaw('lag', 'viewed', '--max-lag', '3', '--output', 'json')
    expect(JSON.parse(stdout).groups).toMatchObject([
      { type: 'share', lag: 3, timeLagMs: expect.any(Number), deliveries: null },
    ])
    // It does not wait long for a busy broker.
    await retryUntil(
      () => jackdaw('top'),
      (said) => /^viewed +3 .* share$/m.test(said.stdout),
    )
    expect((await jackdaw('why', 'viewed')).stdout).toContain('3 records in shared are waiting.')
    const stderr = expect.stringContaining(
      "These brokers don't report acquired or archived records",
    )
    expect(await jackdaw('share-groups', 'deliveries', 'viewed')).toMatchObject({ code: 2, stderr })
  },
)
