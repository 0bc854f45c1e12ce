/**
 * Everyday pipelines, each beside what you would run instead, on three partitions. A peer that
 * isn't installed is left out: they need kcat, jq, duckdb, and python3 with
 * `confluent-kafka[avro,json,protobuf]`.
 *
 *   npm run bench -- pipelines      ROUNDS=3 LINES=1000000 JOBS=REGEX as the environment
 */
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { shellWord } from '../src/base/shell-word.ts'
import { listOffsets } from '../src/client/admin/offsets.ts'
import { orThrow } from '../src/client/result.ts'
import { jackdawCommand } from '../test/support/jackdaw-cluster.ts'
import { waitForCalm } from './support/machine.ts'
import { type Measured, measure, median, peakMbOf, secondsOf } from './support/measure.ts'
import { type ContentName, partitions, startPipeFixture } from './support/pipe-fixture.ts'
import { type Content, contents, tunedKcat } from './support/pipe-jobs.ts'

interface Job {
  readonly content: ContentName
  /**
   * The words after `jackdaw VERB TOPIC`. A read ends with the program that gets its output, and
   * a write with `< FILE` unless its input is a pipe.
   */
  readonly ours: string
  /** Shell commands. Those that take longer than `slowSeconds` run only once. */
  readonly peers: Record<string, string>
  /** The share of the usual number of lines. */
  readonly share?: number
  /** Adds a row for the peak memory. The peer must replace its shell. */
  readonly comparesMemory?: boolean
}

const rounds = Number(process.env.ROUNDS ?? 3)
const lineCount = Number(process.env.LINES ?? 1_000_000)
const slowSeconds = 5

const write = 'kcat -b "$BROKER" -t "$TOPIC" -P -X acks=all'
const read = `kcat -b "$BROKER" -t "$TOPIC" -C -o beginning -e -q ${tunedKcat}`
const readyJson = { 'kcat with ready JSON and no keys': `cat "$JSON" | ${write}` }
const toJson = `COPY (FROM read_csv('$FILE', all_varchar = true)) TO '/dev/stdout' (FORMAT json)`
const python = (verb: string) => `python3 "$SCHEMA_PIPE" ${verb} "$BROKER" "$REGISTRY" "$TOPIC"`
const readInto = (reader: string, content: ContentName, options = ''): Job => ({
  content,
  ours: `consume --to end${options} | ${reader}`,
  peers: { 'kcat, values only': `${read} | ${reader}` },
})

const printAs = (format: string): Job => ({
  content: 'keys, headers and accents',
  ours: `consume --to end -f '${format}' | wc -l`,
  peers: { 'kcat, same format': `${read} -f '${format}' | wc -l` },
})
const writeWith = (schema: string): Job => ({
  content: 'typed orders',
  share: 0.2,
  ours: `produce --schema ${schema}`,
  peers: { 'confluent-kafka in Python': `${python('produce')} ${schema} < "$FILE"` },
})
const keepLatest = `awk '{ latest[$1] = $0 } END { for (key in latest) print latest[key] }'`

const jobs: readonly Job[] = [
  {
    content: 'orders as CSV',
    ours: 'produce --input csv --key-field id',
    peers: { ...readyJson, 'DuckDB into kcat, no keys': `duckdb -c "${toJson}" | ${write}` },
  },
  {
    content: 'orders as JSON',
    ours: 'produce --key-field id',
    peers: {
      ...readyJson,
      'jq into kcat': `jq -r '.id + "\\t" + tojson' "$FILE" | ${write} -K '\\t'`,
    },
  },
  { content: 'lines', ours: 'produce', peers: { kcat: `cat "$FILE" | ${write}` } },
  {
    content: 'lines',
    ours: 'produce < FILE',
    peers: { '`console-producer < FILE`': formatOurs('console-producer --topic < FILE') },
    comparesMemory: true,
  },
  { content: 'keyed lines', ours: 'produce -K:', peers: { kcat: `cat "$FILE" | ${write} -K:` } },
  readInto('md5sum', 'lines'),
  readInto('wc -l', 'lines'),
  readInto('wc -l', 'keys, headers and accents'),
  readInto('wc -l', 'lines', ' --output plain'),
  printAs('%s\\n'),
  printAs('%t %p %o %T %k %h %s\\n'),
  {
    content: 'each key twice',
    ours: 'consume --latest-per-key | wc -l',
    peers: { 'kcat into awk': `${read} -K ' ' | ${keepLatest} | wc -l` },
  },
  {
    content: 'JSON Lines',
    ours: "consume --to end --where '$.status>=350' | wc -l",
    peers: { 'kcat into jq': `${read} | jq -c 'select(.status >= 350)' | wc -l` },
  },
  writeWith('order.avsc'),
  writeWith('order.proto'),
  writeWith('order.json'),
  {
    content: 'Avro',
    share: 0.1,
    ours: 'consume --to end --registry "$REGISTRY" | wc -l',
    peers: { 'confluent-kafka in Python': `${python('consume')} "$COUNT" | wc -l` },
  },
]

const probes = {
  kcat: 'kcat -V',
  jq: 'jq --version',
  duckdb: 'duckdb --version',
  python3: 'python3 -c "from confluent_kafka.schema_registry import avro, json_schema, protobuf"',
}
const missing = Object.entries(probes)
  .filter(([, probe]) => spawnSync('sh', ['-c', probe]).status !== 0)
  .map(([program]) => program)

const fixture = await startPipeFixture()
const { kafka, admin, schemaFile } = fixture
try {
  console.log(
    '| Job | Records | Jackdaw | Peer | Its time | Jackdaw ÷ peer |\n|---|--:|---|---|--:|--:|',
  )
  const wanted = new RegExp(process.env.JOBS ?? '')
  for (const job of jobs.filter(({ ours, content }) => wanted.test(`${ours} ${content}`)))
    await compare(job)
  if (missing.length > 0) console.log(`not installed: ${missing.join(', ')}`)
} finally {
  await fixture.stop()
}

async function compare(job: Job): Promise<void> {
  const peers = Object.entries(job.peers).filter(
    ([, script]) => !missing.some((program) => script.includes(`${program} `)),
  )
  const ours = { name: '', script: formatOurs(job.ours), runs: [] as Measured[] }
  const all = [ours, ...peers.map(([name, script]) => ({ name, script, runs: [] as Measured[] }))]
  for (let round = 0; round < rounds; round++) {
    for (const rival of round % 2 === 0 ? all : all.toReversed()) {
      if (rival !== ours && (rival.runs[0]?.seconds ?? 0) > slowSeconds) continue
      rival.runs.push(await run(job, rival.script))
    }
  }
  const seconds = median(ours.runs.map(secondsOf))
  const title = `\`${job.ours.replace('|', '\\|')}\`, ${job.content}`
  const peakMb = median(ours.runs.map(peakMbOf))
  const result = `${seconds.toFixed(2)} s, ${peakMb.toFixed(0)} MB`
  const cells = [title, countLines(job).toLocaleString('en'), result]
  if (peers.length === 0) console.log(`| ${cells.join(' | ')} | | | |`)
  for (const [index, { name, runs }] of all.slice(1).entries()) {
    const theirs = median(runs.map(secondsOf))
    const peer = [name, `${theirs.toFixed(2)} s`, (seconds / theirs).toFixed(2)]
    console.log(`| ${[...(index === 0 ? cells : ['', '', '']), ...peer].join(' | ')} |`)
    if (!job.comparesMemory) continue
    const theirMb = median(runs.map(peakMbOf))
    const ratio = (peakMb / theirMb).toFixed(2)
    console.log(`|  |  |  | the same, peak memory | ${theirMb.toFixed(0)} MB | ${ratio} |`)
  }
}

/** The shell becomes Jackdaw's process, so that its memory is the one that is measured. */
function formatOurs(line: string): string {
  const [, verb, options, file, reader] =
    /^([\w-]+(?: --topic)?)(.*?)( < FILE)?(?: \| (.*))?$/.exec(line)!
  const { command, args } = jackdawCommand('jackdaw', verb!.split(' '), {})!
  const input = file === undefined ? '< <(cat "$FILE")' : '< "$FILE"'
  const pipe = reader === undefined ? input : `> >(${reader})`
  return `exec ${[command, ...args].map(shellWord).join(' ')} "$TOPIC"${options} ${pipe}`
}

async function run(job: Job, script: string): Promise<Measured> {
  if (job.ours.startsWith('consume')) return runScript(job, script, await fillTopic(job))
  return fixture.withTopic(async (topic) => {
    const measured = await runScript(job, script, topic)
    const ends = partitions.map((partition) => ({ topic, partition, spec: 'latest' as const }))
    const offsets = [...(await listOffsets(admin, ends)).values()].map((end) => orThrow(end).offset)
    const count = Number(offsets.reduce((sum, offset) => sum + offset))
    if (count !== countLines(job)) throw new Error(`${script} wrote ${count} records`)
    return measured
  })
}

async function runScript(job: Job, script: string, topic: string): Promise<Measured> {
  const env = {
    ...jackdawCommand('jackdaw', [], { JACKDAW_HOME: kafka.home })!.env,
    SCHEMA_PIPE: fileURLToPath(new URL('support/schema-pipe.py', import.meta.url)),
    BROKER: kafka.bootstrapServers,
    COUNT: String(countLines(job)),
    FILE: fixture.findFile(job.content, countLines(job)),
    FOLDER: fixture.folder,
    JSON: script.includes('$JSON') ? fixture.findFile('orders as JSON', countLines(job)) : '',
    REGISTRY: kafka.schemaRegistryUrl,
    SCHEMA: schemaFile,
    TOPIC: topic,
  }
  await waitForCalm()
  return measure({
    command: 'bash',
    args: ['-o', 'pipefail', '-c', `cd "$FOLDER" && ${script}`],
    env,
  })
}

function fillTopic(job: Job): Promise<string> {
  const { options = '' }: Content = contents[job.content]
  const script = formatOurs(`produce ${options.replace('SCHEMA', '"$SCHEMA"')}`)
  return fixture.findTopic(job.content, (topic) => runScript(job, script, topic))
}

function countLines({ share = 1 }: Job): number {
  return Math.ceil(lineCount * share)
}
