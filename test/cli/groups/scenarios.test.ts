import { expect, test } from 'vitest'
import { playScenario, type Scene } from '../../../src/cli/groups/reset/scenarios.ts'
import { resetTime } from '../../../src/cli/groups/reset/time.ts'
import { parseTopicArguments } from '../../../src/cli/groups/reset/topic-arguments.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { consumerGroupsDeclaration } from '../../../src/cli/tools/consumer-groups/declaration.ts'
import { scriptedMachine } from '../machine.ts'

// The log has the offsets 10 to 19, and 15 is committed. Record 12 is the first one from time 1000
// on.
function scene(): Scene & { said: string[]; warned: string[] } {
  const said: string[] = []
  const warned: string[] = []
  const at = (offset: bigint) => async () => new Map([['t-0', offset]])
  return {
    said,
    warned,
    earliest: at(10n),
    latest: at(20n),
    atTime: async (_partitions, time) => new Map(time <= 1000n ? [['t-0', 12n]] : []),
    committed: async () => new Map([['t-0', { offset: 15n, leaderEpoch: null }]]),
    time: () => 0,
    say: (text) => said.push(text),
    warn: (text) => warned.push(text),
  }
}

const partitions = [{ topic: 't', partition: 0 }]

test.each([
  { line: '--to-earliest', offset: 10n, why: 'the start of the log' },
  { line: '--to-latest', offset: 20n, why: 'the end of the log' },
  { line: '--to-current', offset: 15n, why: 'the committed offset' },
  { line: '--to-offset 13', offset: 13n, why: 'this offset' },
  { line: '--to-offset 99', offset: 20n, why: 'at most the end of the log' },
  { line: '--to-offset -5', offset: 10n, why: 'at least the start of the log' },
  { line: '--shift-by 2', offset: 17n, why: 'forward' },
  { line: '--shift-by -2', offset: 13n, why: 'back' },
  { line: '--shift-by -20', offset: 10n, why: 'back, at most to the start of the log' },
  {
    line: '--to-datetime 1970-01-01T00:00:01.000',
    offset: 12n,
    why: 'the first record from this time on',
  },
  { line: '--to-datetime 1970-01-01T00:00:02.000', offset: 20n, why: 'there is no later record' },
  { line: '--by-duration PT1M', offset: 12n, why: 'the first record of the last minute' },
])('$line gives $offset: $why', async ({ line, offset }) => {
  const options = parse(line.split(' '), consumerGroupsDeclaration.options)
  const machine = scriptedMachine()
  const clock = { ...machine.clock, now: () => 61_000 }
  const time = () => resetTime(options, { ...machine, clock })
  expect(await playScenario(options, partitions, { ...scene(), time })).toEqual([
    { topic: 't', partition: 0, offset },
  ])
})

test("--to-current without committed offsets keeps the order of Kafka's tool", async () => {
  const topic = 'seed-10128'
  const ends = new Map([1, 2].map((partition) => [`${topic}-${partition}`, 9n]))
  const stage = { ...scene(), committed: async () => new Map(), latest: async () => ends }
  const options = parse(['--to-current'], consumerGroupsDeclaration.options)
  const named = [1, 2].map((partition) => ({ topic, partition }))
  const targets = await playScenario(options, named, stage)
  expect(targets!.map(({ partition }) => partition)).toEqual([2, 1])
})

test('an offset outside the log is moved into it, with a warning', async () => {
  const stage = scene()
  await playScenario(
    parse(['--to-offset', '99'], consumerGroupsDeclaration.options),
    partitions,
    stage,
  )
  expect(stage.warned).toEqual([
    'New offset (99) is higher than latest offset for topic partition t-0. Value will be set to 20',
  ])
})

test('--shift-by is refused for a partition without a committed offset', async () => {
  const stage = { ...scene(), committed: async () => new Map() }
  const options = parse(['--shift-by', '1'], consumerGroupsDeclaration.options)
  await expect(playScenario(options, partitions, stage)).rejects.toThrow(
    'Cannot shift offset for partition t-0 since there is no current committed offset',
  )
})

test('without a scenario there are no new offsets', async () => {
  expect(
    await playScenario(parse([], consumerGroupsDeclaration.options), partitions, scene()),
  ).toBeNull()
})

test.each([
  { texts: ['a'], partitions: [], topics: ['a'] },
  {
    texts: ['a:0,2'],
    partitions: [
      { topic: 'a', partition: 0 },
      { topic: 'a', partition: 2 },
    ],
    topics: [],
  },
  { texts: ['a:0', 'b'], partitions: [{ topic: 'a', partition: 0 }], topics: ['b'] },
])('--topic $texts names topics and partitions', ({ texts, ...expected }) => {
  expect(parseTopicArguments(texts)).toEqual(expected)
})

test.each([
  ['t:x', "Invalid partition 'x' specified in topic arg 't:x''"],
  ['t:0,,1', "Invalid partition '' specified in topic arg 't:0,,1''"],
  ['t:0:1', "Invalid topic arg 't:0:1', expected topic name and partitions"],
  ['t:', "Invalid topic arg 't:', expected topic name and partitions"],
])('--topic %s is refused: %s', (text, fault) => {
  expect(() => parseTopicArguments([text])).toThrow(fault)
})
