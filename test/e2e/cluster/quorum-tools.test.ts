// @module-tag slow-file
/**
 * metadata-quorum of Jackdaw and of Apache Kafka add, remove and describe controllers (KIP-853).
 * Both print the same, at a quorum of either.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { apache, runApacheTool } from '../../support/apache-tools.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import type { Kind } from '../../support/launch-node.ts'
import { run } from '../../support/processes.ts'
import { QuorumNodes } from '../../support/quorum-nodes.ts'
import { retryUntil } from '../../support/retry-until.ts'

const kinds = ['apache', 'jackdaw'] as const
const had = apache()

test.skipIf(!had.ok)(
  `both tools add and remove a controller alike${had.ok ? '' : ` (skipped: ${had.reason})`}`,
  { timeout: 600_000 },
  async () => {
    const said = new Map<string, string[]>()
    for (const quorum of kinds) {
      await withTwoNodes(quorum, async (nodes) => {
        for (const tool of kinds) said.set(`${tool} at ${quorum}`, await session(nodes, tool))
      })
    }
    const [expected, ...others] = said
    for (const [who, lines] of others) expect(lines, who).toEqual(expected![1])
    expect(expected![1].filter((text) => text.endsWith('[0]'))).toHaveLength(wellEnded)
  },
)

/** Starts a second node, which follows and does not vote. */
async function withTwoNodes(kind: Kind, use: (nodes: QuorumNodes) => Promise<void>): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'jackdaw-quorum-tools-'))
  const nodes = await QuorumNodes.on(root, 2)
  try {
    if (kind === 'apache') {
      await nodes.format(1)
      await nodes.format(2, { as: 'joining' })
    }
    for (const id of [1, 2]) await nodes.start(id, kind)
    await use(nodes)
  } finally {
    await nodes.endAll()
    rmSync(root, { recursive: true, force: true })
  }
}

const wellEnded = 14

/** The output of one of the tools, command by command, without the parts that vary. */
async function session(nodes: QuorumNodes, tool: Kind): Promise<string[]> {
  const timeoutMs = 90_000
  const ask = (args: string[]) =>
    tool === 'apache'
      ? runApacheTool('kafka-metadata-quorum', args, '', { timeoutMs })
      : run(jackdawCommand('kafka-metadata-quorum', args)!, { timeoutMs })
  const told: string[] = []
  const say = async (...args: string[]) => {
    const { code, stdout, stderr } = await ask(args)
    told.push(lasting(nodes, `${args.join(' ')}\n${stdout}${stderr}[${code}]`))
  }
  // The leader sees a new or removed voter in its new role from the next fetch of that node.
  const settled = (role: string) =>
    retryUntil(
      () => nodes.ask(1, 'metadata-quorum', 'describe', '--replication'),
      (seen) => new RegExp(`^2 .*${role}`, 'm').test(seen),
    )
  const broker = ['--bootstrap-server', nodes.address(1)]
  const controller = ['--bootstrap-controller', nodes.controller(1)]
  const file = ['--command-config', nodes.properties(2)]
  const remove = async (at: string[], id: number, directoryId: string, ...more: string[]) =>
    say(...at, 'remove-controller', '-i', `${id}`, '-d', directoryId, ...more)
  const describe = async (at: string[], role: string) => {
    await settled(role)
    await say(...at, 'describe', '--status')
    await say(...at, 'describe', '--replication')
  }
  const [one, two] = [nodes.directoryId(1), nodes.directoryId(2)]

  await describe(broker, 'Observer')
  await say(...broker, ...file, 'add-controller', '--dry-run')
  await say(...broker, ...file, 'add-controller')
  await describe(broker, 'Follower')
  await say(...broker, ...file, 'add-controller')
  await remove(broker, 2, one)
  await remove(broker, 7, one)
  await remove(broker, 2, two, '--dry-run')
  await remove(broker, 2, two)
  await settled('Observer')
  await remove(broker, 2, two)
  await remove(broker, 1, one)
  await say(...controller, ...file, 'add-controller')
  await describe(controller, 'Follower')
  await remove(controller, 2, two)
  await describe(controller, 'Observer')
  return told
}

function lasting(nodes: QuorumNodes, text: string): string {
  const names = [1, 2].flatMap((id) => [
    [nodes.directoryId(id), `<directory ${id}>`],
    [nodes.address(id), `<broker ${id}>`],
    [nodes.controller(id), `<controller ${id}>`],
    [nodes.properties(id), `<properties ${id}>`],
  ])
  return (
    names
      .reduce((left, [value, name]) => left.replaceAll(value!, name!), text)
      .replace(/^\tat .*\n/gm, '')
      .replace(/^(LeaderEpoch|HighWatermark|MaxFollowerLag(?:TimeMs)?): +-?\d+$/gm, '$1: <n>')
      .replace(/^(\d +\t<directory \d>\t)\d+ *\t\d+ *\t-?\d+ *\t-?\d+ *\t/gm, '$1<n>\t')
      // Jackdaw keeps the second space of Kafka 4.3.
      .replace(/^(Removed|DRY RUN of removing) {2}/m, '$1 ')
      // Java's HashSet prints the voters in an order that depends on their random directory ids.
      .replace(/(?<=set of voters )\[(.*)\]/g, (_, keys: string) =>
        keys
          .split(/, (?=ReplicaKey)/)
          .sort()
          .join(),
      )
  )
}
