// @module-tag slow-file
/**
 * kcat writes and reads through each advertised listener of each block. JACKDAW_BROKER=apache runs
 * the same blocks on Apache Kafka, and JACKDAW_BIN=DIRECTORY on another build of Jackdaw.
 */
import { type TestContext, test, vi } from 'vitest'
import { ComposeNetwork, composeObstacle } from '../../support/compose-network.ts'
import { describeLanes } from '../../support/lanes.ts'
import { type Block, blocks } from './blocks.ts'
import { awaitStart, createProject, kcat, listCluster } from './project.ts'

const isApache = process.env.JACKDAW_BROKER === 'apache'
const patience = { timeout: 30_000, interval: 100 }

// Each block has a network of its own, and mostly waits for it.
describeLanes(blocks, isApache ? 1 : 2, (lane) => {
  for (const block of lane)
    test.sequential(`${block.image}: ${block.name}`, (context) => playBlock(block, context))
})

async function playBlock({ nodes, clients }: Block, { expect, skip, onTestFinished }: TestContext) {
  if (composeObstacle !== null) skip(composeObstacle)
  const network = new ComposeNetwork()
  onTestFinished(() => network.close())
  const project = await createProject(nodes, network)
  await Promise.all(
    nodes.map(async (_, i) => awaitStart(isApache ? await project.upOnKafka(i) : project.up(i))),
  )

  for (const [index, { on, bootstrap, sees = [bootstrap], seesOnKafka }] of clients.entries()) {
    const place = project.places[on]
    const expected = (isApache && seesOnKafka) || sees
    await vi.waitFor(async () => {
      const { brokers } = await listCluster(place, bootstrap)
      expect(brokers.toSorted((a, b) => a.id - b.id).map(({ name }) => name)).toEqual(expected)
    }, patience)

    // Each broker leads one partition, and a record is only readable once all have copied it.
    const writer = isApache && seesOnKafka ? project.places.container : place
    const topic = `-b ${writer === place ? bootstrap : expected[0]} -t topic-${index}`
    const values = expected.map((_, partition) => `to ${partition}`)
    for (const [partition, value] of values.entries()) {
      await kcat(writer, `${topic} -P -p ${partition} -X message.timeout.ms=20000`, value)
    }
    const read = await kcat(writer, `${topic} -C -c ${values.length} -q`)
    expect(read.trimEnd().split('\n').sort()).toEqual(values)
  }
}
