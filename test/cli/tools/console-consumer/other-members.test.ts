import { expect, test } from 'vitest'
import { waitingText } from '../../../../src/cli/tools/console-consumer/other-members.ts'

test.each([
  [1, null],
  [2, 'group g has another member. A member that was killed keeps its partitions until'],
  [3, 'group g has 2 other members.'],
])('a consumer without partitions in a group of %i members explains why', (count, text) => {
  const how = { groupId: 'g', sessionTimeoutMs: 45_000 }
  const said = waitingText(Array(count).fill({}), how)
  if (text === null) expect(said).toBeNull()
  else expect(said).toContain(text)
})
