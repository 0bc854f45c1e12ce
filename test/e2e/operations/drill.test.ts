// @module-tag slow-file
/** `jackdaw drill` with real services. `npm run drills` runs every pair with every drill. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { systemProcesses } from '../../../src/host/processes.ts'
import { buildDrillCommand, pairs } from '../../drill/pairs.ts'
import { ordersFile, servicesDirectory } from '../../drill/prepare.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { run, start } from '../../support/processes.ts'

let directory: string
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'drill-'))
})
afterAll(() => rmSync(directory, { recursive: true }))

const reads = ['--reads', `orders=${ordersFile}`]
const relay = [process.execPath, join(servicesDirectory, 'relay.cjs')]
const buildCommand = (args: string[], env = {}) =>
  jackdawCommand('jackdaw', ['drill', ...args], env)!

async function drill(...args: string[]) {
  const { code, stdout, stderr } = await run(buildCommand(args))
  return { code, stdout: stdout.toString(), stderr: stderr.toString() }
}

describe.each([
  { name: 'ignored-delivery-errors', advice: 'Check each delivery report' },
  { name: 'outbox', advice: 'Check each delivery report', tags: 'slow' },
  { name: 'replay', advice: 'Check each delivery report', tags: 'slow' },
  { name: 'reset-to-latest', advice: 'auto.offset.reset=earliest', tags: 'slow' },
])('the pair $name', ({ name, advice, tags = [] }) => {
  const pair = pairs.find((candidate) => candidate.name === name)!
  const { drill: id, verdict, cause } = pair.expected

  test.concurrent.for(['buggy', 'fixed'] as const)(
    '%s',
    { tags },
    async (side, { expect, skip }) => {
      const service = await pair.prepare()
      if (!service.ok) return skip(service.reason)
      const [junit, html] = ['xml', 'html'].map((type) =>
        join(directory, `${name}-${side}.${type}`),
      )
      const options = ['--only', id, '--json', '--junit', junit!, '--html', html!]
      const { code, stdout, stderr } = await run(
        buildDrillCommand(pair, service.value(side), options),
      )
      const report = JSON.parse(stdout.toString() || JSON.stringify(stderr.toString()))
      const isBuggy = side === 'buggy'
      expect(report).toMatchObject({
        baseline: { summary: '200 of 200 records' },
        drills: [{ id, verdict: isBuggy ? verdict : 'ok', failed: isBuggy }],
      })
      expect(code).toBe(isBuggy ? 1 : 0)
      expect(readFileSync(junit!, 'utf8').includes('<failure')).toBe(isBuggy)
      if (!isBuggy) return

      const [result] = report.drills
      expect(result.advice[0]).toMatch(cause)
      expect(result.advice.join(' ')).toContain(advice)
      const [record] = result.findings[0].records
      expect(readFileSync(html!, 'utf8')).toContain(record.input)
      expect(readFileSync(ordersFile, 'utf8')).toContain(
        `{"key":"${record.key}","value":"{\\"order\\":${JSON.parse(record.value).order},`,
      )
    },
  )
})

test('a drill whose fault has nothing to act on is inconclusive, and the exit code is 0', async () => {
  const { code, stdout } = await drill(
    ...reads,
    '--only',
    'rejected,tombstone',
    '--',
    ...relay,
    'read-only',
  )
  expect(stdout).toContain('Without --writes or --check')
  expect(stdout).toMatch(/^inconclusive +rejected write +The service doesn't write to Kafka$/m)
  expect(stdout).toMatch(/^ok +tombstone$/m)
  expect(stdout).toMatch(/^1 of 2 drills passed in \d+ s, and 1 was inconclusive\.$/m)
  expect(code).toBe(0)
})

test('a lost response duplicates records without idempotence, which --exactly-once rejects', async () => {
  // The name must not be mistaken for that of a Kafka Streams state store.
  const topic = 'invoices-changelog'
  const rest = [...reads, '--writes', topic, '--exactly-once']
  const { code, stdout } = await drill(
    '--seed=7',
    ...rest,
    '--only',
    'lost-response',
    '--',
    ...relay,
    topic,
  )
  expect(stdout).toMatch(
    /^DUPLICATED +lost response +orders \d:\d+ reached invoices-changelog more than once/m,
  )
  expect(stdout).toContain('idempotent: true')
  expect(stdout).toContain(`jackdaw drill --only lost-response --seed 7 ${rest.join(' ')} -- `)
  expect(code).toBe(1)
})

test('state that survives --reset leaves no repeatable baseline', { tags: 'slow' }, async () => {
  const file = join(directory, 'state')
  const commands = ['--reset', `echo row >> '${file}'`, '--check', `cat '${file}'`]
  const { code, stdout } = await drill(...reads, ...commands, '--', ...relay, 'read-only')
  expect(stdout).toMatch(
    /Two runs without faults differ: .* 1 record in one run and 2 in the other/,
  )
  expect(code).toBe(2)
})

test('results that --reset leaves in place are refused, because they would hide a loss', async () => {
  const { code, stdout } = await drill(...reads, '--check', 'echo row', '--', ...relay, 'read-only')
  expect(stdout).toContain('--check gives the same result before and after the input is sent')
  expect(code).toBe(2)
})

describe('an example whose copies would hide a loss', () => {
  const change = {
    key: { id: 1004 },
    value: { before: { id: 1004 }, after: { id: 1004 }, source: { txId: 556 } },
  }

  function drillSink(example: object, options: string[], ...tenant: string[]) {
    const own = mkdtempSync(join(directory, 'sink-'))
    const [file, rows] = [join(own, 'example.json'), join(own, 'rows')]
    writeFileSync(file, JSON.stringify(example))
    return drill(
      ...['--reads', `orders=${file}`, '--only', 'tombstone', ...options],
      ...['--reset', `rm -rf '${rows}'; mkdir '${rows}'`],
      ...['--check', `find '${rows}' -type f -exec cat {} +`],
      ...['--', process.execPath, join(servicesDirectory, 'upsert.cjs'), rows, ...tenant],
    )
  }

  test.concurrent.for([
    ['an upsert', change, []],
    ['a filter on a tenant', { value: { id: 'evt-1', tenant_id: 'acme-1' } }, ['acme-1']],
  ] as const)(
    'is expanded with other fields for %s',
    { tags: 'slow' },
    async ([, example, tenant], { expect }) => {
      const { code, stdout } = await drillSink(example, [], ...tenant)
      expect(stdout).toMatch(/^ok +baseline +200 of 200 records$/m)
      expect(code).toBe(0)
    },
  )

  test.concurrent('keeps the fields of --vary, and the exit code is 2', { tags: 'slow' }, async ({
    expect,
  }) => {
    const { code, stdout } = await drillSink(change, ['--vary', '$.source.txId'])
    expect(stdout).toContain('new values in $.source.txId')
    expect(stdout).toMatch(/^inconclusive +baseline .* can't judge losses/m)
    expect(stdout).not.toMatch(/^ok /m)
    expect(code).toBe(2)
  })
})

describe('a service that never connects', () => {
  /** Like Gradle's daemon, its child leaves the process group. Both ignore SIGTERM. */
  const script = `
    const idle = "process.on('SIGTERM', () => {}); setInterval(() => {}, 1000)"
    const child = require('child_process').spawn(process.execPath, ['-e', idle], { detached: true })
    console.log('connecting to production')
    require('fs').writeFileSync(process.argv[1] + '.new', process.pid + ' ' + child.pid)
    require('fs').renameSync(process.argv[1] + '.new', process.argv[1])
    eval(idle)`

  async function startSilent(name: string, startTimeout: string) {
    const [pidFile, temporary] = [join(directory, `${name}.pids`), join(directory, name)]
    mkdirSync(temporary)
    const args = [
      ...reads,
      '--start-timeout',
      startTimeout,
      '--',
      process.execPath,
      '-e',
      script,
      pidFile,
    ]
    const running = start(buildCommand(args, { TMPDIR: temporary }))
    await vi.waitUntil(() => existsSync(pidFile), { timeout: 120_000 })
    const pids = readFileSync(pidFile, 'utf8').split(' ').map(Number)
    const listAlive = () => pids.filter((pid) => systemProcesses.identity(pid) !== null)
    return { running, pids, temporary, listAlive }
  }

  test('is stopped with its children, and reported', async () => {
    const { running, listAlive } = await startSilent('timeout', '6s')
    const { code, stdout } = await running.finished
    expect(stdout.toString()).toMatch(/never connected.*may be talking to a real one/)
    expect(stdout.toString()).toContain('connecting to production')
    expect([code, listAlive()]).toEqual([2, []])
  })

  test('leaves no process and no file behind after Ctrl-C', async () => {
    const { running, listAlive, temporary } = await startSilent('interrupted', '5m')
    running.child.kill('SIGINT')
    const { code } = await running.finished
    expect([code, listAlive(), readdirSync(temporary)]).toEqual([130, [], []])
  })
})

test.each([
  { args: ['--', 'true'], code: 2, message: '--reads' },
  { args: ['--reads', 'orders', '--', 'true'], code: 2, message: '--reads must be TOPIC=FILE' },
  { args: ['--reads', 'orders=none.jsonl', '--', 'true'], code: 2, message: 'no such file' },
  { args: [...reads, '--only', 'kil', '--', 'true'], code: 2, message: 'there is no drill "kil"' },
  { args: [...reads, '--writes', 'orders', '--', 'true'], code: 2, message: "can't be in both" },
  { args: [...reads, '--', 'docker', 'run', 'billing'], code: 2, message: 'reach the container' },
  { args: [...reads, '--', 'no-such-program'], code: 2, message: 'command not found' },
  {
    args: [...reads, '--reset', 'exit 3', '--', 'true'],
    code: 2,
    message: '--reset exited with code 3',
  },
  {
    args: [...reads, '--override', 'num.partitions=x', '--', 'true'],
    code: 125,
    message: 'num.partitions',
  },
])('an error is never mistaken for a finding: $message', async ({ args, code, message }) => {
  const result = await drill(...args)
  expect(result.stderr).toContain(message)
  expect(result.code).toBe(code)
})
