/** A metadata log that lost its last batches. The mark of a clean stop has its minimum length. */
import { expect, test } from 'vitest'
import { batches } from '../../src/protocol/batch/layout.ts'
import { SimDisk } from '../sim/disk.ts'
import { batch, listeningLogger, openMetadata, world } from './support.ts'

const folder = '/data/__cluster_metadata-0'
const path = `${folder}/00000000000000000000.log`

/**
 * Five records, each in its own batch. The broker's registration is at offset 3. The last `lost`
 * batches are missing.
 */
async function stopped({ lost, leaderId }: { lost: number; leaderId: number }): Promise<SimDisk> {
  const { disk, logs } = await world(new SimDisk())
  const log = logs.metadataLog()
  for (let i = 0; i < 5; i++) {
    log.appendAsLeader(batch({ records: [`=${i}`] }), { leaderEpoch: 1, origin: 'raft', now: 0 })
  }
  await logs.close({ brokerEpoch: 3n })
  const state = { leaderId, leaderEpoch: 1, votedId: -1, data_version: 1 }
  disk.writeFile(`${folder}/quorum-state`, Buffer.from(JSON.stringify(state)))
  const bytes = Buffer.from(disk.readFile(path))
  const end = [...batches(bytes), bytes.length][5 - lost]!
  disk.writeFile(path, bytes.subarray(0, end))
  return disk.afterKill()
}

async function opened(disk: SimDisk): Promise<string> {
  const logger = listeningLogger()
  await openMetadata(await world(disk, { logger }))
  return logger.lines.join('\n')
}

const says = 'ends at offset 3, although this broker registered at offset 3 and shut down cleanly'

test('a start on the former leader refuses a shortened metadata log until the user decides', async () => {
  const disk = await stopped({ lost: 2, leaderId: 1 })
  for (let i = 0; i < 2; i++) {
    await expect(opened(disk.afterKill())).rejects.toThrow(`${folder} ${says}: some of the topics`)
  }
  const left = disk.afterKill()
  await expect(opened(left)).rejects.toThrow(says)
  expect(left.stat('/data/.kafka_cleanshutdown')).not.toBeNull()
  const decided = disk.afterKill()
  decided.remove('/data/.kafka_cleanshutdown')
  expect(await opened(decided)).not.toContain('registered')
})

test('a start on another node only warns of a shortened metadata log', async () => {
  for (const leaderId of [2, -1]) {
    expect(await opened(await stopped({ lost: 2, leaderId }))).toContain(`warn: ${folder} ${says}`)
  }
})

test.each([
  {
    what: 'the log still has the registration',
    prepare: () => stopped({ lost: 1, leaderId: 1 }),
  },
  {
    what: 'a snapshot reaches beyond the registration',
    async prepare() {
      const disk = await stopped({ lost: 2, leaderId: 1 })
      disk.writeFile(`${folder}/00000000000000000004-0000000001.checkpoint`, Buffer.from('x'))
      return disk
    },
  },
])('a start does not warn if $what', async ({ prepare }) => {
  expect(await opened(await prepare())).not.toContain('registered')
})

test('a snapshot that ends at the registration does not excuse a shortened log', async () => {
  const disk = await stopped({ lost: 2, leaderId: 1 })
  disk.writeFile(`${folder}/00000000000000000003-0000000001.checkpoint`, Buffer.from('x'))
  await expect(opened(disk)).rejects.toThrow(says)
})

test('a start without quorum-state only warns of a shortened metadata log', async () => {
  const disk = await stopped({ lost: 2, leaderId: 1 })
  disk.remove(`${folder}/quorum-state`)
  expect(await opened(disk)).toContain(`warn: ${folder} ${says}`)
})
