/**
 * The screens of `jackdaw top` as text, in `screens`. `npx vitest run -u` writes them again. Review
 * the changes.
 */
import { afterEach, describe, expect, test } from 'vitest'
import { TopConsole } from '../../../src/cli/top/console.ts'
import type { InputEvent } from '../../../src/cli/top/keys.ts'
import type { Watched } from '../../../src/cli/top/view.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import type { ClusterView, Focus, LocalBrokers } from '../../../src/inspect/types.ts'
import { SimClock } from '../../sim/clock.ts'
import { noSchemas } from '../../support/no-schemas.ts'
import { type Sample, sampleViews } from '../../support/sample-views.ts'

type Given = {
  readonly sample?: Sample
  readonly change?: (view: ClusterView) => Partial<ClusterView>
  readonly size?: readonly [number, number]
}

const shop: Sample = {
  topics: [
    { name: 'orders', partitions: 6 },
    { name: 'payments', partitions: 3 },
    { name: 'shop.events.page-views.v2', partitions: 12 },
    { name: '__consumer_offsets', partitions: 50 },
  ],
  groups: ['billing', 'warehouse', 'reports'],
}

const open: { close(): void }[] = []
afterEach(() => {
  for (const each of open.splice(0)) each.close()
})

function begin({ sample = shop, change = () => ({}), size = [80, 24] }: Given = {}) {
  const views = sampleViews(sample)
  const changed = { ...views.view, ...change(views.view) }
  const focused: Focus[] = []
  const watch: Watched = {
    view: changed,
    isReady: changed.clusterId !== '',
    focus: (focus) => void focused.push(focus),
    refresh: () => {},
    topic: (name) => views.topic(name),
    group: (id) => views.group(id),
    listGroupsOf: (topic) => views.listGroupsOf(topic),
  }
  const done: string[] = []
  const note = (what: string) => async (id: number) => void done.push(`${what} ${id}`)
  const local: LocalBrokers = {
    states: () => [],
    ...{ kill: note('kill'), stop: note('stop'), pause: note('pause') },
    ...{ resume: note('resume'), start: note('start') },
    startAll: async () => void done.push('start all'),
  }
  const clock = new SimClock()
  // No test needs an answer of this cluster, so nothing listens at its address.
  const cluster = new Cluster({ bootstrap: [{ path: '/nowhere' }] })
  const console = new TopConsole({
    ...{ watch, cluster, decoder: noSchemas, local, clock, isUnicode: true },
    redraw: () => {},
    quit: () => done.push('quit'),
  })
  open.push(console, cluster)
  const press = (...keys: string[]) => {
    for (const key of keys) console.take({ kind: 'key', key })
  }
  return {
    press,
    take: (event: InputEvent) => console.take(event),
    lines: () => console.draw(...(size as [number, number])).lines(),
    focused,
    done,
  }
}

const screenFile = (name: string) => `./screens/${name.replaceAll(' ', '-')}.txt`
/** Replaces times of day, which depend on the time zone of the machine. */
const withoutTimes = (lines: readonly string[]) =>
  `${lines.join('\n').replaceAll(/\b\d\d:\d\d:\d\d\b/g, 'hh:mm:ss')}\n`

const longNames: Sample = {
  topics: [
    { name: 'com.example.checkout.orders.confirmed.by-warehouse-and-region.v1', partitions: 3 },
    { name: 'com.example.checkout.orders.confirmed.by-warehouse-and-region.v2', partitions: 3 },
  ],
  groups: ['com.example.checkout.orders.confirmed.by-warehouse.reader-of-the-second-kind'],
}

const withProblems = (...problems: string[]): Partial<ClusterView> => ({
  problems,
  findings: problems.map((text) => ({
    kind: 'no-contact',
    severity: 'problem',
    text,
    commands: [],
  })),
})

const failover = ({ brokers }: ClusterView): Partial<ClusterView> => ({
  controllerId: 3,
  brokers: brokers.map((each) =>
    each.id === 2
      ? { ...each, state: 'stopped', leads: 0, behind: 71, isController: false }
      : { ...each, leads: 35 + (each.id === 3 ? 1 : 0), isController: each.id === 3 },
  ),
  ...withProblems('broker 2 is stopped', '71 of 71 partitions are under-replicated'),
  events: [
    { at: 2000, kind: 'in-sync', text: 'broker 2 fell out of sync on 71 partitions' },
    {
      at: 2000,
      kind: 'leaders',
      text: 'broker 1 leads 12, broker 3 leads 12 partitions, taking over from broker 2',
    },
    { at: 1500, kind: 'controller', text: 'broker 3 took over as controller from broker 2' },
    { at: 1000, kind: 'broker', text: 'broker 2 is stopped' },
  ],
})

const stopped = ({ brokers }: ClusterView): Partial<ClusterView> => ({
  ...{
    at: new SimClock().now() - 95_000,
    isSilent: true,
    ...withProblems('the cluster is stopped'),
    controllerId: null,
  },
  brokers: brokers.map((each) => ({ ...each, state: 'stopped', isController: false })),
})

const unreachable = (): Partial<ClusterView> => ({
  ...{ clusterId: '', controllerId: null, brokers: [], topics: [], groups: [] },
  ...withProblems(
    'no broker is reachable: connecting to localhost:9092 failed: connect ECONNREFUSED',
  ),
})

test.each<[string, Given, string[]]>([
  ['topics', {}, []],
  ['topics in a wide window', { size: [140, 12] }, []],
  ['topics in a small window', { size: [50, 10] }, []],
  ['topics with long names', { sample: longNames }, []],
  ['topics that are filtered', {}, ['/', 'p', 'a', 'y', 'enter']],
  ['no topic', { sample: { topics: [] } }, []],
  ['no broker', { change: unreachable }, []],
  ['groups', {}, ['2']],
  ['groups with long names', { sample: longNames }, ['2']],
  ['no group', { sample: { topics: [] } }, ['2']],
  ['brokers', {}, ['3']],
  ['a killed broker', { change: failover }, ['3']],
  ['a stopped cluster', { change: stopped }, []],
  ['a topic to delete', {}, ['d']],
  ['a group to delete', {}, ['2', 'j', 'd']],
  ['partitions', {}, ['p']],
  ['a group that lags', {}, ['2', 'enter']],
  ['members', {}, ['2', 'enter', 'tab']],
  ['help', { size: [80, 40] }, ['?']],
  ['a question', {}, ['3', 'x']],
  ['a form', {}, ['c', 'o', 'r', 'd']],
])('shows %s', async (name, given, keys) => {
  const { press, lines } = begin(given)
  lines()
  press(...keys)
  lines()
  await expect(withoutTimes(lines())).toMatchFileSnapshot(screenFile(name))
})

describe('keys', () => {
  test('the selection stays on its topic when the order changes', () => {
    const { press, lines } = begin()
    lines()
    press('j', 'S', 'c', 'escape', 'p')
    expect(lines()[1]).toContain('payments')
  })

  test('a broker is killed only after a confirmation with y', () => {
    const { press, done, lines } = begin()
    press('3')
    lines()
    press('x', 'n', 'x', 'enter')
    expect(done).toEqual([])
    press('x', 'y')
    expect(done).toEqual(['kill 1'])
  })

  test('r starts all brokers of a stopped cluster', () => {
    const { press, lines, done } = begin({ change: stopped })
    press('3', 'r')
    expect(lines().at(-1)).toContain('Start all brokers in the cluster?')
    press('y')
    expect(done).toEqual(['start all'])
  })

  test('q closes a view, and in the first view the program', () => {
    const { press, done, lines } = begin()
    press('p', 'q')
    expect(done).toEqual([])
    expect(lines()[1]).toContain('1 Topics')
    press('q')
    expect(done).toEqual(['quit'])
  })

  test('a click selects, sorts and opens', () => {
    const { take, lines } = begin()
    const click = (x: number, y: number) => take({ kind: 'mouse', action: 'press', x, y })
    const before = lines()
    const column = before[2]!.indexOf('RECORDS')
    click(column, 2)
    expect(lines()[3]).toContain('shop.events')
    click(3, 4)
    click(before[1]!.indexOf('Groups'), 1)
    expect(lines()[2]).toContain('GROUP')
  })

  test('frequent updates are limited to the topics on the screen', () => {
    const topics = Array.from({ length: 10_000 }, (_, i) => ({
      name: `topic-${String(i).padStart(5, '0')}`,
      partitions: 1,
    }))
    const { press, lines, focused } = begin({ sample: { topics } })
    lines()
    press('G')
    expect(lines().at(-2)).toContain('topic-09999')
    expect(focused.at(-1)!.topics).toHaveLength(20)
  })
})

test("an alarm that doesn't fit beside the cluster's name is shown whole", () => {
  const problem = '6 of 128 partitions and 17 of 50 internal partitions are offline'
  const { lines } = begin({ change: () => withProblems(problem) })
  expect(lines().join('\n')).toContain(problem)
})

test("a list of groups that is still loading isn't called empty", () => {
  const { lines, press } = begin({ change: () => ({ groups: [], isLoadingGroups: true }) })
  press('2')
  expect(lines().join('\n')).toMatch(/Groups \?.*still loading/s)
})
