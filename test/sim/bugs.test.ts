/**
 * Checks that the simulations find planted bugs. `npm run simulate -- --bugs` plays all of them.
 */

import { expect, test } from 'vitest'
import { runsAll } from '../support/level.ts'
import { bugs } from './bugs.ts'
import { hunt, planted } from './plant.ts'

const seeds = 150
/** These take milliseconds, and only a third of them change the voters. */
const raftSeeds = 500
const quick = [
  'half of the voters count as a majority',
  'a leader acknowledges a record before its followers have it',
  'a coordinator does not wait until a member has given partitions back',
  'a follower changes a byte of what it copies',
  'a follower joins the ISR without a flush',
  'a broker keeps the replicas of a deleted topic',
  'a compaction continues with the keys of truncated records',
  'a fetch to an old leader has the epoch of the new one',
  'the notes of a clean stop count for a log that was copied since',
  'a controller describes configurations before it has all metadata',
  'a coordinator answers before it has read its log',
  'the parts of a split batch have the same sequence number',
  'a share group is told of an acknowledgement before it is written',
]
const hunted = runsAll ? bugs : bugs.filter(({ name }) => quick.includes(name))

test.each(bugs)('the code has the rule that this bug removes: $name', (bug) => {
  expect(planted(bug)).toContain(bug.to)
})

test.for(hunted)(
  'a simulation finds this bug: $name',
  { tags: 'slow', timeout: 900_000 },
  async (bug) => {
    expect(await hunt(bug, bug.sim === 'raft' ? raftSeeds : seeds)).not.toBeNull()
  },
)
