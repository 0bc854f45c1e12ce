/**
 * The commands of `npm run bench -- pipes`, as people type them. `test/bench/pipe-jobs.test.ts`
 * requires a job or an exemption for every option that the two tools declare.
 */
import { appendFileSync, writeFileSync } from 'node:fs'

/** Without a queue for the whole topic, kcat pauses for a second whenever its queue is full. */
export const tunedKcat =
  '-X queued.min.messages=10000000 -X queued.max.messages.kbytes=2097151 -X fetch.wait.max.ms=10'

const filler =
  'the quick brown jackdaw jumps over the lazy dog and reads every line that it finds in a'
const text = (i: number, size: number) => `${i} ${filler}`.padEnd(size, '.').slice(0, size)
const object = (i: number) => `{"id":${i},"status":${200 + (i % 301)},"text":"${text(i, 64)}"}`
const keyed = (i: number) => `key-${i % 1000}:${text(i, 92)}`
const record = (i: number) => `{"key":"key-${i % 1000}","value":"${text(i, 92)}"}`

/** Eight columns that take about 85 bytes as CSV. */
const order = (i: number) => ({
  id: `o-${1_000_000 + i}`,
  customer: `customer-${i % 5000}`,
  day: `2026-03-${10 + (i % 19)}`,
  city: ['Berlin', 'São Paulo', 'Nairobi', 'Osaka'][i % 4]!,
  amount: ((i % 99_991) / 100).toFixed(2),
  currency: 'EUR',
  status: ['paid', 'open', 'refunded'][i % 3]!,
  note: i % 10 === 0 ? 'Ring twice, then say "parcel"' : 'Leave it at the door',
})
/** An order with the types of `order-schemas.ts`. */
function typedOrder(i: number) {
  const { id, customer, city, amount, status, note } = order(i)
  return {
    id,
    customer,
    placed: 1_772_000_000_000 + 1013 * i,
    city,
    amount: Number(amount),
    quantity: 1 + (i % 12),
    status: status.toUpperCase(),
    note: i % 4 === 1 ? null : note,
  }
}
const quote = (cell: string) => (/[",]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)

export interface Content {
  readonly line: (index: number) => string
  readonly header?: string
  /** What `produce` needs to store it for a consumer. */
  readonly options?: string
  /** The share of the usual number of lines. */
  readonly share?: number
  readonly encoding?: BufferEncoding
}

/** Lines of about 100 bytes, unless the name has a size. */
export const contents = {
  lines: { line: (i) => text(i, 100) },
  'keyed lines': { line: keyed, options: '-K:' },
  'each key twice': { line: (i) => `key-${i >> 1}:${text(i, 90)}`, options: '-K:' },
  'lines with headers': { line: (i) => `trace:${i % 10}\t${text(i, 92)}` },
  'keys, headers and accents': {
    line: (i) => `clé-${i % 1000}:${text(i, 70)} à Köln, déjà vu`,
    options: '-K: -H trace=1',
  },
  Chinese: { line: (i) => `${i} ${'寒鸦跳过懒狗'.repeat(5)}` },
  'Latin-1': { line: (i) => `${text(i, 95)} Köln`, encoding: 'latin1' },
  'UTF-16': { line: (i) => text(i, 100), header: '\ufeff0', encoding: 'utf16le' },
  '10-byte lines': { line: (i) => text(i, 10) },
  '100 kB lines': { line: (i) => text(i, 100_000), share: 0.001 },
  numbers: { line: (i) => `${i}:${i}`, options: '-K: --key-format long --value-format long' },
  'JSON Lines': { line: object },
  'JSON keys': { line: (i) => `{"id":${i % 1000}}:${object(i)}` },
  'indented JSON': { line: (i) => JSON.stringify(JSON.parse(object(i)), null, 2) },
  records: { line: record },
  'records with objects': { line: (i) => `{"key":"key-${i % 1000}","value":${object(i)}}` },
  'kcat -J': {
    line: (i) => `{"topic":"t","partition":${i % 3},"offset":${i},"payload":"${text(i, 100)}"}`,
  },
  CSV: { line: (i) => `${i},${200 + (i % 301)},"${text(i, 85)}"`, header: 'id,status,text' },
  'orders as CSV': {
    line: (i) => Object.values(order(i)).map(quote).join(),
    header: Object.keys(order(0)).join(),
  },
  'orders as JSON': { line: (i) => JSON.stringify(order(i)) },
  'typed orders': { line: (i) => JSON.stringify(typedOrder(i)) },
  Avro: { line: object, options: '--schema SCHEMA' },
} as const satisfies Record<string, Content>

/** Returns the path. */
export function writeContent(content: Content, count: number, path: string): string {
  const { line, header, encoding = 'utf8' } = content
  writeFileSync(path, header === undefined ? '' : `${header}\n`, encoding)
  for (let from = 0; from < count; from += 500) {
    const length = Math.min(500, count - from)
    appendFileSync(path, Array.from({ length }, (_, i) => `${line(from + i)}\n`).join(''), encoding)
  }
  return path
}

export const schema = {
  type: 'record',
  name: 'Request',
  fields: Object.entries({ id: 'long', status: 'int', text: 'string' }).map(([name, type]) => ({
    name,
    type,
  })),
}

/**
 * A command without its topic, its input or the content of its topic, and kcat's options for the
 * same job. `< FILE` redirects the input instead of piping it.
 */
export type Job = readonly [command: string, content?: keyof typeof contents, kcat?: string]

/** The rows with targets. The first of each direction is the plain command. */
export const mainJobs: readonly Job[] = [
  ['produce', 'lines', ''],
  ['produce < FILE', 'lines', ''],
  ['produce --key-separator :', 'keyed lines', '-K:'],
  ['produce --key-separator : < FILE', 'keyed lines', '-K:'],
  ['produce --header trace=1', 'lines', '-H trace=1'],
  ['produce --key ann', 'lines', '-k ann'],
  ['console-producer', 'lines', ''],
  ['console-producer < FILE', 'lines', ''],
  ['consume --to end --output plain', 'lines', ''],
  ['consume --to end', 'lines', ''],
  ['consume --to end', 'keys, headers and accents', ''],
  ['console-consumer --from-beginning --max-messages COUNT', 'lines', ''],
]

const parseKeys = '--reader-property parse.key=true --reader-property key.separator=:'
const consume = (options: string, content: Job[1] = 'lines'): Job => [
  `consume --to end ${options}`.trim(),
  content,
]
const print = (name: string) => `--output plain --formatter-property print.${name}=true`

/** One option or kind of input at a time. */
export const sweptJobs: readonly Job[] = [
  ...(
    ['Chinese', '10-byte lines', '100 kB lines', 'UTF-16', 'JSON Lines', 'indented JSON'] as const
  ).map((content): Job => ['produce', content]),
  ['produce', 'records'],
  ['produce', 'records with objects'],
  ['produce --header replayed=1', 'records'],
  ['produce --key-separator : --header trace=1', 'keys, headers and accents'],
  ['produce --key-separator :', 'JSON keys'],
  ['produce --key-separator : --empty-as-null', 'keyed lines'],
  ['produce --partition 1'],
  ['produce --input plain'],
  ['produce --input values', 'records'],
  ['produce --input kcat', 'kcat -J'],
  ['produce --input csv --key-field id', 'CSV'],
  ['produce --input csv --delimiter , --skip-lines 1 --columns id,status,text', 'CSV'],
  ['produce --key-field id', 'JSON Lines'],
  ['produce --key-separator : --key-format long --value-format long', 'numbers'],
  ['produce --input-encoding latin1', 'Latin-1'],
  ['produce --schema SCHEMA --registry REGISTRY', 'JSON Lines'],
  ['produce --input csv --schema SCHEMA', 'CSV'],
  ...['gzip', 'snappy', 'lz4', 'zstd'].map(
    (codec): Job => [`produce --compression-codec ${codec}`, 'lines', `-z ${codec}`],
  ),
  ['produce --batch-size 16384'],
  ['produce --request-required-acks 1'],
  [`console-producer ${parseKeys}`, 'keyed lines', '-K:'],
  ['console-producer --reader-property parse.headers=true', 'lines with headers'],

  ...(['Chinese', '10-byte lines', '100 kB lines', 'JSON Lines'] as const).map((content) =>
    consume('', content),
  ),
  consume('--output objects', 'JSON Lines'),
  consume('--output pretty'),
  consume(print('key'), 'keyed lines'),
  consume(print('headers'), 'keys, headers and accents'),
  consume(print('timestamp')),
  consume(
    '--output plain --value-deserializer org.apache.kafka.common.serialization.StringDeserializer',
  ),
  consume('--key-format long --value-format long', 'numbers'),
  consume('--registry REGISTRY', 'Avro'),
  consume('--group GROUP'),
  consume('--isolation-level read_uncommitted'),
  consume('--key key-7', 'keyed lines'),
  consume('--grep jackdaw'),
  consume('--where $.status>=500', 'JSON Lines'),
  consume('--sample 0.5'),
  consume('--format %k:%s\\n --quiet', 'keyed lines'),
  consume('--latest-per-key', 'keyed lines'),
  ['consume --tail COUNT'],

  ['find nothing'],
  ['find jackdaw --limit COUNT'],
  ['find --where $.status=1', 'JSON Lines'],
  ['copy --from-bootstrap-server BROKER --as TARGET --yes'],
  ['copy --from-bootstrap-server BROKER --as TARGET --yes', 'keys, headers and accents'],
  ['redrive --send-to TARGET --execute', 'keys, headers and accents'],
]

/** The options without a job, by the reason. */
export const exemptions: Record<string, readonly string[]> = {
  'selects the cluster, the topic or the range': [
    ...['topic', 'include', 'bootstrap-server', 'cluster', 'home', 'no-start', 'allow-writes'],
    ...['partition', 'offset', 'from', 'follow', 'timeout-ms'],
  ],
  'writes one record, or none': ['value', 'no-value', 'file', 'help', 'version'],
  'only matters when something fails or waits': [
    ...['message-send-max-retries', 'retry-backoff-ms', 'request-timeout-ms', 'max-block-ms'],
    ...['metadata-expiry-ms', 'timeout', 'skip-message-on-error', 'debug', 'enable-systest-events'],
  ],
  'asks for a round trip for each record': ['sync'],
  'sets the speed itself': ['rate'],
  'tunes the client': [
    'max-memory-bytes',
    'socket-buffer-size',
    'command-property',
    'command-config',
  ],
  'takes the path of an option that has a job': [
    ...['key-schema', 'message', 'key-message', 'key-deserializer'],
    ...['line-reader', 'reader-config', 'formatter', 'formatter-config'],
  ],
}
