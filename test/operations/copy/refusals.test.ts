/** Copies in which a cluster refuses a request, or answers it unlike a healthy Jackdaw broker. */
import { expect, test } from 'vitest'
import { alterClientQuotas } from '../../../src/client/admin/quotas.ts'
import { createPartitions } from '../../../src/client/admin/topics.ts'
import { configChange, readQuotas } from '../../../src/operations/cluster-settings.ts'
import { countOffsetsBefore } from '../../../src/operations/copy/plan.ts'
import { journalTopic } from '../../../src/operations/journal-topic.ts'
import { createPartitions as createPartitionsApi } from '../../../src/protocol/apis/create-partitions.ts'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { describeConfigs } from '../../../src/protocol/apis/describe-configs.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { listGroups } from '../../../src/protocol/apis/list-groups.ts'
import { offsetCommit } from '../../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { code, type ErrorName, KafkaError } from '../../../src/protocol/errors.ts'
import { type Configs, type TestCluster, withAuthorizer } from '../simulated-clusters.ts'
import { afterPlan, playCopies, type Scene } from './copy-test.ts'

const bug = new TypeError('a bug')
const shortRetention = { target: { 'log.retention.ms': '3600000' } }
const week = '604800000'
const containing = (text: string) => expect.stringContaining(text)

/** Fails the request of an API that comes after `skipped` others. */
function fail(side: TestCluster, api: string, error: Error | ErrorName, skipped = 0): void {
  side.before(api, () => {
    if (skipped === 0) throw typeof error === 'string' ? new KafkaError(error, 'refused') : error
    fail(side, api, error, skipped - 1)
  })
}

/** The topic `t` has two records, and the group `g` has read the first. */
function play(run: (scene: Scene) => Promise<void>, properties?: { target: Configs }) {
  return playCopies(async (scene) => {
    await scene.source.write('t', ['a', 'b'])
    await scene.source.commit('g', 't', 1n)
    await run(scene)
  }, properties)
}

const addQuota = ({ cluster }: TestCluster) =>
  alterClientQuotas(cluster, {
    entity: new Map([['user', 'ann']]),
    changes: [['producer_byte_rate', 1000]],
  })

test.each<['source' | 'target', string, skipped?: number]>([
  ['source', 'DescribeConfigs'],
  ['source', 'DescribeAcls'],
  ['source', 'DescribeClientQuotas'],
  ['source', 'Fetch'],
  ['target', 'IncrementalAlterConfigs'],
  ['target', 'DescribeProducers'],
  ['target', 'DescribeTransactions'],
  ['target', 'DescribeTransactions', 1],
  ['target', 'InitProducerId'],
  ['target', 'OffsetCommit'],
  ['target', 'AlterClientQuotas'],
  ['target', 'AlterClientQuotas', 1],
])("a bug in the %s's %s isn't taken for a refusal (%#)", (side, api, skipped) =>
  play(async (scene) => {
    await addQuota(scene.source)
    await scene.target.write('t', ['own'])
    fail(scene[side], api, bug, skipped)
    await expect(scene.copy({ one: null })).rejects.toBe(bug)
  }, shortRetention),
)

test.each<[ErrorName, string]>([
  ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', 'you need WRITE permission on transactional IDs'],
  ['REQUEST_TIMED_OUT', 'transaction.state.log.replication.factor'],
  ['UNSUPPORTED_VERSION', '(refused)'],
])('a copy writes nothing if a transaction fails with %s', (error, reason) =>
  play(async ({ target, copy }) => {
    const refuse = () => {
      target.before('InitProducerId', refuse)
      throw new KafkaError(error, 'refused')
    }
    target.before('InitProducerId', refuse)
    await expect(copy()).rejects.toThrow(reason)
    expect(target.has('t')).toBe(false)
  }),
)

test("a topic that the user may not describe isn't taken for a missing one", () =>
  play(
    async ({ source, target, copy }) => {
      await target.write('t', ['own'])
      await target.deny('ALL TOPIC t')
      const denied = { error: 'TOPIC_AUTHORIZATION_FAILED' }
      await expect(copy()).rejects.toMatchObject(denied)
      await expect(copy({ source: target, target: source })).rejects.toMatchObject(denied)
    },
    { target: withAuthorizer },
  ))

test("configs that a broker fails to describe aren't taken for hidden ones", () =>
  play(async ({ source, target, copy }) => {
    await target.create('t')
    source.rewrite(describeConfigs, ({ results }) => {
      for (const result of results) result.errorCode = code('UNKNOWN_SERVER_ERROR')
    })
    const copied = copy({ configCheck: false })
    await expect(copied).rejects.toMatchObject({ error: 'UNKNOWN_SERVER_ERROR' })
  }))

/** Refuses to create `t` with a config, or at all. */
function refuseCreation(target: TestCluster, error: ErrorName, config?: string): void {
  target.rewrite(createTopics, ({ topics }, request) => {
    const { name, configs = [] } = request.topics![0]!
    if (name !== 't' || (config && !configs.some((given) => given.name === config))) return
    Object.assign(topics[0]!, { errorCode: code(error), errorMessage: 'refused' })
  })
}

test("a new topic does without only the config that the target doesn't know", () =>
  playCopies(async ({ source, target, copy, output }) => {
    await source.create('t', { 'segment.ms': '7200000', 'flush.ms': '5' })
    refuseCreation(target, 'INVALID_CONFIG', 'segment.ms')
    expect(await copy()).toBe(true)
    expect(await target.readConfigs('t')).toMatchObject({ 'segment.ms': week, 'flush.ms': '5' })
    expect(output).toContainEqual(containing('segment.ms of t, which was rejected: refused'))
  }))

test("a copy stops in its plan if a policy rejects one of the new topic's configs", () =>
  playCopies(async ({ source, target, copy }) => {
    await source.create('t', { 'segment.ms': '7200000' })
    refuseCreation(target, 'POLICY_VIOLATION', 'segment.ms')
    await expect(copy({ dryRun: true })).rejects.toThrow('could not create the topic t: refused')
  }))

test('a target that rejects the retention of the source needs --no-config-check', () =>
  playCopies(async ({ source, target, copy, output }) => {
    await source.create('t', { 'retention.ms': '-1' })
    refuseCreation(target, 'INVALID_CONFIG', 'retention.ms')
    await expect(copy()).rejects.toThrow("new rejects the source's value")
    expect(target.has('t')).toBe(false)
    expect(await copy({ configCheck: false })).toBe(true)
    expect(output).toContainEqual(expect.stringMatching(/^warning: .*can delete records/))
  }))

test('a copy continues in a topic that another one creates during its plan', () =>
  play(async ({ target, copy }) => {
    target.before('CreateTopics', () => target.create('t'))
    expect(await copy()).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  }))

test.each(['withholds', 'masks'])(
  "a new topic doesn't rely on defaults that the target %s",
  (how) =>
    play(async ({ target, copy }) => {
      let created: unknown
      target.rewrite(createTopics, ({ topics: [topic] }, request) => {
        topic!.configs = how === 'masks' ? topic!.configs!.map((c) => ({ ...c, value: null })) : []
        if (topic!.name === 't' && !request.validateOnly) created = request.topics![0]!.configs
      })
      expect(await copy()).toBe(true)
      expect(created).toContainEqual({ name: 'retention.ms', value: week })
      expect(created).toContainEqual({ name: 'cleanup.policy', value: 'delete' })
    }, shortRetention),
)

test.each<[string, Error | ErrorName | null, string | null]>([
  ['is overridden', null, null],
  [
    "stops the copy if it can't be changed",
    'POLICY_VIOLATION',
    `--add-config retention.ms=${week}`,
  ],
  ["doesn't hide a bug", bug, bug.message],
])("a broker's retention that is shorter than the controller's %s", (_, error, message) =>
  play(async ({ target, copy, output }) => {
    target.rewrite(createTopics, ({ topics }) => {
      for (const config of topics[0]!.configs!)
        if (config.name === 'retention.ms') config.value = week
    })
    if (error === null) {
      expect(await copy()).toBe(true)
      expect(output).toContain(`Set retention.ms=${week} for t.`)
      expect(await target.readConfigs('t')).toMatchObject({ 'retention.ms': week })
      return
    }
    fail(target, 'IncrementalAlterConfigs', error)
    const copied = expect(copy()).rejects
    await (error === bug ? copied.toBe(bug) : copied.toThrow(message!))
    expect(await target.readValues('t')).toEqual([])
  }, shortRetention),
)

test.each([
  ['only --keep needs', { keep: true }, {}],
  [
    '--keep needs without a config check',
    { keep: true, configCheck: false },
    { 'max.message.bytes': '9999999' },
  ],
])("a rejected config that %s isn't blamed on the source", (_, options, configs) =>
  playCopies(async ({ source, target, copy }) => {
    await source.create('t', configs)
    await target.create('t')
    fail(target, 'IncrementalAlterConfigs', 'POLICY_VIOLATION')
    await expect(copy(options)).rejects.toMatchObject({ error: 'POLICY_VIOLATION' })
  }),
)

test("a journal that expires stops the copy if its configs can't be changed", () =>
  play(async ({ target, copy }) => {
    await target.create(journalTopic)
    fail(target, 'IncrementalAlterConfigs', 'POLICY_VIOLATION')
    await expect(copy()).rejects.toThrow('would delete the progress of the copy')
    fail(target, 'IncrementalAlterConfigs', bug)
    await expect(copy()).rejects.toBe(bug)
    expect(target.has('t')).toBe(false)
  }))

test('a copy needs its partitions, whoever adds them', () =>
  playCopies(async ({ source, target, copy }) => {
    await source.create('t', {}, 2)
    await source.write('t', [{ value: 'a', partition: 1 }])
    await target.create('t')
    const add = () => createPartitions(target.cluster, new Map([['t', { count: 2 }]]))
    expect(await copy(afterPlan(add))).toBe(true)
    expect(await target.readValues('t', 1)).toEqual(['a'])
    await target.create('u')
    target.rewrite(createPartitionsApi, ({ results }) => {
      results[0]!.errorCode = code('POLICY_VIOLATION')
    })
    const copied = copy({ one: { topic: 't', name: 'u' } })
    await expect(copied).rejects.toMatchObject({ error: 'POLICY_VIOLATION' })
  }))

test('a target with more partitions only matters once keyed records would start a copy', () =>
  playCopies(async ({ source, target, copy, output }) => {
    await source.create('t')
    await target.create('t', {}, 2)
    const warning = containing('different partition')
    expect(await copy()).toBe(true)
    expect(output).not.toContainEqual(warning)
    await source.write('t', ['a'])
    expect(await copy()).toBe(true)
    await source.write('t', [{ key: 'k', value: 'b' }])
    expect(await copy()).toBe(true)
    expect(output).toContainEqual(warning)
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  }))

test.each<[ErrorName, string]>([
  ['UNKNOWN_MEMBER_ID', 'it has active members there. Stop them, then copy again.'],
  ['NON_EMPTY_GROUP', 'it has active members there. Stop them, then copy again.'],
  ['OFFSET_METADATA_TOO_LARGE', 'The metadata field of the offset request was too large.'],
])('a copy is incomplete if a commit fails with %s', (error, reason) =>
  play(async ({ target, copy, output }) => {
    target.rewrite(offsetCommit, ({ topics }) => {
      topics[0]!.partitions[0]!.errorCode = code(error)
    })
    expect(await copy()).toBe(false)
    expect(output).toContain(`warning: group g keeps its offsets in new: ${reason}`)
  }),
)

const failListing = (side: TestCluster) =>
  side.rewrite(listGroups, (response) => {
    Object.assign(response, { errorCode: code('UNKNOWN_SERVER_ERROR'), groups: [] })
  })
const failOffsets = (side: TestCluster) =>
  side.rewrite(offsetFetch, ({ groups }) => {
    Object.assign(groups[0]!, { errorCode: code('GROUP_AUTHORIZATION_FAILED'), topics: [] })
  })
const failPartition = (side: TestCluster) =>
  side.rewrite(offsetFetch, ({ groups }) => {
    const failure = { errorCode: code('UNKNOWN_SERVER_ERROR'), committedOffset: -1n }
    Object.assign(groups[0]!.topics[0]!.partitions[0]!, failure)
  })

test.each([
  ['source', 'list its groups', failListing],
  ['target', 'list its groups', failListing],
  ['source', "return a group's offsets", failOffsets],
  ['target', "return a group's offsets", failOffsets],
  ['source', "return one partition's offset", failPartition],
  ['target', "return one partition's offset", failPartition],
] as const)('no group moves, and the copy is incomplete, if the %s fails to %s', (side, _, cause) =>
  play(async (scene) => {
    const { target, copy, output } = scene
    expect(await copy({ groups: false })).toBe(true)
    await target.commit('g', 't', 2n)
    cause(scene[side])
    const isComplete = await copy()
    target.rewrite(offsetFetch, () => {})
    expect(await target.readCommits('g')).toMatchObject([{ offset: 2n }])
    expect(isComplete).toBe(false)
    expect(output).toContainEqual(containing('warning: skipped group'))
  }),
)

test('a partition without a committed offset gets none in the target', () =>
  play(async ({ source, target, copy }) => {
    source.rewrite(offsetFetch, ({ groups }) => {
      groups[0]!.topics[0]!.partitions[0]!.committedOffset = -1n
    })
    expect(await copy()).toBe(true)
    expect(await target.readCommits('g')).toEqual([])
  }))

test('a group moves although an old broker lists no states', () =>
  play(async ({ target, copy }) => {
    expect(await copy({ groups: false })).toBe(true)
    await target.commit('g', 't', 0n)
    target.rewrite(listGroups, ({ groups }) => Object.assign(groups[0]!, { groupState: '' }))
    expect(await copy()).toBe(true)
    expect(await target.readCommits('g')).toMatchObject([{ offset: 1n }])
  }))

test('an interruption after the records leaves groups and quotas alone', () =>
  play(async ({ source, target, copy, output }) => {
    await addQuota(source)
    const interruption = { isRequested: false, wake() {} }
    const interrupt = () => Object.assign(interruption, { isRequested: true })
    const later = afterPlan(async () => source.before('ListGroups', interrupt))
    expect(await copy({ one: null, interruption, ...later })).toBe(false)
    expect(await target.readValues('t')).toEqual(['a', 'b'])
    expect([await target.readCommits('g'), await readQuotas(target.cluster)]).toEqual([[], []])
    expect(output.at(-1)).toContain('run the same command to resume')
  }))

test('an interrupted copy with --again resumes without it', () =>
  play(async ({ target, copy, output }) => {
    const interruption = { isRequested: true, wake() {} }
    expect(await copy({ again: true, interruption })).toBe(false)
    expect(output.at(-1)).toContain('run the same command without --again')
    expect(await copy()).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  }))

test('--again forgets an earlier copy even if no record is selected', () =>
  play(async ({ source, target, copy }) => {
    expect(await copy()).toBe(true)
    const slice = { from: source.clock.now() + 1000 }
    expect(await copy({ again: true, slice, groups: false })).toBe(true)
    expect(await copy({ groups: false })).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'b', 'a', 'b'])
  }))

test.each<['source' | 'target', string, skipped: number, isComplete: boolean, string]>([
  ['source', 'DescribeClientQuotas', 0, true, 'the quotas: old returned an error: refused'],
  ['target', 'DescribeClientQuotas', 0, false, 'the quotas: new returned an error: refused'],
  ['target', 'AlterClientQuotas', 0, false, 'ann: new returned an error: refused'],
  ['target', 'AlterClientQuotas', 1, false, 'warning: new rejected'],
])(
  'a copy brings everything but the quotas if the %s refuses %s',
  (side, api, skipped, isComplete, text) =>
    play(async (scene) => {
      const { source, target, copy, output } = scene
      await addQuota(source)
      fail(scene[side], api, 'CLUSTER_AUTHORIZATION_FAILED', skipped)
      expect(await copy({ one: null })).toBe(isComplete)
      expect(output).toContainEqual(containing(text))
      expect(await readQuotas(target.cluster)).toEqual([])
      expect(await target.readCommits('g')).toMatchObject([{ offset: 1n }])
    }),
)

test('each copy fails while the target refuses a group config, unless groups are left out', () =>
  play(
    async ({ source, target, copy, output }) => {
      const wanted = new Map([['consumer.session.timeout.ms', '50000']])
      const group = { type: 'group', name: 'g' } as const
      await (await configChange(source.cluster, group, { wanted, present: undefined }))!.apply()
      await source.wait()
      for (const _run of ['first', 'second']) {
        expect(await copy({ one: null })).toBe(false)
        expect(output.at(-1)).toMatch(
          /is incomplete:\nthe configs of group g: new returned an error/,
        )
      }
      expect(await target.readValues('t')).toEqual(['a', 'b'])
      expect(await copy({ one: null, groups: false })).toBe(true)
    },
    {
      target: {
        'group.consumer.session.timeout.ms': '45000',
        'group.consumer.max.session.timeout.ms': '45000',
      },
    },
  ))

test('a copy without anything else to copy fails if the target refuses a quota', () =>
  play(async ({ source, target, copy }) => {
    expect(await copy({ one: null, groups: false })).toBe(true)
    await addQuota(source)
    fail(target, 'AlterClientQuotas', 'CLUSTER_AUTHORIZATION_FAILED')
    expect(await copy({ one: null, groups: false, yes: false })).toBe(false)
  }))

test.each(['DescribeClientQuotas', 'DescribeAcls'])(
  "a timeout of %s stops the copy, because it isn't a refusal",
  (api) =>
    play(async ({ source, copy }) => {
      const timeOut = () => {
        source.before(api, timeOut)
        throw new KafkaError('REQUEST_TIMED_OUT')
      }
      source.before(api, timeOut)
      await expect(copy({ one: null })).rejects.toMatchObject({ error: 'REQUEST_TIMED_OUT' })
    }),
)

test.each<[string, object, string]>([
  [
    'is out of range although nothing was deleted',
    { errorCode: code('OFFSET_OUT_OF_RANGE') },
    'was rolled back or lost records',
  ],
  ['is denied', { errorCode: code('TOPIC_AUTHORIZATION_FAILED') }, 'authorized'],
  ['stays empty', {}, 'no records'],
])('a copy fails if each fetch %s', (_, change, message) =>
  play(async ({ simulation, source, target, copy }) => {
    const breakFetches = async () =>
      source.rewrite(fetch, ({ responses }) => {
        // Otherwise a minute takes thousands of fetches.
        if (!('errorCode' in change)) simulation.net.slowMs = 1000
        for (const partition of responses.flatMap(({ partitions }) => partitions)) {
          Object.assign(partition, { records: null, ...change })
        }
      })
    await expect(copy(afterPlan(breakFetches))).rejects.toThrow(message)
    simulation.net.slowMs = 0
    expect(await target.readCommits('g')).toEqual([])
  }),
)

test.each<[string, object, string]>([
  [
    'rejects the records',
    { errorCode: code('INVALID_RECORD'), errorMessage: 'invalid' },
    'warning: new rejected records for t: invalid',
  ],
  [
    "doesn't return their offsets",
    { baseOffset: -1n },
    'error: the target did not return the new offsets',
  ],
])('nothing is committed if the target %s', (_, change, line) =>
  play(async ({ target, copy, output }) => {
    target.rewrite(produce, ({ responses }) =>
      Object.assign(responses[0]!.partitionResponses[0]!, change),
    )
    expect(await copy({ groups: false }).catch(() => false)).toBe(false)
    expect(output).toContain(line)
    expect([await target.readValues('t'), await target.readValues(journalTopic)]).toEqual([[], []])
  }),
)

test('only the offsets inside the ranges count as older than a time', () =>
  playCopies(async ({ source }) => {
    const start = source.clock.now() - 100
    await source.write(
      't',
      [0, 1, 2, 3, 4].map((ms) => ({ value: 'v', timestamp: start + ms })),
    )
    const ranges = [{ topic: 't', partition: 0, start: 1n, end: 3n }]
    const counts = []
    for (const ms of [0, 1, 2, 3, 4, 5])
      counts.push(await countOffsetsBefore(source.cluster, ranges, start + ms))
    expect(counts).toEqual([0n, 0n, 1n, 2n, 2n, 2n])
    expect(await countOffsetsBefore(source.cluster, [], start)).toBe(0n)
  }))
