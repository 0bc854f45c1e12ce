import { expect } from 'vitest'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { alterClientQuotas } from '../../../src/client/admin/quotas.ts'
import { createPartitions } from '../../../src/client/admin/topics.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import {
  allBrokers,
  configChange,
  readGroupConfigs,
  readQuotas,
} from '../../../src/operations/cluster-settings.ts'
import { withAuthorizer } from '../simulated-clusters.ts'
import { afterPlan, copyTest } from './copy-test.ts'

copyTest(
  'groups resume at their first unread record, and never move backwards',
  async ({ source, target, copy }) => {
    await source.write('t', ['gone', 'a', 'b', 'c'])
    await source.truncate('t', 1n)
    await source.create('other')
    await source.commit('middle', 't', 2n)
    await source.commit('done', 't', 4n)
    await source.commit('new', 't', 1n)
    await source.commit('unrelated', 'other', 0n)
    expect(await copy()).toBe(true)
    for (const [group, offset] of [
      ['new', 0n],
      ['middle', 1n],
      ['done', 4n],
    ] as const) {
      expect(await target.readCommits(group)).toMatchObject([{ offset }])
    }
    await target.commit('new', 't', 2n)
    await source.commit('middle', 't', 2n, 'note')
    expect(await copy(afterPlan(() => source.commit('unplanned', 't', 2n)))).toBe(false)
    expect(await target.readCommits('new')).toMatchObject([{ offset: 2n }])
    expect(await target.readCommits('middle')).toMatchObject([{ offset: 1n, metadata: 'note' }])
    expect(await target.readCommits('unplanned')).toEqual([])
    expect(await copy({ source: target, target: source })).toBe(true)
    expect(await source.readCommits('new')).toMatchObject([{ offset: 3n }])
  },
)

copyTest(
  'a group keeps its offsets if it has members in the target, or the user may not commit',
  async ({ source, target, copy }) => {
    await source.write('t', ['a', 'b'])
    for (const group of ['active', 'denied']) await source.commit(group, 't', 1n)
    await target.write('other', ['x'])
    const consumer = new Consumer(target.cluster, { groupId: 'active', enableAutoCommit: false })
    consumer.subscribe({ topics: ['other'] })
    await target.deny('READ GROUP denied')
    expect(await copy(afterPlan(() => consumer.poll(2000)))).toBe(false)
    expect(await copy()).toBe(false)
    for (const group of ['active', 'denied']) expect(await target.readCommits(group)).toEqual([])
  },
  { target: withAuthorizer },
)

copyTest(
  'only a copy of all topics brings quotas, and it leaves out internal topics',
  async ({ source, target, copy }) => {
    const internal = ['__private', '_schemas', '_jackdaw_redrives']
    for (const topic of ['t', ...internal]) await source.write(topic, ['a', 'b'])
    await alterClientQuotas(source.cluster, {
      entity: new Map([['user', 'ann']]),
      changes: [['producer_byte_rate', 1000]],
    })
    for (const [resource, name, value] of [
      [{ type: 'group', name: 'idle' }, 'share.auto.offset.reset', 'earliest'],
      [allBrokers, 'max.connections', '500'],
    ] as const) {
      const wanted = new Map([[name, value]])
      await (await configChange(source.cluster, resource, { wanted, present: undefined }))!.apply()
    }
    expect(await copy()).toBe(true)
    expect(await copy({ one: null, quotas: false, groups: false })).toBe(true)
    expect(await readQuotas(target.cluster)).toEqual([])
    expect(await copy({ one: null })).toBe(true)
    await target.wait()
    expect(await copy({ one: null, dryRun: true })).toBe(true)
    expect(await readQuotas(target.cluster)).toEqual(await readQuotas(source.cluster))
    expect([...(await readGroupConfigs(target.cluster, null)).keys()]).toEqual(['idle'])
    expect(internal.filter((topic) => target.has(topic))).toEqual([])
  },
)

copyTest(
  'an offset in a partition that is added during a copy arrives with the next one',
  async ({ source, target, copy }) => {
    await source.write('t', ['a', 'b'])
    await source.commit('g', 't', 1n)
    const added = { topic: 't', partition: 1, offset: 1n, metadata: 'added' }
    const addPartition = async () => {
      await createPartitions(source.cluster, new Map([['t', { count: 2 }]]))
      await source.wait()
      await source.cluster.metadata(['t'])
      await source.write('t', Array(2).fill({ value: 'c', partition: 1 }))
      await alterGroupOffsets(source.cluster, 'g', [added])
    }
    expect(await copy(afterPlan(addPartition))).toBe(true)
    expect(await target.readCommits('g')).toMatchObject([{ offset: 1n, metadata: '' }])
    expect(await copy()).toBe(true)
    expect(await target.readCommits('g')).toEqual(await source.readCommits('g'))
  },
)
