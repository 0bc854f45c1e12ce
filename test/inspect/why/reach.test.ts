import { expect, test } from 'vitest'
import { judgeReach } from '../../../src/inspect/why/reach.ts'

const now = 1_000_000
const [first, second, closed] = [{ closedAt: -1 }, { closedAt: -1 }, { closedAt: now - 1000 }]

/** Times are seconds before now: the last request, then each response with records. */
const fetch = (connection: object, asked: number, ...responses: number[]) => [
  {
    connection,
    lastAt: now - asked * 1000,
    steps: responses.map((ago, from) => ({
      firstAt: now - ago * 1000,
      count: 1,
      from,
      to: from + 1,
    })),
  },
]
const flowing = fetch(first, 0, 40, 3, 2, 1)

test.each([
  ['is fetched ahead', fetch(second, 0, 40), flowing, 'fetched'],
  ['is buffered until its turn', fetch(second, 40, 40), fetch(first, 5, 40, 5), 'fetched'],
  [
    'waits while a full queue admits another broker',
    fetch(second, 40, 40),
    fetch(first, 2, 30, 16, 2),
    'fetched',
  ],
  ['is paused while another one flows', fetch(second, 20, 40), flowing, 'passed-over'],
  [
    'is dropped from the requests to its leader',
    fetch(first, 40, 40),
    fetch(first, 2, 30, 16, 2),
    'passed-over',
  ],
  ['was never asked for', [], fetch(first, 40, 40), 'unfetched'],
  ['was never asked for, while another one flows', [], flowing, 'passed-over'],
  ['has lost its connection', fetch(closed, 2, 40), fetch(first, 40, 40), 'unfetched'],
])('a partition that %s', (_, own, other, reach) => {
  expect(judgeReach([own, other] as never, now)).toEqual([reach, 'fetched'])
})

test('a member that fetches nothing gets no verdict', () => {
  expect(judgeReach([[], fetch(closed, 2, 40)] as never, now)).toBeNull()
})
