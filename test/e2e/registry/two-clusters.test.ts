// @module-tag slow-file
/**
 * Two clusters have different schemas under the ID 1. The first has port 8081, so the test has a
 * network of its own. Its steps build on each other.
 */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  ComposeNetwork,
  composeObstacle,
  killGroup,
  type Place,
} from '../../support/compose-network.ts'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

const record = (name: string, field: string) =>
  JSON.stringify({ type: 'record', name, fields: [{ name: field, type: 'int' }] })

/** It has Confluent's routes for one schema, and none of Jackdaw's. */
const otherMake = `
const version = { subject: 'orders-value', version: 1, id: 1, schema: ${JSON.stringify(record('Other', 'other'))} }
require('node:http').createServer(({ url, method }, response) => {
  const [path] = url.split('?')
  const body =
    method === 'POST' ? { ...version, is_compatible: true } :
    path === '/subjects' ? ['orders-value'] :
    path.endsWith('/versions') ? [1] :
    path.startsWith('/config') ? { compatibilityLevel: 'NONE' } :
    /^\\/(schemas\\/ids|subjects)\\//.test(path) ? version : null
  response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' })
  response.end(JSON.stringify(body ?? { error_code: 404, message: 'Not Found' }))
}).listen(8081, '127.0.0.1', () => console.log('ready'))`

let network: ComposeNetwork
let host: Place
let folder: string

async function sh(line: string) {
  const env = {
    PATH: `${process.env.JACKDAW_BIN ?? join(projectRoot, 'bin')}${delimiter}${process.env.PATH}`,
    JACKDAW_HOME: join(folder, 'first'),
    JACKDAW_FIRST_PORT: '',
    XDG_STATE_HOME: join(folder, 'state'),
    XDG_CONFIG_HOME: join(folder, 'config'),
    NODE_OPTIONS: '',
  }
  const command = host.enter({ command: 'sh', args: ['-c', `cd '${folder}'; ${line}`], env })
  const { code, stdout, stderr } = await run(command, { timeoutMs: 200_000 })
  return { code, stdout: String(stdout), stderr: String(stderr) }
}

async function succeed(line: string) {
  const said = await sh(line)
  expect(said, line).toMatchObject({ code: 0 })
  return said
}

const restartSecond = (options: string) =>
  succeed(`jackdaw stop --home second; jackdaw start --home second ${options}`)

function setSecond(name: string, value: string) {
  const path = join(folder, 'second', 'broker-1.properties')
  const others = readFileSync(path, 'utf8').replace(RegExp(`^${name}=.*`, 'm'), '')
  writeFileSync(path, `${others}\n${name}=${value}\n`)
}

/** Each has the words before the command, and its options. `schemas` takes no address. */
const ways = {
  JACKDAW_HOME: ['JACKDAW_HOME=second', ''],
  '--home': ['', '--home second'],
  'its address': ['', '-b localhost:9093'],
  'its port alone': ['', '-b :9093'],
  'its socket': ['', '-b "$PWD/second/run/1.sock"'],
  'its second listener': ['JACKDAW_HOME=second', '-b 127.0.0.2:9092'],
  'a profile': ['', '--cluster second'],
  "--home beside the first's variable": [
    'SCHEMA_REGISTRY_URL=http://localhost:8081',
    '--home second',
  ],
} as const
type Way = keyof typeof ways

const commands = {
  read: 'jackdaw consume orders --to end --max-messages 1 --output pretty',
  write: `jackdaw produce written '{"amount":1}' --schema order.avsc`,
  schemas: 'jackdaw schemas show orders-value',
}

/** Writes the number 7 under the ID 1, without a registry. */
const writeFramed = String.raw`printf '\0\0\0\0\1\16\n' | console-producer --home second --topic`

const warning = /using the schema registry of the cluster in \S+\/first;/g

/** What a command has used, in the words of the table. */
async function observe(use: keyof typeof commands, way: Way) {
  const [before, options] = ways[way]
  const { code, stdout, stderr } = await sh(`${before} ${commands[use]} ${options}`)
  const field = /celsius|amount|other/.exec(stdout)?.[0]
  const warnings = stderr.match(warning)?.length ?? 0
  if (field === 'celsius')
    return warnings === 1 ? 'warned' : `the first's, with ${warnings} warnings`
  if (code !== 0 && /isn't running.*start --registry/s.test(stderr)) return 'lost'
  if (code !== 0 && /nothing was written|no schema registry|--registry/.test(stderr))
    return 'refused'
  if (code !== 0 || warnings > 0) return `exit code ${code}: ${stderr}`
  if (use === 'write') return 'written'
  return { amount: 'own', other: 'other' }[field ?? ''] ?? 'bytes'
}

async function expectTable(rows: readonly (readonly [Way, string, string, string?])[]) {
  const seen = []
  for (const [way, , , schemas] of rows) {
    const uses = ['read', 'write', ...(schemas ? (['schemas'] as const) : [])] as const
    seen.push([way, ...(await Promise.all(uses.map((use) => observe(use, way))))])
  }
  expect(seen).toEqual(rows)
}

const expectFirstUnchanged = async () =>
  expect((await succeed('jackdaw schemas --json')).stdout).not.toContain('written')

describe.skipIf(composeObstacle !== null)('a command for the second of two clusters', () => {
  beforeAll(async () => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'jackdaw-two-')))
    network = new ComposeNetwork()
    host = (await network.open([])).host
    writeFileSync(join(folder, 'temp.avsc'), record('Temp', 'celsius'))
    writeFileSync(join(folder, 'order.avsc'), record('Order', 'amount'))
    await succeed(`jackdaw produce orders '{"celsius":21}' --schema temp.avsc &&
      jackdaw start --home second && jackdaw stop --home second &&
      jackdaw clusters add second localhost:9093`)
    // The same port as the first cluster's, on another address
    setSecond('listeners', 'PLAINTEXT://127.0.0.1:9093,MORE://127.0.0.2:9092')
    setSecond(
      'listener.security.protocol.map',
      'PLAINTEXT:PLAINTEXT,MORE:PLAINTEXT,CONTROLLER:PLAINTEXT',
    )
    await succeed(`jackdaw produce plain text --home second && ${writeFramed} orders`)
  })
  afterAll(async () => {
    await sh('jackdaw stop; jackdaw stop --home second')
    await network.close()
    rmSync(folder, { recursive: true, force: true })
  })

  test('uses port 8081 with a warning while its own registry has no schemas', async () => {
    await expectTable([['its address', 'warned', 'refused']])
    const piped = await succeed('jackdaw consume orders -e -b :9093')
    expect(piped.stderr).toMatch(/--registry http:\S+:8081, if they use .* another cluster's/)
    // This creates the registry's topic.
    await succeed('JACKDAW_HOME=second jackdaw schemas')
    await expectTable([['its address', 'warned', 'refused']])
    await expectFirstUnchanged()
  })

  test('uses its own registry once that has schemas', async () => {
    // This tool starts before the first schema, and must not hold on to port 8081.
    await succeed('jackdaw topics create late --home second')
    const early = sh(
      'avro-console-consumer --topic late --group early --from-beginning --max-messages 1 --bootstrap-server localhost:9093',
    )
    await succeed(`until consumer-groups --list --home second | grep -q early; do :; done
      JACKDAW_HOME=second jackdaw schemas register order.avsc --subject orders-value && ${writeFramed} late`)
    expect(await early).toMatchObject({
      stdout: '{"amount":7}\n',
      stderr: expect.not.stringMatching(warning),
    })
    await expectTable([
      ['JACKDAW_HOME', 'own', 'written', 'own'],
      ['--home', 'own', 'written'],
      ['its address', 'own', 'written'],
      ['its port alone', 'own', 'written'],
      ['its socket', 'own', 'written'],
      ['its second listener', 'own', 'written'],
      ['a profile', 'own', 'refused'],
      ["--home beside the first's variable", 'warned', 'refused'],
    ])
    await expectFirstUnchanged()
    const named = await sh(`${commands.read} -b :9093 --registry http://127.0.0.1:8081`)
    expect([named.stdout, named.stderr.match(warning)]).toEqual([
      expect.stringContaining('celsius'),
      null,
    ])
    const { stderr } = await succeed('jackdaw consume orders -e --output jsonl -b :9093')
    expect(stderr).toContain('add --registry http://127.0.0.1:8082')
  })

  test("doesn't pass a registry's ACLs with the owner's token through another listener", async () => {
    await restartSecond(
      '--override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    )
    await succeed(
      'acls --home second --add --allow-principal User:ANONYMOUS --topic plain --operation All',
    )
    await succeed(`${writeFramed} plain`)
    const through = async (address: string) =>
      (await sh(`JACKDAW_HOME=second jackdaw consume plain -e --output pretty -b ${address}`))
        .stdout
    expect(await through('127.0.0.2:9092')).toMatch(/^(?!.*(amount|celsius)).*text/s)
    expect(await through('127.0.0.1:9093')).toContain('amount')
  })

  test('uses port 8081 with a warning after --no-registry', async () => {
    await restartSecond('--no-registry')
    await expectTable([
      ['JACKDAW_HOME', 'warned', 'refused', 'warned'],
      ['its address', 'warned', 'refused'],
      ['its second listener', 'warned', 'refused'],
      ['a profile', 'bytes', 'refused'],
    ])
    await expectFirstUnchanged()
  })

  test("fails if the first has its registry's port, and says so in status and doctor", async () => {
    setSecond('jackdaw.registry.port', '8081')
    const started = await succeed(
      'jackdaw stop --home second; jackdaw consume plain -e -n 1 --home second --output pretty',
    )
    expect(started).toMatchObject({ stdout: expect.stringContaining('text') })
    expect(started.stderr).toMatch(/^jackdaw: starting a local broker on \S+ in /)
    await expectTable([
      ['JACKDAW_HOME', 'lost', 'lost', 'lost'],
      ['--home', 'lost', 'lost'],
      ['its address', 'lost', 'lost'],
      ['its second listener', 'lost', 'lost'],
      ['a profile', 'bytes', 'refused'],
    ])
    await expectFirstUnchanged()
    const piped = await succeed('jackdaw consume orders -e --home second')
    expect(piped.stderr).toMatch(/printed as bytes, and .* isn't running.*start --registry/)
    for (const command of ['status', 'doctor']) {
      const { stdout } = await succeed(`jackdaw ${command} --home second`)
      expect(stdout).toContain("the schema registry isn't running")
    }
  })

  test("uses another make's registry on that port without a warning", async () => {
    await succeed('jackdaw stop --home second; jackdaw stop')
    const server = network.start(host.enter({ command: process.execPath, args: ['-e', otherMake] }))
    await server.outputs((text) => text.includes('ready'), 200_000)
    await succeed('jackdaw start --home second')
    await expectTable([
      ['JACKDAW_HOME', 'other', 'written', 'other'],
      ['its address', 'other', 'written'],
      ['its second listener', 'other', 'written'],
    ])
    await succeed('jackdaw stop --home second')
    await killGroup(server)
  })

  test('has its own registry again after the advised commands', async () => {
    await succeed('jackdaw start; jackdaw start --home second')
    const { stderr } = await sh(`${commands.read} -b :9093`)
    const advice = [...stderr.matchAll(/"(jackdaw [^"]+)"/g)].map(([, command]) => command)
    expect(advice).toHaveLength(2)
    await succeed(advice.join(' && '))
    await expectTable([['its address', 'own', 'written']])
  })

  test('uses the registry of a temporary cluster at that address', async () => {
    const { stdout } = await succeed(`jackdaw run -- sh -c '
      jackdaw produce orders {\\"amount\\":7} --schema order.avsc &&
      env -u SCHEMA_REGISTRY_URL JACKDAW_HOME=first ${commands.read} -b $KAFKA_BOOTSTRAP_SERVERS'`)
    expect(stdout).toContain('amount')
  })
})
