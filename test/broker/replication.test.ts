import { expect, test, vi } from 'vitest'
import { Settings } from '../../src/broker/configs/settings.ts'
import { HostedReplica } from '../../src/broker/replication/hosted-replica.ts'
import { Replication } from '../../src/broker/replication/replication.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { defaults, topicId, world } from '../log/support.ts'

test('new metadata wake a replica only if it is moving to another directory', async () => {
  const { logs, clock } = await world()
  const settings = new Settings({ brokerId: 1, fixed: new Map(), image: emptyImage })
  const replication = new Replication({
    brokerId: 1,
    logs,
    clock,
    settings,
    image: emptyImage,
  } as never)
  const hosted = new HostedReplica(1, logs.create('t', 0, topicId, defaults))
  const wake = vi.fn()
  hosted.onChange(wake)
  replication.assigned(hosted)
  expect(wake).not.toHaveBeenCalled()
  hosted.move = {} as never
  replication.assigned(hosted)
  expect(wake).toHaveBeenCalledOnce()
})
