import { expect, test } from 'vitest'
import { ControllerRunner } from '../../src/broker/quorum/controller-runner.ts'
import { configsOf, emptyImage } from '../../src/metadata/image.ts'
import { incrementalAlterConfigs } from '../../src/protocol/apis/incremental-alter-configs.ts'
import { resourceTypes } from '../../src/protocol/configs/resource-types.ts'
import { SimClock } from '../sim/clock.ts'
import { SeededRandom } from '../sim/random.ts'
import { silentLogger } from '../support/silent-logger.ts'

test('a controller forgets the change whose append throws, and keeps the uncommitted ones', async () => {
  let endOffset = 0n
  let isBroken = false
  const runner = new ControllerRunner({
    clock: new SimClock(),
    random: new SeededRandom(1),
    logger: silentLogger,
    settings: { nodeId: 1, clusterId: 'cluster', fixed: new Map() },
    committed: emptyImage(),
    epoch: 1,
    idleIntervalMs: 0,
    append: () => {
      if (isBroken) throw new Error('the batch cannot be written')
      return endOffset++
    },
    endOffset: () => endOffset,
  })
  const name = 'share.auto.offset.reset'
  const change = (resourceName: string) => {
    const configs = [{ name, configOperation: 0, value: 'earliest' }]
    const resources = [{ resourceType: resourceTypes.group, resourceName, configs }]
    return runner.submit(incrementalAlterConfigs, { resources, validateOnly: false })
  }
  const listValues = () => ['a', 'b'].map((id) => configsOf(runner.image, 'group', id).get(name))

  void change('a')
  isBroken = true
  await expect(change('b')).rejects.toThrow('cannot be written')
  expect(listValues()).toEqual(['earliest', undefined])

  isBroken = false
  void change('b')
  expect(endOffset).toBe(2n)
})
