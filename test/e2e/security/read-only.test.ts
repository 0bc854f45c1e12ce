/** A recording proxy is the only way to the broker and to the registry of a read-only profile. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { hasBrowser, startBrowser, visit } from '../../support/browser.ts'
import { freePorts } from '../../support/ports.ts'
import { listenOnLoopback } from '../../support/private-network.ts'
import { end } from '../../support/processes.ts'
import { isWrite, startRecordingProxy } from '../../support/recording-proxy.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let proxy: Awaited<ReturnType<typeof startRecordingProxy>>
let registry: Awaited<ReturnType<typeof listenOnLoopback>>
const registryWrites: string[] = []

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

beforeAll(async () => {
  session = newSession()
  const [port] = await freePorts(1)
  proxy = await startRecordingProxy(port!)
  const files = {
    'order.avsc': '"string"',
    'other.avsc': '"long"',
    'delete.json': '{"version":1,"partitions":[{"topic":"orders","partition":0,"offset":1}]}',
    'move.json': '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1]}]}',
    'topics.yaml': 'topics:\n  new:\n    partitions: 1\n',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(session.folder, name), text)
  await run(
    `jackdaw start --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer --override allow.everyone.if.no.acl.found=true --override listeners=PLAINTEXT://127.0.0.1:${port} --override advertised.listeners=PLAINTEXT://${proxy.address}`,
  )
  await run('seq 10 | jackdaw produce orders && echo 1 | jackdaw produce orders-dlt')
  await run('jackdaw consume orders --group billing --from-beginning -n 5')
  await run('jackdaw schemas register order.avsc --subject orders-value')
  const target = (await run('jackdaw schemas serve')).trim()
  registry = await listenOnLoopback(
    http.createServer((request, response) => {
      const { method, url, headers } = request
      const isLookup = method === 'POST' && !/^\/subjects\/.*\/versions/.test(url!)
      if (method !== 'GET' && !isLookup) registryWrites.push(`${method} ${url}`)
      const forwarded = http.request(
        target + url,
        { method, headers: { ...headers, host: new URL(target).host } },
        (answer) => answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
      )
      request.pipe(forwarded)
    }),
  )
  await run(
    `jackdaw clusters add prod ${proxy.address} --read-only --property schema.registry.url=http://127.0.0.1:${registry.port}`,
  )
})
afterAll(async () => {
  await session.end()
  proxy.close()
  registry.close()
})

const takeWrites = () => [
  ...proxy
    .take()
    .filter(isWrite)
    .map(({ key }) => key),
  ...registryWrites.splice(0),
]

async function record(command: string) {
  takeWrites()
  const profile = /--profile|--to-cluster/.test(command) ? '' : '--cluster prod'
  const [name, ...words] = command.split(' ')
  const { code, stdout, stderr } = await session.sh(
    `echo '"x"' | jackdaw ${name} ${profile} ${words.join(' ')}`,
  )
  return { code, output: stdout + stderr, writes: takeWrites() }
}

test.each([
  'topics --create --topic new',
  'topics --alter --topic orders --partitions 2',
  'configs --alter --topic orders --add-config retention.ms=1',
  'configs --alter --user ann --add-config producer_byte_rate=1',
  'acls --profile prod --add --allow-principal User:ann --cluster',
  'produce orders',
  'produce new --schema other.avsc',
  'console-producer --topic orders',
  'consume orders --group billing',
  'console-share-consumer --topic orders',
  'consumer-groups --delete --group billing',
  'consumer-groups --delete-offsets --group billing --topic orders',
  'consumer-groups --reset-offsets --group billing --all-topics --to-earliest --execute',
  'share-groups --reset-offsets --group jobs --topic orders --to-earliest --execute',
  'streams-application-reset --application-id billing --input-topics orders',
  'delete-records --offset-json-file delete.json',
  'leader-election --election-type preferred --all-topic-partitions',
  'reassign-partitions --execute --reassignment-json-file move.json',
  'features upgrade --feature share.version=1',
  'cluster unregister --id 5',
  'metadata-quorum remove-controller -i 5 -d AAAAAAAAAAAAAAAAAAAAAg',
  'transactions forceTerminateTransaction --transactionalId t',
  'delegation-tokens --create --max-life-time-period -1',
  'client-metrics --alter --name m --interval 1000',
  'producer-perf-test --topic orders --num-records 1 --record-size 1 --throughput -1',
  'consumer-perf-test --topic orders --num-records 1',
  'share-consumer-perf-test --topic orders --num-records 1',
  'verifiable-producer --topic orders --max-messages 1',
  'verifiable-consumer --topic orders --group-id g',
  'apply topics.yaml',
  'copy orders --as copied --to-cluster prod --yes',
  'redrive orders-dlt --send-to orders --execute',
  'schemas register other.avsc --subject new-value',
  'schemas delete orders-value',
])('jackdaw %s is refused', async (command) => {
  const { code, output, writes } = await record(command)
  expect({ output, writes }).toEqual({
    output: expect.stringMatching(/prod is read-only.*--allow-writes/),
    writes: [],
  })
  expect(code, output).not.toBe(0)
})

test.each([
  ['topics --describe', /orders/],
  ['configs --describe --topic orders --all', /retention\.ms/],
  ['consumer-groups --describe --group billing', /billing/],
  ['consumer-groups --reset-offsets --group billing --all-topics --to-earliest --dry-run', /NEW/],
  ['console-consumer --topic orders --from-beginning --max-messages 2', /^1\n2\n/],
  ['consume orders --to end', /"10"/],
  ['get-offsets --topic orders', /orders:0:10/],
  ['log-dirs --describe', /orders-0/],
  ['transactions list', /TransactionalId/],
  ['lag', /billing/],
  ['why', /./],
  ['top', /orders/],
  ['find orders 7', /"7"/],
  ['export --all', /orders/],
  ['doctor', /^ok/],
  ['schemas check order.avsc --subject orders-value', /orders-value/],
  ['redrive orders-dlt --send-to orders', /Add --allow-writes --execute/],
])('jackdaw %s works', async (command, output) => {
  const said = await record(command)
  expect(said).toMatchObject({ output: expect.stringMatching(output), writes: [] })
  expect(said.output).not.toContain('is read-only')
})

test.each(['--allow-writes=false', '--allow-writes no'])('%s allows nothing', async (flag) => {
  expect(await record(`topics --create --topic refused ${flag}`)).toMatchObject({
    output: expect.stringContaining('--allow-writes takes no value'),
    writes: [],
  })
})

test('no setting overrides the protection, but --allow-writes does', async () => {
  writeFileSync(join(session.folder, 'off.properties'), 'readOnly=false\nallow.writes=true\n')
  const refused = await record('topics --delete --topic orders-dlt --command-config off.properties')
  expect(refused.output).toContain(
    'prod is read-only, so nothing was deleted. Add --allow-writes to run this command anyway.',
  )
  for (const command of [
    'topics --create --topic allowed',
    'produce allowed',
    'apply topics.yaml',
    'schemas register other.avsc --subject allowed-value',
  ]) {
    const { code, output, writes } = await record(`${command} --allow-writes`)
    expect([code, writes.length > 0], output).toEqual([0, true])
  }
})

test('even with --allow-writes, produce creates no remote topic with extra partitions', async () => {
  const produce = `echo '{"partition":5,"value":"a"}' | jackdaw produce wide`
  expect(await session.sh(`${produce} --cluster prod --allow-writes`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('there is no topic wide'),
  })
  expect((await session.sh(produce)).stderr).toContain('was created with 6 partitions')
})

test.skipIf(!hasTerminals)('top hides its actions', async () => {
  takeWrites()
  const { text } = await atTerminal(
    session,
    'stty rows 30; TERM=xterm jackdaw top --cluster prod',
    [
      { prompt: 'orders', keys: 'd' },
      { prompt: 'read-only', keys: 'q' },
    ],
  )
  expect(text).not.toMatch(/create|delete|produce/)
  expect(takeWrites()).toEqual([])
})

test.skipIf(!hasBrowser)('the web UI hides its actions, and refuses each of them', async () => {
  const folder = new URL('../../../src/ui/server/', import.meta.url)
  const sources = readdirSync(folder).map((name) => readFileSync(new URL(name, folder), 'utf8'))
  const changes = [...sources.join('').matchAll(/(\w+): \{\s*isChange: true/g)].map(
    ([, name]) => name,
  )
  expect(changes).toEqual(expect.arrayContaining(['produce', 'registerSchema', 'addUser']))
  takeWrites()
  const ui = session.start('exec jackdaw ui --no-open --port 0 --cluster prod')
  onTestFinished(() => end(ui, 'SIGINT').then(() => {}))
  const browser = await startBrowser()
  onTestFinished(() => browser.close())
  await ui.outputs((output) => output.includes('token='), 40_000)
  const { page } = await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])
  await page.getByText('Read-only').waitFor()
  expect(await page.getByRole('button', { name: /Unlock|Create/ }).count()).toBe(0)
  const send = (name: string) =>
    page.evaluate(async (path) => {
      const authorization = `Bearer ${Reflect.get(globalThis, 'localStorage').session}`
      const headers = { 'content-type': 'application/json', authorization }
      return (await fetch(path, { method: 'POST', headers, body: '{}' })).text()
    }, `/call/${name}`)
  await send('unlock')
  for (const name of changes) expect(await send(name!), name).toContain('The web UI is read-only')
  expect(takeWrites()).toEqual([])
})
