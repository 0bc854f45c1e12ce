import { expect, test } from 'vitest'
import { parseProperties } from '../../../src/base/properties.ts'
import { pinDifferences } from '../../../src/operations/effective-settings.ts'
import { findShorterGroupRetention, planTopic } from '../../../src/operations/graduate/retention.ts'
import { findStricterConfigs } from '../../../src/operations/verify/replicas.ts'

const defaults = `cleanup.policy=delete retention.ms=700 retention.bytes=-1 max.message.bytes=100
delete.retention.ms=10 min.compaction.lag.ms=0 message.timestamp.type=CreateTime`

const parse = (text: string) => parseProperties(`${defaults} ${text}`.replaceAll(' ', '\n'))

test.each<[string, string[], string[], Record<string, string>, string[]]>([
  ['both sides agree', [''], [''], {}, []],
  ['the old broker keeps records forever', ['retention.ms=-1'], [''], { 'retention.ms': '-1' }, []],
  [
    'only the second old broker keeps more',
    ['', 'retention.ms=900'],
    ['retention.ms=1'],
    { 'retention.ms': '900' },
    [],
  ],
  [
    'only the second new broker limits the size',
    [''],
    ['', 'retention.bytes=5'],
    { 'retention.bytes': '-1' },
    [],
  ],
  ['the new broker compacts', [''], ['cleanup.policy=compact'], { 'cleanup.policy': 'delete' }, []],
  [
    'the new broker deletes a compacted topic',
    ['cleanup.policy=compact'],
    ['cleanup.policy=compact,delete'],
    { 'cleanup.policy': 'compact' },
    [],
  ],
  [
    'the new broker takes smaller batches and sets timestamps',
    [''],
    ['max.message.bytes=9 message.timestamp.type=LogAppendTime'],
    { 'max.message.bytes': '100', 'message.timestamp.type': 'CreateTime' },
    [],
  ],
  [
    'the new broker keeps more',
    [''],
    ['retention.ms=-1 max.message.bytes=200'],
    {},
    ['retention.ms'],
  ],
])('the pins satisfy the verifier when %s', (_, old, added, pinned, gains) => {
  const [sources, targets] = [old.map(parse), added.map(parse)]
  const plan = planTopic(sources, targets)
  expect(pinDifferences(plan.pins)).toEqual(pinned)
  expect(plan.gains.map(({ name }) => name)).toEqual(gains)
  expect(plan.conflicts).toEqual([])
  const verify = (overrides: [string, string][]) =>
    sources.flatMap((source) =>
      targets.flatMap((target) => findStricterConfigs(source, new Map([...target, ...overrides]))),
    )
  expect(new Set(verify([]).map((fault) => fault.split('=')[0]))).toEqual(
    new Set(Object.keys(pinned)),
  )
  expect(verify(Object.entries(pinned))).toEqual([])
})

test('old brokers with different cleanup policies are a conflict', () => {
  const sources = [parse(''), parse('cleanup.policy=compact')]
  expect(planTopic(sources, [parse('')]).conflicts).toEqual(['cleanup.policy'])
})

test('a node that expires committed offsets sooner than any old broker is named', () => {
  const node = (name: string, text = '') => ({ name, configs: parseProperties(text) })
  const patient = node('patient', 'offsets.retention.minutes=20000')
  expect(findShorterGroupRetention([node('usual'), patient], [node('new'), patient])).toEqual([
    'new: committed offsets would expire sooner; set offsets.retention.minutes=20000',
  ])
})
