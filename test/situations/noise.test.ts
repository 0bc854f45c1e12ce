/** Adds unrelated activity to the recorded situations, which must not change their findings. */
import { expect, test } from 'vitest'
import { isDeparture, type MemberEvent } from '../../src/inspect/groups/churn.ts'
import { timesText } from '../../src/inspect/why/cause.ts'
import { diagnose } from '../../src/inspect/why/diagnose.ts'
import type { Facts } from '../../src/inspect/why/facts.ts'
import { SeededRandom } from '../sim/random.ts'
import { situations } from './catalogue.ts'
import { describeFinding, loadRecording } from './judge.ts'

const seeds = Number(process.env.JACKDAW_SEEDS ?? 4)
const recordings = situations.map((situation) => ({
  ...situation,
  facts: loadRecording(situation.name, 'jackdaw')!,
}))
// No neighbour could work on a broker that advertises a closed port.
const named = recordings.filter(
  ({ facts, needs }) => facts.asked !== null && needs !== 'closed-port',
)
// A failed login names no topic, so it's rightly offered to anybody who misses a client.
const neighbours = recordings.filter(({ needs }) => needs === undefined)

/** Another situation's clients on the same broker, some with the same default client IDs. */
function addNeighbour(facts: Facts, other: Facts, idOffset: number): Facts {
  const shiftMs = facts.now - other.now
  const { connections, refusals } = JSON.parse(
    JSON.stringify(other.timelines![0]),
    (key, value) => {
      if (key === 'id' || key === 'connectionId') return value + idOffset
      if (key === 'times') return value.map((at: number) => at + shiftMs)
      return key.endsWith('At') && value > 0 ? value + shiftMs : value
    },
  )
  const [first, ...rest] = facts.timelines!
  const merged = {
    ...first!,
    connections: [...first!.connections, ...connections],
    refusals: [...first!.refusals, ...refusals],
  }
  return { ...facts, timelines: [merged, ...rest] }
}

/** A member that joins, causes two rebalances and leaves, just before the group's first one. */
function addVisitor(facts: Facts, random: SeededRandom): Facts {
  const groups = facts.groups.map((group) => {
    const [first] = group.events
    if (first === undefined) return group
    const at = first.at - 1000 - random.below(20_000)
    const kinds = ['joined', 'rebalance-began', 'assigned', 'left', 'rebalance-began', 'emptied']
    const visit = kinds.map((kind, index) => ({
      at: at + index,
      kind,
      name: 'visitor',
      memberId: 'visitor-1',
    }))
    return { ...group, events: [...visit, ...group.events] }
  })
  return { ...facts, groups }
}

const describeAll = (facts: Facts) => {
  const { causes, notes, news } = diagnose(facts)
  return { causes: causes.map(describeFinding), notes: notes.map(describeFinding), news }
}

test.each(named)(
  "other groups and earlier members don't change the findings of $name",
  ({ name, facts }) => {
    const expected = describeAll(facts)
    for (let seed = 0; seed < seeds; seed++) {
      const random = new SeededRandom(seed * 1000 + named.findIndex((known) => known.name === name))
      const others = neighbours.filter((other) => other.name !== name && random.chance(0.05))
      const noisy = others.reduce(
        (all, other, index) => addNeighbour(all, other.facts, (index + 1) * 1e6),
        addVisitor(facts, random),
      )
      expect(describeAll(noisy), `seed ${seed}, with ${others.map((other) => other.name)}`).toEqual(
        expected,
      )
    }
  },
)

test.each(recordings.filter(({ cause }) => cause === 'fails-on-record'))(
  "the counts in $name are the client's own, while other members come and go",
  ({ facts }) => {
    const group = facts.groups[0]!
    const fetches = facts
      .timelines!.flatMap(({ connections }) => connections)
      .flatMap(({ activities }) =>
        activities.flatMap(({ kind, steps }) => (kind === 'fetch' ? steps : [])),
      )
      .filter(({ from, to }) => from === 17 && to > from)
    const since = Math.min(...fetches.map(({ firstAt }) => firstAt))
    const departures = group.events.filter((event) => isDeparture(event) && event.at > since).length
    for (let seed = 0; seed < seeds; seed++) {
      const random = new SeededRandom(seed)
      const visits = Array.from({ length: 1 + random.below(5) }, (_, index): MemberEvent[] => {
        const at = since + random.below(facts.now - since)
        const visitor = { name: 'visitor', memberId: `visitor-${index}` }
        return ['joined', 'left', 'rebalance-began', 'assigned'].map((kind) => ({
          at,
          kind,
          ...visitor,
        }))
      })
      const events = [...group.events, ...visits.flat()].sort((a, b) => a.at - b.at)
      const [line] = diagnose({ ...facts, groups: [{ ...group, events }] }).causes[0]!.evidence
      expect(line, `seed ${seed}`).toContain(`${timesText(fetches.length)} in the last`)
      expect(line, `seed ${seed}`).toContain(
        departures === 0 ? 'without leaving' : `left the group ${timesText(departures)}`,
      )
    }
  },
)

test.each(recordings.filter(({ cause }) => cause === null))(
  'a partition without an owner takes away the all-clear of $name',
  ({ facts }) => {
    const groups = facts.groups.map((group) => {
      const { partitions } = group.detail
      const unowned = {
        ...partitions[0]!,
        partition: 99,
        committed: null,
        lag: 5n,
        memberId: null,
        clientId: null,
      }
      return { ...group, detail: { ...group.detail, partitions: [...partitions, unowned] } }
    })
    const { causes, notes, news } = diagnose({ ...facts, groups })
    expect(causes.length + notes.length).toBeGreaterThan(0)
    if (groups.length > 0) expect(news).toBe('No definite problem found.')
  },
)
