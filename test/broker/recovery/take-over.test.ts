/** How much of a damaged metadata log counts, and how a node goes on from it as the only voter. */
import { expect, test } from 'vitest'
import { diskFiles } from '../../../src/broker/quorum/quorum-files.ts'
import { readQuorumState } from '../../../src/broker/quorum/quorum-state.ts'
import { surveyMetadata } from '../../../src/broker/recovery/metadata-survey.ts'
import type { LeadOrder } from '../../../src/broker/recovery/quorum-order.ts'
import type { Witness } from '../../../src/broker/recovery/witness.ts'
import { contents } from '../../log/support.ts'
import {
  addOrder,
  addSnapshot,
  corrupt,
  createFiles,
  cutAt,
  type Damage,
  folder,
  removeLog,
  removeSegment,
  setEpoch,
  setLength,
  startNode,
  tear,
  voters,
  witness,
} from './metadata-files.ts'

const at = (lastEpoch: number, endOffset: number) => ({ lastEpoch, endOffset: String(endOffset) })

/** The damage, the end of the intact prefix, and whether that prefix is the whole log. */
const logs: [string, Damage[], ReturnType<typeof at>, boolean][] = [
  ['no damage', [], at(5, 6), true],
  ['a missing last batch', [cutAt(5)], at(5, 5), true],
  ['a torn last batch', [tear(5)], at(5, 5), false],
  ['a batch with an impossible length', [setLength(5, 3)], at(5, 5), false],
  ['a corrupt last batch', [corrupt(5)], at(5, 5), false],
  ['a corrupt batch in the middle', [corrupt(3)], at(3, 3), false],
  ['a missing segment', [removeSegment(2)], at(3, 2), false],
  ['a missing first segment', [removeSegment(0)], at(0, 0), false],
  ['nothing but an empty later segment', [...[0, 2].map(removeSegment), cutAt(4)], at(0, 0), false],
  ['a missing directory', [removeLog], at(0, 0), true],
  ['an epoch that descends, so either batch may be wrong', [setEpoch(3, 2)], at(3, 2), false],
  ['an epoch above the last one that was flushed', [setEpoch(5, 9)], at(5, 5), false],
  ['a snapshot', [addSnapshot(4n, 3)], at(5, 6), true],
  [
    'a snapshot instead of its first segment',
    [addSnapshot(2n, 3), removeSegment(0)],
    at(5, 6),
    true,
  ],
  ['damage below a snapshot', [addSnapshot(4n, 3), corrupt(2)], at(5, 6), false],
  ['damage right after a snapshot', [addSnapshot(4n, 3), corrupt(4)], at(3, 4), false],
  ['a snapshot past its end', [addSnapshot(8n, 5)], at(5, 8), true],
  ['a damaged snapshot past its end', [addSnapshot(8n, 5, 70)], at(5, 6), true],
  ['the snapshot of a formatted directory', [addSnapshot(0n, 0), corrupt(3)], at(3, 3), false],
]

test.each(logs)(
  'a survey finds the intact prefix of a log with %s',
  async (_, damages, position, isWhole) => {
    const disk = await createFiles({}, ...damages)
    const { operations } = disk
    expect(surveyMetadata(disk, '/data', witness)).toMatchObject({
      position,
      isWhole,
      voters: position.endOffset === '0' ? null : voters,
    })
    expect(disk.operations).toBe(operations)
  },
)

test.each<[string, Partial<Witness> | null]>([
  ['there is no witness', null],
  ["the witness doesn't know its last epoch", { lastEpoch: -1 }],
  ['the batch came after the last flush that the witness saw', { flushedTo: '5' }],
])('a survey believes a higher epoch if %s', async (_, fields) => {
  const disk = await createFiles({}, setEpoch(5, 9))
  expect(surveyMetadata(disk, '/data', fields && { ...witness, ...fields }).position).toEqual(
    at(9, 6),
  )
})

test.each([
  [
    'a rejoining node',
    '__cluster_metadata-0.%-stray',
    true,
    { position: at(5, 6), isWhole: false },
  ],
  ['a node that has rejoined', '__cluster_metadata-0.%-stray', false, { position: at(0, 0) }],
  ['another topic', 't-0.%-stray', true, { position: at(0, 0) }],
  ['a deletion', '__cluster_metadata-0.%-delete', true, { position: at(0, 0) }],
])(
  'only a rejoining node counts a log that it set aside: %s',
  async (_, name, isRejoining, expected) => {
    const disk = await createFiles()
    disk.rename(folder, `/data/${name.replace('%', 'a'.repeat(32))}`)
    expect(surveyMetadata(disk, '/data', { ...witness, isRejoining })).toMatchObject(expected)
  },
)

const lead = (log = at(5, 6), fields = {}): LeadOrder => ({
  kind: 'lead',
  epoch: 1005,
  log,
  mayHaveLost: false,
  cause: 'no majority',
  ...fields,
})

async function takeOver(disk: Awaited<ReturnType<typeof createFiles>>) {
  const node = await startNode(disk)
  await node.recovery.takeOver(voters[0]!, node.clock)
  return node
}

test.each(logs)(
  'a node that takes over from a log with %s keeps that prefix',
  async (_, damages, position, isWhole) => {
    const node = await takeOver(await createFiles({}, ...damages, addOrder(lead(position))))
    // Two records make it the only voter.
    const expected = { position: at(1005, Number(position.endOffset) + 2), isWhole: true }
    expect(surveyMetadata(node.disk, '/data', null)).toMatchObject({
      ...expected,
      voters: [{ id: 1 }],
    })
    expect(readQuorumState(diskFiles(node.disk, folder))).toMatchObject({ leaderEpoch: 1005 })
    expect(node.readWitness()).toMatchObject({ epoch: 1005, isRejoining: false })
    expect(node.listStrays()).toHaveLength(isWhole && position.endOffset !== '8' ? 0 : 1)
  },
)

test('a node that takes over keeps the records after a gap that its snapshot covers', async () => {
  const node = await takeOver(
    await createFiles({}, addSnapshot(4n, 3), removeSegment(2), addOrder(lead())),
  )
  expect(contents(await node.open(), 4n).slice(0, 2)).toEqual(['4 k=2', '5 k=3'])
})

test.each([
  [false, /^repair: no majority, so the cluster went on from/],
  [true, /^loss: any changes .* from metadata offset 6 on may be lost/],
])(
  'a takeover that may have lost records (%s) is done and reported once',
  async (mayHaveLost, text) => {
    const first = await takeOver(await createFiles({}, addOrder(lead(at(5, 6), { mayHaveLost }))))
    // The order stays until the node has registered, so a crash repeats it.
    const node = await takeOver(first.disk.afterKill())
    expect(node.recovery).toMatchObject({ isTakingOver: true, mayHaveLost })
    expect(node.listIncidents()).toEqual([expect.stringMatching(text)])
    expect((await node.open()).logEndOffset).toBe(8n)
    node.recovery.complete()
    expect([node.readOrder(), node.recovery.isTakingOver]).toEqual([null, false])
  },
)

test("a node whose log has changed since it was chosen doesn't take over, or vote", async () => {
  const node = await takeOver(await createFiles({}, cutAt(5), addOrder(lead())))
  expect(surveyMetadata(node.disk, '/data', null).position).toEqual(at(5, 5))
  expect([node.readOrder(), node.listIncidents()]).toEqual([null, []])
  expect(node.readWitness()).toMatchObject({ isRejoining: true })
})

test("a node with an order to rejoin doesn't take over", async () => {
  const order = { kind: 'rejoin', log: 'keep', isVoter: true, cause: '' } as const
  const node = await takeOver(await createFiles({}, addOrder(order)))
  expect([node.readOrder(), node.readWitness()]).toEqual([order, witness])
  expect(node.recovery).toMatchObject({ isTakingOver: false, mayHaveLost: false })
})

test('a takeover that is killed at any step ends with the same log at the next start', async () => {
  const disk = await createFiles({}, corrupt(3), addOrder(lead(at(3, 3))))
  const node = await startNode(disk)
  const copies: (typeof disk)[] = []
  disk.faults = { observe: () => copies.push(disk.afterKill()) }
  await node.recovery.takeOver(voters[0]!, node.clock)
  expect(copies.length).toBeGreaterThan(10)
  for (const copy of copies) {
    const next = await takeOver(copy)
    expect(next.listIncidents()).toContainEqual(expect.stringContaining('the cluster went on'))
    expect((await next.open()).logEndOffset).toBe(5n)
    expect(next.readWitness()).toMatchObject({ epoch: 1005, isRejoining: false })
  }
})
