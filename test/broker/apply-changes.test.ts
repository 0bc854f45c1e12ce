import { expect, test } from 'vitest'
import { applyChanges, type MetadataUsers } from '../../src/broker/metadata/apply-changes.ts'
import { emptyDelta, touchPartition } from '../../src/metadata/delta.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { defaults, topicId, world } from '../log/support.ts'

test('topics that are created again together cost one write of each checkpoint', async () => {
  const names = Array.from({ length: 30 }, (_, index) => `topic-${index}`)
  const before = await world()
  for (const name of names) before.logs.create(name, 0, topicId, defaults)
  await before.logs.close({ brokerEpoch: 1n })
  const { logs, disk } = await world(before.disk)
  for (const name of names) logs.delete(name, 0)
  const writes: string[] = []
  disk.faults = {
    observe({ kind, path }) {
      if (kind === 'rename' && path.endsWith('-checkpoint.tmp')) writes.push(path)
    },
  }
  const delta = emptyDelta()
  for (const name of names) {
    delta.topicsCreated.add(name)
    touchPartition(delta, name, 0)
  }
  const nothing = () => {}
  const users = {
    logs,
    replicas: { topicChanged: (name: string) => logs.create(name, 0, topicId, defaults) },
    groups: { onMetadata: nothing },
    recovery: { dropDeleted: nothing },
    configWarnings: { check: nothing },
  } as unknown as MetadataUsers
  applyChanges(users, emptyImage(), delta)
  expect([...logs.all()]).toHaveLength(names.length)
  expect(writes.toSorted()).toEqual([...new Set(writes)].toSorted())
  expect(writes).not.toEqual([])
})
