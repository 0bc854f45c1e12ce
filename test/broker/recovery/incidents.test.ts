/** The file in which a broker keeps its losses and repairs. */
import { expect, test } from 'vitest'
import { IncidentLog } from '../../../src/broker/recovery/incident-log.ts'
import { readIncidents } from '../../../src/broker/recovery/incidents.ts'
import { listeningLogger } from '../../log/support.ts'
import { SimClock } from '../../sim/clock.ts'
import { SimDisk } from '../../sim/disk.ts'

const repair = { kind: 'repair', at: 1, text: 'rebuilt' } as const

test.each([
  ['a valid entry', [{ ...repair, missing: { from: '1', to: null } }], 'repair'],
  ['an unknown kind', [repair, { ...repair, kind: 'lass' }], 'loss'],
  ['no time', [{ ...repair, at: null }], 'loss'],
  ['no text', [{ ...repair, text: 7 }], 'loss'],
  ["an offset that isn't a number", [{ ...repair, missing: { from: '1', to: '2x' } }], 'loss'],
  ['no list', repair, 'loss'],
])('a damaged file of incidents may hide a loss, so it is one: %s', (_, content, kind) => {
  const disk = new SimDisk()
  disk.writeFile('/incidents', Buffer.from(JSON.stringify(content)))
  expect(readIncidents(disk, '/incidents')).toMatchObject([{ kind }])
})

test('the file goes with its last incident, and is only written after a change', () => {
  const [disk, clock] = [new SimDisk(), new SimClock()]
  const incidents = new IncidentLog({ disk, clock, logger: listeningLogger(), path: '/incidents' })
  const incident = incidents.add(repair)
  clock.advance(100)
  expect(readIncidents(disk, '/incidents')).toEqual([incident])
  const { operations } = disk
  incidents.remove(repair)
  clock.advance(100)
  expect(disk.operations).toBe(operations)
  incidents.remove(incident)
  clock.advance(100)
  expect(disk.stat('/incidents')).toBeNull()
})
