/** The voters of a local cluster, for each number of brokers, and the steps to change them. */
import { expect, test } from 'vitest'
import { type Electorate, voterSteps, votersWanted } from '../../src/cluster/voters.ts'

test('the number of voters is odd, and at most five', () => {
  const wanted = [1, 2, 3, 4, 5, 6, 7, 8, 9].map(votersWanted)
  expect(wanted).toEqual([1, 1, 3, 3, 5, 5, 5, 5, 5])
})

const leaderId = 1
const add = (id: number) => ({ kind: 'add', id })
const remove = (id: number) => ({ kind: 'remove', id })

test.each([
  {
    voters: [1],
    able: [1, 2],
    steps: [],
    why: 'two voters would survive no more failures than one',
  },
  {
    voters: [1],
    able: [1, 2, 3],
    steps: [add(2), add(3)],
    why: 'three voters survive one failure',
  },
  {
    voters: [1, 2, 3],
    able: [1, 2, 3, 4],
    steps: [],
    why: 'four voters would survive no more failures than three',
  },
  {
    voters: [1, 2, 3],
    able: [1, 2, 3, 4, 5],
    steps: [add(4), add(5)],
    why: 'five voters survive two failures',
  },
  { voters: [1, 2], able: [1, 2, 3], steps: [add(3)], why: 'an interrupted change is completed' },
  { voters: [1, 2, 3], able: [1, 3], steps: [], why: 'a voter that is down stays a voter' },
])('steps after a broker was added: $why', ({ voters, able, steps }) => {
  expect(voterSteps({ voters, able, leaderId })).toEqual(steps)
})

test.each([
  {
    voters: [1, 2, 3],
    able: [1, 2, 3, 4],
    leaving: 2,
    steps: [add(4), remove(2)],
    why: 'another broker becomes a voter first',
  },
  {
    voters: [1, 2, 3],
    able: [1, 2, 3],
    leaving: 3,
    steps: [remove(3), remove(2)],
    why: 'of two remaining brokers, only the leader votes',
  },
  {
    voters: [1, 2, 3],
    able: [1, 2, 3],
    leaving: 1,
    steps: [remove(1), remove(3)],
    why: 'the leader can be removed',
  },
  {
    voters: [1],
    able: [1, 2],
    leaving: 2,
    steps: [],
    why: 'a broker that does not vote needs no step',
  },
  {
    voters: [1],
    able: [1, 2],
    leaving: 1,
    steps: [add(2), remove(1)],
    why: 'another broker replaces the only voter',
  },
  {
    voters: [1, 2, 3],
    able: [1, 3],
    leaving: 3,
    steps: [remove(2), remove(3)],
    why: 'an absent voter goes before the leaving one',
  },
  {
    voters: [1, 2, 3, 4, 5],
    able: [1, 3, 4, 5],
    leaving: 3,
    steps: [remove(2), remove(3)],
    why: 'an absent voter is spare before a running one',
  },
  {
    voters: [1, 2],
    able: [1, 2, 3],
    leaving: 3,
    steps: [remove(2)],
    why: 'a repeated removal takes the step that the interrupted one left',
  },
  {
    voters: [1],
    able: [1],
    leaving: 1,
    steps: null,
    why: 'the only voter stays while no connected broker can replace it',
  },
])('steps before a broker is removed: $why', ({ voters, able, leaving, steps }) => {
  expect(voterSteps({ voters, able, leaderId, leaving })).toEqual(steps)
})

test('a voter that is starting counts towards the majority, but is the first present spare', () => {
  const electorate = { voters: [1, 2, 3], able: [3], unknown: [1], leaderId: 3, leaving: 2 }
  expect(voterSteps(electorate)).toEqual([remove(2), remove(1)])
})

test('a start rounds down the even number of voters that an interrupted removal has left', () => {
  const electorate = { voters: [1, 2, 3, 4], able: [1, 2, 3, 4], leaderId: 4 }
  expect(voterSteps({ ...electorate, isUnfinished: true })).toEqual([remove(3)])
  expect(voterSteps(electorate), 'the user has chosen these').toEqual([])
})

const listSubsets = (ids: readonly number[]): number[][] =>
  ids.reduce<number[][]>((all, id) => all.flatMap((some) => [some, [...some, id]]), [[]])

/** Every choice of voters, connected brokers, leader and leaving broker. The leader may be absent. */
function* listElectorates(size: number): Generator<Electorate> {
  const ids = Array.from({ length: size }, (_, index) => index + 1)
  const subsets = listSubsets(ids)
  for (const voters of subsets)
    for (const able of subsets)
      for (const leader of voters)
        for (const leaving of [undefined, ...ids]) yield { voters, able, leaderId: leader, leaving }
}

/** Returns the first rule that the plan breaks. */
function findFlaw(electorate: Electorate): string | null {
  const { able, leaving } = electorate
  const hasMajority = (ids: readonly number[]) =>
    2 * ids.filter((id) => able.includes(id)).length > ids.length
  const steps = voterSteps(electorate)
  let { voters } = electorate
  // No order at all is safe without a majority, or without a connected broker that stays.
  const isPossible = hasMajority(voters) && able.some((id) => id !== leaving)
  if (steps === null) return isPossible ? 'refused although an order is safe' : null
  if (!isPossible) return 'accepted although no order is safe'
  for (const { kind, id } of steps) {
    if (voters.includes(id) === (kind === 'add')) return `can't ${kind} ${id}`
    if (kind === 'add' && !able.includes(id)) return `adds the absent ${id}`
    voters = kind === 'add' ? [...voters, id] : voters.filter((voter) => voter !== id)
    if (!hasMajority(voters)) return `no majority of ${voters}`
  }
  if (leaving === undefined)
    return steps.some(({ kind }) => kind === 'remove') ? 'an addition removes a voter' : null
  if (voters.includes(leaving)) return 'the leaving broker still votes'
  if (voters.length % 2 === 0) return `ends with the even ${voters}`
  const dismissesConnected = steps.some(
    ({ kind, id }) => kind === 'remove' && id !== leaving && able.includes(id),
  )
  const keepsAbsent = voters.some((id) => !able.includes(id))
  return dismissesConnected && keepsAbsent ? 'dismisses a connected voter before an absent' : null
}

// The voters include every even number, so this also covers each repetition of an interrupted plan.
test.each([2, 3, 4, 5, 6, 7])(
  'on %i brokers, a plan keeps a connected majority at every step, and is only refused if none can',
  (size) => {
    const examples = new Map<string, Electorate>()
    let count = 0
    for (const electorate of listElectorates(size)) {
      count++
      const flaw = findFlaw(electorate)
      if (flaw !== null && !examples.has(flaw)) examples.set(flaw, electorate)
    }
    expect(examples).toEqual(new Map())
    expect(count).toBe(size * 2 ** (2 * size - 1) * (size + 1))
  },
)
