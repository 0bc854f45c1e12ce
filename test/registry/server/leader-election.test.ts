/** Confluent's registries read the same JSON, and must come to the same leader. */
import { expect, test } from 'vitest'
import { assignmentFor, leaderIn } from '../../../src/registry/server/leader-election.ts'

const member = (memberId: string, port: number, more: object = {}) => {
  const identity = { version: 1, host: 'h', port, master_eligibility: true, scheme: 'http' }
  return { memberId, metadata: Buffer.from(JSON.stringify({ ...identity, ...more })) }
}

test.each([
  {
    name: 'the smallest address leads if nobody does',
    members: [member('a', 8082), member('b', 8081)],
    leader: 'b',
  },
  {
    name: 'the leader goes on leading',
    members: [member('a', 8082, { leader: true }), member('b', 8081, { leader: false })],
    leader: 'a',
  },
  {
    name: 'a registry that may not lead does not',
    members: [member('a', 8081, { master_eligibility: false }), member('b', 8082)],
    leader: 'b',
  },
  {
    name: 'a member that is no registry does not lead',
    members: [{ memberId: 'a', metadata: Buffer.from([0, 1]) }, member('b', 8081)],
    leader: 'b',
  },
  { name: 'nobody leads', members: [member('a', 1, { master_eligibility: false })], leader: null },
])('$name', ({ members, leader }) => {
  const assignments = assignmentFor(members)
  expect(assignments.map(({ memberId }) => memberId)).toEqual(members.map((each) => each.memberId))
  for (const { assignment } of assignments) {
    expect(leaderIn(assignment)?.memberId ?? null).toBe(leader)
  }
})

test('registries with the same address have no leader', () => {
  const { metadata } = member('a', 8081)
  const identity = JSON.parse(metadata.toString())
  const assignment = { version: 1, error: 1, master: 'a', master_identity: identity }
  expect(leaderIn(Buffer.from(JSON.stringify(assignment)))).toBeNull()
})
