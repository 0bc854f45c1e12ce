/** A hint keeps what the user has named, and a line's own error wins if it says more. */
import { expect, test } from 'vitest'
import { correct } from '../../../src/cli/program/guesses/correct.ts'
import { scriptedMachine } from '../machine.ts'

const elect = 'jackdaw leader-election --election-type preferred'
const onlyLocal = { command: null, notes: [expect.stringContaining('only reads local files')] }

test.each([
  ['topics describe orders --key Mina Park', null, 'its own error suggests quotes'],
  [
    'topic show orders --key Mina Park',
    { command: "jackdaw topics describe orders --key 'Mina Park'" },
    'the second word belongs to the key',
  ],
  [
    'topic show --key Mina orders',
    { command: 'jackdaw topics describe orders --key Mina' },
    'nothing else names the topic',
  ],
  [
    'elect --topic orders',
    { command: `${elect} --partition PARTITION --topic orders` },
    'the topic stays',
  ],
  [
    'elect leader --topic orders --partition 1',
    { command: `${elect} --topic orders --partition 1` },
    'the partition stays too',
  ],
  ['dump-log --topic t --cluster prod', onlyLocal, 'it has no address'],
  ['segments t --bootstrap-server localhost:9092', onlyLocal, 'dump-log has no address'],
  [
    'acls --authorizer-properties zookeeper.connect=localhost:2181 --add --topic t',
    null,
    'its own error names --bootstrap-server',
  ],
  ['acls --bogus x --remove --topic t', null, 'the user has chosen the action'],
  [
    'acl list --remove --topic t',
    { command: null, notes: ['With --remove, "jackdaw acls" would do something else.'] },
    'the verb only lists',
  ],
])('jackdaw %s gets %j, because %s', async (line, expected, _why) => {
  const correction = await correct(line.split(' '), scriptedMachine())
  if (expected === null) expect(correction).toBeNull()
  else expect(correction).toMatchObject(expected)
})
