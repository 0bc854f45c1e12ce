/** The pages whose commands are run, and what each page takes for granted. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectRoot } from '../../support/project.ts'

/** Without a note, a command must end by itself with exit code 0. */
export interface Note {
  /** A shell line that runs first, and sets up what the command assumes. */
  readonly given?: string
  /** What the reader types once the command has printed the prompt. */
  readonly typed?: { readonly prompt: string; readonly keys: string }
  readonly code?: number
  /** The page shows one moment of a changing screen, which isn't compared. */
  readonly isLive?: boolean
  /** The page tells the reader to wait, so the command is repeated until it shows the output. */
  readonly isAwaited?: boolean
  /** The parts of the output that differ between runs. */
  readonly varies?: RegExp
  /** The parts of the output that only some runs print. */
  readonly optional?: RegExp
  /** Why the command isn't run. */
  readonly skip?: string
}

export interface Page {
  readonly path: string
  /** The reader's own files. */
  readonly files?: Readonly<Record<string, string>>
  /** The groups of the example shop that exist, with their topics. */
  readonly groups?: readonly string[]
  /** By a part of the command. The first match applies, and each note must have a command. */
  readonly notes: Readonly<Record<string, Note>>
}

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8')

const avroRecord = (name: string, fields: Record<string, string>): string =>
  JSON.stringify({
    type: 'record',
    name,
    fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
  })

const otherCluster: Note = { skip: 'It needs another cluster.' }
const onlyName: Note = { skip: 'The text only names the command.' }
const pressCtrlC = (prompt: string) => ({ prompt, keys: '\x03' })

/** Commits these offsets of `orders` for the group `billing`. */
const commitOffsets = (...offsets: number[]): string =>
  `printf '${offsets.map((offset, partition) => `orders,${partition},${offset}\\n`).join('')}' > given.csv
   jackdaw groups reset billing --from-file given.csv --execute`

const formatLines = (records: readonly object[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join('')

/** What the examples of `find` look for. */
const wantedOrders = `${formatLines([
  { key: 'anna', value: { id: 'order-16', total: 8 }, timestamp: Date.now() - 90 * 60_000 },
  { key: 'anna', value: { id: 'order-17', total: 120 }, headers: { trace: 't-91' } },
])}{"key": "bob", "value": {"id": 9007199254740993}}\n`

export const pages: readonly Page[] = [
  {
    path: 'README.md',
    files: { 'examples/orders.csv': read('examples/orders.csv'), gradlew: '#!/bin/sh\n' },
    notes: {
      'npm ci': { skip: '.ci/run does this in a fresh clone.' },
      'npm install --global': { skip: 'It would change this machine.' },
      'shims --short': { skip: 'It would change this machine.' },
      './gradlew': { given: 'chmod +x gradlew' },
      // A leader that answers the consumer too late leaves its partition without a commit.
      'lag billing': { optional: /≤|up to |^orders-\d: no committed offset.*\n/gm },
    },
  },
  {
    path: 'docs/quickstart.md',
    notes: {
      // Which partitions the consumer has read first differs between runs.
      '--reset-offsets': { given: commitOffsets(351, 249, 0) },
      'why orders': { code: 1 },
    },
  },
  {
    path: 'docs/tutorial.md',
    notes: {
      // The reader gives the brokers time to catch up.
      'leader-election': { given: 'jackdaw broker balance' },
      // The leaders of __consumer_offsets are placed at random, and a busy machine can move any.
      'broker balance': { varies: /(?<=→ \d+) +\d+ → \d+(?= +\d+ → 3\d|$)|\d+ leaders?/gm },
      'produce visits': { typed: pressCtrlC('records/s'), code: 130 },
      'consume visits': { typed: pressCtrlC('"id"'), code: 130 },
      'consume news prices': { isAwaited: true },
      'lag stats --watch': { typed: pressCtrlC('\n'), code: 130, isLive: true },
    },
  },
  {
    path: 'docs/guides/topics.md',
    files: {
      'topics.yaml': /^# topics\.yaml\n[^`]*/m.exec(read('docs/guides/topics.md'))![0],
      'package.json': '{ "scripts": { "test": "true" } }',
    },
    notes: {
      '-- bash': { typed: { prompt: '', keys: 'exit\r' } },
      'delete-records': { typed: { prompt: '[y/N]', keys: 'y\r' } },
      '--attached': { typed: { prompt: 'bootstrapServers', keys: '\x04' } },
      'schemas delete': onlyName,
      '--cluster staging': otherCluster,
    },
  },
  {
    path: 'docs/guides/records.md',
    files: {
      'access.log': 'GET /\nGET /cart\n',
      'orders.json': formatLines([{ id: 'order-1', total: 7 }]),
      'reviews.csv': 'id,stars\n1,5\n',
      'cities.csv': '1,Wien\n2,Köln\n',
      'users.txt': 'ann:Ann\nbob:Bob\n',
      'logo.png': 'an image',
      'n.txt': '198:1\n199:2\n',
      'order.avsc': avroRecord('Order', { id: 'long', customer: 'string' }),
      'key.avsc': avroRecord('Key', { id: 'long' }),
      'order.proto': 'syntax = "proto3";\nmessage Order { int32 total = 1; }\n',
      'new-orders.jsonl': '{"id": 8, "customer": "bob"}\n',
      'old.jsonl': formatLines(
        Array.from({ length: 1200 }, (_, id) => ({ key: `${id}`, value: { id } })),
      ),
      'wanted.jsonl': wantedOrders,
    },
    notes: {
      'old:9092': otherCluster,
      duckdb: { skip: 'It needs DuckDB.' },
      'orders-old': { given: 'jackdaw produce orders-old < old.jsonl' },
      '--follow': { typed: pressCtrlC('key'), code: 130 },
      'find orders order-17': { given: 'jackdaw produce orders < wanted.jsonl' },
    },
  },
  {
    path: 'docs/guides/consumer-groups.md',
    groups: ['billing', 'fraud-detector', 'sessionizer'],
    notes: {
      'consume orders': { typed: pressCtrlC('key'), code: 130 },
      'lag billing --watch': { typed: pressCtrlC('\n'), code: 130, isLive: true },
      'lag billing --': { given: commitOffsets(4000, 4000, 4000) },
      // The consumer above has committed some records.
      'lag billing': { given: commitOffsets(4000, 3000, 0) },
      'consumer-groups --describe': onlyName,
    },
  },
]
