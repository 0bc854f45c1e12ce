/** `jackdaw logs` in a script and at a terminal. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Chalk } from 'chalk'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { logs } from '../../../src/cli/commands/logs/logs.ts'
import { LogReader } from '../../../src/cli/local/log-lines.ts'
import { findHome, logPath, propertiesPath } from '../../../src/cluster/home.ts'
import { clusterHost } from '../../../src/cluster/system-host.ts'
import { scriptedMachine } from '../machine.ts'

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'jackdaw-logs-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const line = (time: string, node: number, more: object) =>
  `${JSON.stringify({ level: 'info', time, node, ...more })}\n`

const written: Record<number, string> = {
  1:
    line('2026-01-01T10:00:01.000Z', 1, { brokerEpoch: 18, msg: 'registered' }) +
    '(node:7) a warning of Node\n' +
    line('2026-01-01T10:00:03.000Z', 1, {
      log: 'orders-0',
      inSync: [1, 2],
      msg: 'the in-sync set changed',
    }),
  2: line('2026-01-01T10:00:02.000Z', 2, {
    level: 'error',
    err: { type: 'Error', message: 'no place', stack: 'Error: no place\n    at there' },
    places: [{ port: 1 }],
    msg: 'it failed',
  }),
}

async function shown(terminal: boolean, options = {}): Promise<string> {
  const home = findHome(folder, {})
  for (const [id, text] of Object.entries(written)) {
    for (const [path, content] of [
      [propertiesPath(home, Number(id)), ''],
      [logPath(home, Number(id)), text],
    ] as const) {
      clusterHost.disk.makeDirectory(join(path, '..'))
      clusterHost.disk.writeFile(path, Buffer.from(content))
    }
  }
  const machine = scriptedMachine({ terminal, env: { NO_COLOR: '1' } })
  expect(await logs({ machine, host: clusterHost, home }, [], options)).toBe(0)
  return machine.out()
}

test('in a script, logs prints the files unchanged', async () => {
  expect(await shown(false)).toBe(written[1]! + written[2])
})

test.each([
  ['at a terminal', true, {}],
  ['with --text', false, { text: true }],
])(
  '%s, logs prints readable lines of all brokers, sorted by time',
  async (_, terminal, options) => {
    expect(await shown(terminal, options)).toBe(
      [
        '2026-01-01T10:00:01.000Z  broker 1  registered  brokerEpoch=18',
        '(node:7) a warning of Node',
        '2026-01-01T10:00:02.000Z  broker 2  error  it failed  places=[{"port":1}]',
        'Error: no place',
        '    at there',
        '2026-01-01T10:00:03.000Z  broker 1  the in-sync set changed  log=orders-0  inSync=1,2',
        '',
      ].join('\n'),
    )
  },
)

test('a log line is printed when it is complete, wherever its bytes are split', () => {
  const reader = new LogReader(new Chalk({ level: 0 }))
  const bytes = Buffer.from(line('2026-01-01T10:00:01.000Z', 1, { msg: 'käse' }))
  const lines = [...bytes].flatMap((byte) => reader.read(Uint8Array.of(byte)))
  expect(lines.map(({ text }) => text)).toEqual(['2026-01-01T10:00:01.000Z  broker 1  käse'])
})

test.each([
  {
    fields: { brokerId: 1, newLeaders: 0, leaderless: 2, inSyncSets: 0, msg: 'a broker is fenced' },
    text: 'a broker is fenced  brokerId=1  leaderless=2',
    why: 'counts of 0 say nothing',
  },
  {
    fields: { partition: 0, msg: 'loaded' },
    text: 'loaded  partition=0',
    why: 'partition 0 is no count',
  },
  {
    fields: {
      endpoints: [
        { name: 'UNIX', host: '/home/run/1.sock', port: 0, securityProtocol: 0 },
        { name: 'PLAINTEXT', host: '127.0.0.1', port: 9092, securityProtocol: 0 },
        { name: 'SECURE', host: '::1', port: 9093, securityProtocol: 3 },
      ],
      msg: 'ready',
    },
    text: 'ready on 127.0.0.1:9092, [::1]:9093 (SECURE)',
    why: 'the addresses for clients',
  },
  {
    fields: { endpoints: [{ name: 'UNIX', host: '/run/1.sock', port: 0 }], msg: 'ready' },
    text: 'ready on /run/1.sock',
    why: 'a broker without a port',
  },
])('a readable log line: $why', ({ fields, text }) => {
  const [read] = new LogReader(new Chalk({ level: 0 })).read(Buffer.from(line('now', 1, fields)))
  expect(read!.text).toBe(`now  broker 1  ${text}`)
})
