// @module-tag slow-file
/**
 * Nodes that a quorum refuses, because of their broker id or cluster id: what our nodes and Apache
 * Kafka's print, and how they exit.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { apache } from '../../support/apache-tools.ts'
import type { Kind } from '../../support/launch-node.ts'
import { optionalRows } from '../../support/optional-rows.ts'
import { QuorumNodes } from '../../support/quorum-nodes.ts'

let root: string
let nodes: QuorumNodes
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'jackdaw-strangers-'))
  nodes = await QuorumNodes.on(root, 3)
})
afterEach(async () => {
  await nodes.endAll()
  rmSync(root, { recursive: true, force: true })
})

const pairs: { quorum: Kind; stranger: Kind }[] = [
  { quorum: 'jackdaw', stranger: 'jackdaw' },
  ...optionalRows('Apache Kafka', apache().ok, [
    { quorum: 'jackdaw', stranger: 'apache' },
    { quorum: 'apache', stranger: 'jackdaw' },
  ]),
]

/** Short enough to wait for, and long enough for a valid node to register. */
const timeoutMs = 5000

const asBroker = (id: number, more: Record<string, string> = {}) => ({
  'process.roles': 'broker',
  listeners: `PLAINTEXT://${nodes.address(id)}`,
  'initial.broker.registration.timeout.ms': String(timeoutMs),
  ...more,
})

async function begin(kind: Kind): Promise<void> {
  if (kind === 'apache') await nodes.format(1)
  await nodes.start(1, kind)
  const joining = asBroker(2, { 'initial.broker.registration.timeout.ms': '60000' })
  if (kind === 'apache') await nodes.format(2, { as: 'joining', more: joining })
  await nodes.start(2, kind, joining)
}

/**
 * Expects that the node exits with 1 after its timeout. Our node names the reason in plain words.
 */
async function endsInVain(kind: Kind, more: Record<string, string>, why: string): Promise<string> {
  const began = performance.now()
  const node = nodes.launch(3, kind, more)
  const { code, stdout, stderr } = await node.finished
  expect(code, `${stdout}${stderr}`).toBe(1)
  expect(performance.now() - began).toBeGreaterThanOrEqual(timeoutMs)
  if (kind === 'jackdaw') {
    expect(stderr.toString()).toBe(
      `jackdaw broker: not registered within ${timeoutMs} ms (initial.broker.registration.timeout.ms): ${why}\n`,
    )
  }
  return `${stdout}${stderr}`
}

/** Expects that both brokers are still registered and accept records. */
async function expectUndisturbed(): Promise<void> {
  await nodes.ask(1, 'topics', '--create', '--topic', 'after', '--replica-assignment', '1:2,2:1')
  const described = await nodes.ask(2, 'topics', '--describe', '--topic', 'after')
  expect(described.match(/Isr: (1,2|2,1)/g)).toHaveLength(2)
  const listed = await nodes.ask(1, 'broker-api-versions')
  const places = [...listed.matchAll(/^(\S+) \(id: (\d+) /gm)].map(([, at, id]) => `${id} ${at}`)
  expect(places.sort()).toEqual([1, 2].map((id) => `${id} ${nodes.address(id)}`))
}

test.each(pairs)(
  '$stranger exits after its timeout if its broker id is in use, with a quorum of $quorum',
  async ({ quorum, stranger }) => {
    await begin(quorum)
    const taken = asBroker(3, { 'node.id': '2' })
    if (stranger === 'apache') await nodes.format(3, { as: 'joining', more: taken })
    const why = 'another broker is registered with this id'
    const said = await endsInVain(stranger, taken, why)
    if (stranger === 'apache') expect(said).toContain('DUPLICATE_BROKER_REGISTRATION')
    await expectUndisturbed()
  },
  240_000,
)

test.each(pairs)(
  '$stranger exits after its timeout if it belongs to another cluster, with a quorum of $quorum',
  async ({ quorum, stranger }) => {
    await begin(quorum)
    const cluster = 'AnotherClusterAAAAAAAA'
    const foreign = asBroker(3, { 'jackdaw.cluster.id': cluster })
    if (stranger === 'apache') await nodes.format(3, { as: 'joining', more: foreign, cluster })
    const why = 'this directory and the quorum belong to different clusters'
    const said = await endsInVain(stranger, foreign, why)
    if (stranger === 'apache') expect(said).toContain('INCONSISTENT_CLUSTER_ID')
    await expectUndisturbed()
  },
  240_000,
)

test('a broker whose id is in use registers after the other one has stopped', async () => {
  await begin('jackdaw')
  const taken = asBroker(3, {
    'node.id': '2',
    'initial.broker.registration.timeout.ms': '60000',
  })
  const node = nodes.launch(3, 'jackdaw', taken)
  await node.outputs((text) => text.includes('another broker is registered with this id'), 30_000)
  await nodes.end(2, 'SIGTERM')
  await node.outputs((text) => text.includes('"ready"'), 60_000)
  await nodes.ask(3, 'topics', '--create', '--topic', 'after', '--replica-assignment', '2')
}, 120_000)

test('a broker whose controllers do not answer exits after its timeout', async () => {
  const why = 'the metadata quorum has no reachable leader'
  await endsInVain('jackdaw', asBroker(3), why)
})
