import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parseProperties } from '../../src/base/properties.ts'
import type { BrokerProcess } from '../../src/cluster/brokers.ts'
import { findHome, propertiesPath } from '../../src/cluster/home.ts'
import { readWritten } from '../../src/cluster/settings/file.ts'
import { writeNewBroker } from '../../src/cluster/settings/new-broker.ts'
import { propertiesText, resizeText } from '../../src/cluster/settings/template.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'

const template = (brokers: number) =>
  propertiesText({ id: 1, port: 1, dataDirectory: 'd', clusterId: 'c', registryPort: 2, brokers })

test('a resized file equals the one that a new cluster of that size gets', () => {
  for (const from of [1, 2, 3, 4])
    for (const to of [1, 2, 3, 4])
      expect(resizeText(template(from), to, new Map())).toBe(template(to))
})

test.each(['\r\n', '\r'])('a resized file keeps the line ending %j', (ending) => {
  const [one, three] = [1, 3].map((size) => template(size).replaceAll('\n', ending))
  expect(resizeText(one!, 3, new Map())).toBe(three)
  expect(resizeText(three!, 1, new Map())).toBe(one)
})

test.each([
  [1, 3, 'offsets.topic.replication.factor=2', 'transaction.state.log.replication.factor', '1'],
  [3, 1, 'transaction.state.log.min.isr=1', 'offsets.topic.replication.factor', '3'],
  [1, 3, 'broker.session.timeout.ms=20000', 'broker.session.timeout.ms', '20000'],
  [3, 1, 'broker.session.timeout.ms=1000', 'broker.heartbeat.interval.ms', '500'],
  [1, 3, 'broker.heartbeat.interval.ms=4000', 'broker.session.timeout.ms', undefined],
  [1, 3, 'a=b\\', 'a', 'b'],
])("from %d to %d brokers, the user's %s leaves %s at %s", (from, to, line, name, value) => {
  expect(parseProperties(resizeText(template(from) + line, to, new Map())).get(name)).toBe(value)
})

test.each([
  {
    what: 'moves advertised ports with their listeners, past a neighbour',
    file: 'listeners=A://h:10,B://[::1]:11\r\nadvertised.listeners=A://out:80,B://x:0',
    written: { listeners: 'A://h:12,B://[::1]:13', 'advertised.listeners': 'A://out:82,B://x:0' },
  },
  {
    what: 'moves overridden listeners apart from those of the file',
    file: 'listeners=A://h:10',
    overrides: ['listeners=A://h:10,B://:20', 'advertised.listeners=B://out:30'],
    written: { listeners: 'A://h:11' },
    inherited: ['listeners=A://h:11,B://:21', 'advertised.listeners=B://out:31'],
  },
  {
    what: 'takes nothing that identifies its model',
    file: 'broker.id=1\ncordoned.log.dirs=*\nlog.dir=/a\nprocess.roles=broker\njackdaw.registry.port=5',
    overrides: ['broker.id=1', 'metadata.log.dir=/b', 'broker.rack=a', 'a.b=c\\d'],
    written: {
      'broker.id': undefined,
      'cordoned.log.dirs': undefined,
      'log.dir': undefined,
      'process.roles': 'broker,controller',
      'jackdaw.registry.port': '5',
    },
    inherited: ['a.b=c\\d'],
  },
  {
    what: "doesn't open a listener that a dynamic config has closed or narrowed",
    file: 'listeners=OPEN://:10,SAFE://:20',
    dynamic: { listeners: 'SAFE://localhost:20,LATER://:30' },
    written: { listeners: 'SAFE://localhost:21' },
  },
  {
    what: 'takes the dynamic listeners if they have replaced all others',
    file: 'listeners=OPEN://:10\rnum.partitions=2',
    dynamic: { listeners: 'B://h:30', 'listener.security.protocol.map': 'B:SSL' },
    written: {
      listeners: 'B://h:31',
      'listener.security.protocol.map': 'B:SSL',
      'num.partitions': '2',
    },
  },
])(
  'a new broker $what',
  async ({ file, overrides = [], dynamic = {}, written, inherited = [] }) => {
    const folder = mkdtempSync(join(tmpdir(), 'jackdaw-settings-'))
    const home = { ...findHome(folder, { XDG_STATE_HOME: folder }), run: join(folder, 'run') }
    onTestFinished(() => rmSync(folder, { recursive: true }))
    mkdirSync(home.run)
    writeFileSync(propertiesPath(home, 1), file)
    const host = { ...clusterHost, ports: { claim: async () => true } }
    const broker = { id: 1, clusterId: 'c' } as BrokerProcess
    expect(
      await writeNewBroker({ host, home }, 2, {
        broker,
        overrides,
        dynamic: new Map(Object.entries<string>(dynamic)),
        unapplied: new Map(),
      }),
    ).toEqual(inherited)
    for (const [name, value] of Object.entries(written))
      expect(readWritten(host, home, 2).get(name), name).toBe(value)
  },
)
