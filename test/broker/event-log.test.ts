import { expect, test } from 'vitest'
import { logGroupEvent } from '../../src/broker/groups/event-log.ts'
import type { HistoryEvent } from '../../src/groups/history-events.ts'
import { silentLogger } from '../support/silent-logger.ts'

const member = { memberId: 'c1', instanceId: null, clientId: 'c', clientHost: '/127.0.0.1' }
const shares = {
  generation: 2,
  protocol: 'range',
  partitions: new Map([
    ['c1', 2],
    ['c2', 1],
  ]),
  shares: new Map([['c1', [{ topic: 't', partitions: [0, 1] }]]]),
}

test.each<{ event: HistoryEvent; says: string }>([
  {
    event: { kind: 'joined', member, reason: 'first heartbeat' },
    says: 'c1 from 127.0.0.1 joined group billing: first heartbeat',
  },
  {
    event: { kind: 'fenced', member, by: 'c2' },
    says: 'c1 from 127.0.0.1 was fenced in group billing: c2 took over its instance id',
  },
  {
    event: { kind: 'assigned', ...shares },
    says: 'group billing has assigned its partitions: generation 2, range, c1 has 2, c2 has 1',
  },
  {
    event: { kind: 'emptied', generation: 3 },
    says: 'group billing has no members, generation 3',
  },
])('the log has the line "$says"', ({ event, says }) => {
  const lines: [object, string][] = []
  const info = (fields: object, message: string) => lines.push([fields, message])
  logGroupEvent({ ...silentLogger, info }, 'billing', event)
  expect(lines.map(([, message]) => message)).toEqual([says])
  // A map would be an empty object in JSON.
  expect(JSON.stringify(lines)).not.toContain('{}')
  expect(lines[0]![0]).toMatchObject({ group: 'billing', event: event.kind })
})
