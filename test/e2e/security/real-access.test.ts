// @module-tag slow-file
/** The tools through a real SSH server, through a busy registry, and with kcat's files. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { createServer as createTcpServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { issue } from '../../support/certificates.ts'
import { freePorts } from '../../support/ports.ts'
import { listenOnLoopback, relay } from '../../support/private-network.ts'
import { which } from '../../support/project.ts'
import { hasSshd, passphrase, startSshd, wrapSsh } from '../../support/sshd.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

const session = newSession()
const { folder } = session
const withSsh = 'export PATH="$PWD/bin:$PATH" TMPDIR="$PWD/tmp";'
const write = (name: string, text: string) => writeFileSync(join(folder, name), text)
const persistent = `ControlMaster auto\nControlPath ${folder}/mux\nControlPersist 60`
let address: string
let registryUrl: string

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(`${withSsh} ${line}`)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

beforeAll(async () => {
  mkdirSync(join(folder, 'tmp'))
  write('order.avsc', '{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}')
  await session.sh(`echo '{"id":7}' | jackdaw produce orders --schema order.avsc`)
  address = (await session.status()).brokers[0]!.address
  registryUrl = /http:\/\/[\d.:]+/.exec(await run('jackdaw status'))![0]
  const registry = new SchemaRegistry([{ url: registryUrl }])
  for (let number = 1; number < 200; number++) {
    await registry.register(`s${number}`, { schema: '"int"', schemaType: 'AVRO', references: [] })
  }
})
afterAll(() => session.end())

describe.skipIf(!hasSshd)('a bastion', () => {
  async function addBastion(settings = '', urls = registryUrl) {
    const sshd = await startSshd(folder, settings)
    onTestFinished(sshd.close)
    await run(
      `jackdaw clusters add far ${address} --replace --ssh ${sshd.destination} --property schema.registry.url=${urls}`,
    )
    return sshd
  }

  test.skipIf(!hasTerminals).each([
    ['schemas --json', /"subject"/g, 200],
    ['consume orders -n 1 --from-beginning', /"id": ?7/g, 1],
  ])('"%s" prompts and logs in once, and leaves no socket', async (command, output, count) => {
    const sshd = await addBastion()
    wrapSsh(folder, '', 'locked')
    const typed = [{ prompt: 'Enter passphrase', keys: `${passphrase}\r` }]
    const line = `${withSsh} jackdaw ${command} --cluster far`
    const { code, text } = await atTerminal(session, line, typed)
    expect([code, text.match(output)?.length], text).toEqual([0, count])
    expect([text.split('Enter passphrase').length - 1, sshd.countLogins()]).toEqual([1, 1])
    expect(readdirSync(join(folder, 'tmp')).filter((name) => name.includes('ssh'))).toEqual([])
  })

  test("the user's persistent master serves one command after another", async () => {
    const sshd = await addBastion()
    wrapSsh(folder, persistent)
    await run('jackdaw topics --list --cluster far && jackdaw topics --list --cluster far')
    await run(`ssh -O exit ${sshd.destination}`)
    expect(sshd.countLogins()).toBe(1)
  })

  test("the registry's second URL is tried if the bastion can't reach the first", async () => {
    const [closed] = await freePorts(1)
    await addBastion('', `http://127.0.0.1:${closed},${registryUrl}`)
    wrapSsh(folder, '')
    expect(JSON.parse(await run('jackdaw schemas --json --cluster far'))).toHaveLength(200)
  })

  test.each([
    ['our', ''],
    ["the user's", persistent],
  ])('a forbidden forward ends the command after one login with %s master', async (_, config) => {
    const sshd = await addBastion('AllowTcpForwarding no')
    wrapSsh(folder, config)
    const { code, stderr } = await session.sh(`${withSsh} jackdaw lag --cluster far`)
    await session.sh(`${withSsh} ssh -O exit ${sshd.destination}`)
    expect([code, stderr]).toEqual([1, expect.stringContaining('AllowTcpForwarding')])
    expect(sshd.countLogins()).toBe(1)
  })

  test('the second bootstrap address is used if the bastion forbids the first', async () => {
    const [closed] = await freePorts(1)
    const sshd = await addBastion(`PermitOpen ${address}`)
    wrapSsh(folder, '')
    await run(
      `jackdaw clusters add far 127.0.0.1:${closed},${address} --replace --ssh ${sshd.destination}`,
    )
    expect(await run('jackdaw topics --list --cluster far')).toContain('orders')
  })

  test("commands that start the user's master at once leave no ssh that never expires", async () => {
    const sshd = await addBastion()
    wrapSsh(folder, persistent)
    const list = 'jackdaw topics --list --cluster far'
    expect((await run(`${list} & ${list} & ${list}; wait`)).match(/orders/g)).toHaveLength(3)
    await run(`ssh -O exit ${sshd.destination}`)
    await until(async () => expect(await run('ps -A -o args')).not.toContain(sshd.destination))
  })

  test.each([
    ['', 'ServerAliveInterval=5'],
    ['ServerAliveInterval 60', undefined],
    ['ServerAliveInterval 0', undefined],
    ['Host other\nServerAliveInterval 0', 'ServerAliveInterval=5'],
    ['Match host other\nServerAliveInterval 0', 'ServerAliveInterval=5'],
    ['Host * !other\nServerAliveInterval 0', undefined],
    ['BatchMode yes\nHost other\nServerAliveInterval 0', 'ServerAliveInterval=5'],
    ['ServerAliveCountMax 0', undefined],
    ['BatchMode yes', 'ServerAliveInterval=5'],
    ['BatchMode yes\nServerAliveInterval 300', undefined],
  ])('with "%s" in the config, the login gets the option %s', async (config, option) => {
    await addBastion()
    wrapSsh(folder, config)
    write('ssh.args', '')
    await run('jackdaw topics --list --cluster far')
    expect(/ServerAliveInterval=\d+/.exec(await run('cat ssh.args'))?.[0]).toBe(option)
  })

  test('a producer logs in again after the connection to the bastion has vanished', async () => {
    const { destination, countLogins } = await addBastion()
    const clients: Socket[] = []
    const link = await listenOnLoopback(
      createTcpServer((client) => {
        clients.push(client)
        relay(
          Number(new URL(destination).port),
          () => client,
          () => client.destroy(),
        )
      }),
    )
    onTestFinished(link.close)
    const alias = `HostKeyAlias [127.0.0.1]:${new URL(destination).port}`
    wrapSsh(folder, `${alias}\nServerAliveCountMax 1`)
    await run(
      `jackdaw clusters add far ${address} --replace --ssh ssh://ann@127.0.0.1:${link.port}`,
    )
    const producer = session.start(`${withSsh} exec jackdaw produce roaming --cluster far`, {
      keepStdinOpen: true,
    })
    const read = async () =>
      (await session.sh('jackdaw consume roaming --to end --output plain')).stdout
    producer.child.stdin!.write('a\n')
    await until(async () => expect(await read()).toBe('a\n'))
    for (const client of clients) client.unpipe()
    producer.child.stdin!.end('b\n')
    const { code, stderr } = await producer.finished
    expect([code, await read(), countLogins()], String(stderr)).toEqual([0, 'a\nb\n', 2])
    expect(String(stderr)).toContain('has lost its connection')
  })

  test('a command says that it is waiting for a jump host, and leaves no ssh behind', async () => {
    const jump = await listenOnLoopback(createTcpServer())
    onTestFinished(jump.close)
    wrapSsh(folder, `Host far\nHostName 127.0.0.1\nProxyJump 127.0.0.1:${jump.port}`)
    await run(`jackdaw clusters add far ${address} --replace --ssh far`)
    const command = session.start(`${withSsh} exec jackdaw topics list --cluster far`)
    await until(() =>
      expect(String(command.stderr())).toContain(
        `waiting for ssh far to log in through [127.0.0.1]:${jump.port}`,
      ),
    )
    command.child.kill()
    await command.finished
    await until(async () =>
      expect(await run('ps -A -o args')).not.toContain(`${folder}/ssh.config`),
    )
  })
})

test.skipIf(!hasTerminals)(
  'clusters add checks the second address if the first is down',
  async () => {
    const [closed] = await freePorts(1)
    const { text } = await atTerminal(
      session,
      `jackdaw clusters add two 127.0.0.1:${closed},${address}`,
    )
    expect(text).toMatch(/^ok .*broker/m)
    expect(text).not.toMatch(/^NO/m)
  },
)

test("a registry's private CA can be named in each client's way, from any directory", async () => {
  const authority = issue('company', null, { isAuthority: true })
  const { certificate: cert, key } = issue('server', authority, { names: ['localhost'] })
  const server = await listenOnLoopback(createTlsServer({ cert, key }, (_, out) => out.end('[]')))
  onTestFinished(server.close)
  write('ca.pem', authority.certificate)
  const add = `jackdaw clusters add tls ${address} --replace --property schema.registry.url=https://localhost:${server.port}`
  const list = 'jackdaw schemas --json --cluster tls'
  const { stderr } = await session.sh(`${add} && ${list}`)
  expect(stderr).toContain('set schema.registry.ssl.truststore.location')
  await run(`KAFKA_OPTS=-Djavax.net.ssl.trustStore=ca.pem ${list}`)
  for (const name of ['ca', 'truststore']) {
    await run(`${add} --property schema.registry.ssl.${name}.location=ca.pem && cd tmp && ${list}`)
  }
})

type Override = (method: string, path: string) => [status: number, body: unknown] | undefined

/** The local registry, except where `override` responds. */
async function serveFront(override: Override): Promise<string> {
  const front = await listenOnLoopback(
    createServer(async (request, response) => {
      const { method = '', url = '' } = request
      let body = ''
      for await (const chunk of request) body += chunk
      const own = override(method, url)
      if (own !== undefined) return void response.writeHead(own[0]).end(JSON.stringify(own[1]))
      const headers = { 'content-type': 'application/json' }
      const real = await fetch(registryUrl + url, { method, headers, body: body || null })
      response.writeHead(real.status).end(await real.text())
    }),
  )
  onTestFinished(front.close)
  return `http://127.0.0.1:${front.port}`
}

const search = (url: string) =>
  `jackdaw consume orders --from-beginning --to end --output objects --where '$.id=7' --registry ${url}`

test('results are complete if every third request gets 429 or 503', async () => {
  async function addBusyProfile(name: string): Promise<string> {
    let requests = 0
    const url = await serveFront(() =>
      ++requests % 3 === 0 ? [requests % 2 ? 429 : 503, {}] : undefined,
    )
    await run(`jackdaw clusters add ${name} ${address} --property schema.registry.url=${url}`)
    return url
  }
  const url = await addBusyProfile('busy')
  // A copy only registers schemas if its target has another registry.
  await addBusyProfile('other')
  expect(JSON.parse(await run('jackdaw schemas --json --cluster busy'))).toHaveLength(200)
  expect(await run(search(url))).toContain('"id":7')
  const exported = await run('jackdaw export --cluster busy')
  expect(exported).toBe(await run('jackdaw export'))
  write('topics.yaml', exported.replace('orders:', 'applied:'))
  await run('jackdaw apply topics.yaml --cluster busy')
  await run('jackdaw copy orders --as copied --from-cluster busy --to-cluster other --yes')
  const subjects = await new SchemaRegistry([{ url: registryUrl }]).listSubjects()
  expect(subjects).toEqual(expect.arrayContaining(['applied-value', 'copied-value']))
})

test.each([
  ['consume', 1, search],
  ['find', 2, (url: string) => `jackdaw find orders --where '$.id=7' --registry ${url}`],
])('%s exits with %i if the registry keeps failing', async (_, exitCode, toLine) => {
  const url = await serveFront(() => [429, { error_code: 42901, message: 'Too many requests' }])
  const { code, stderr } = await session.sh(toLine(url))
  expect([code, stderr]).toEqual([exitCode, expect.stringMatching(/incomplete.*Too many requests/)])
})

test.each<[string, (all: object[]) => [number, unknown]]>([
  [
    'has null references and no paging',
    (all) => [200, all.map((v) => ({ ...v, references: null }))],
  ],
  ['repeats its first page', (all) => [200, all.slice(0, 150)]],
  ['is missing', () => [404, { error_code: 404, message: 'Not found' }]],
])('all versions are listed if GET /schemas %s', async (_, respond) => {
  const list = async (url: string) =>
    (await new SchemaRegistry([{ url }]).listAllVersions())
      .map(({ subject, version, id, references }) => ({ subject, version, id, references }))
      .sort((a, b) => a.subject.localeCompare(b.subject))
  const all = await new SchemaRegistry([{ url: registryUrl }]).listAllVersions()
  const url = await serveFront((_, path) =>
    path.startsWith('/schemas?') ? respond(all) : undefined,
  )
  expect(await list(url)).toEqual(await list(registryUrl))
})

test('compatibility is checked by version if the registry has no other way', async () => {
  const url = await serveFront((_, path) =>
    /^\/compatibility\/.*\/versions\?/.test(path) ? [404, { detail: 'Not Found' }] : undefined,
  )
  write('string.avsc', '"string"')
  write('broken.avsc', '{"type":"nothing"}')
  const check = async (file: string, subject: string) =>
    (await session.sh(`jackdaw schemas check ${file} --subject ${subject} --registry ${url}`)).code
  expect(await check('order.avsc', 'orders-value')).toBe(0)
  expect(await check('string.avsc', 'orders-value')).toBe(1)
  expect(await check('string.avsc', 'new-value')).toBe(0)
  expect(await check('broken.avsc', 'new-value')).toBe(1)
})

test('a Protobuf schema is not found without the references of its imports', async () => {
  const registry = new SchemaRegistry([{ url: registryUrl }])
  const proto = (text: string) => ({ schema: `syntax = "proto3"; ${text}`, schemaType: 'PROTOBUF' })
  await registry.register('b.proto', { ...proto('message B {}'), references: [] })
  const importing = proto('import "b.proto"; message A { B b = 1; }')
  const references = [{ name: 'b.proto', subject: 'b.proto', version: 1 }]
  await registry.register('a', { ...importing, references })
  expect(await registry.lookUp('a', { ...importing, references })).toMatchObject({ version: 1 })
  await expect(registry.lookUp('a', { ...importing, references: [] })).rejects.toMatchObject({
    errorCode: 42201,
  })
})

describe.skipIf(which('kcat') === null)("kcat's files", () => {
  test.each(['consistent_random', 'murmur2', 'fnv1a'])(
    'partitioner=%s puts each key where kcat does',
    async (name) => {
      write(
        'kcat.conf',
        `bootstrap.servers=${address}\ntopic.partitioner=${name}\nauto.offset.reset=smallest\nenable.auto.commit=0\npartition.assignment.strategy=cooperative-sticky\napi.version.request=true\nmax.in.flight=1000000\nmessage.timeout.ms=0\nlinger.ms=0.5\ncompression.codec=gzip\n`,
      )
      await run(`jackdaw clusters add kcat --replace --config kcat.conf`)
      await run(`jackdaw topics --create --topic ${name} --partitions 7`)
      const input = "seq 20 | sed 's/.*/key&:v/'"
      await run(`${input} | kcat -F kcat.conf -P -t ${name} -K:`)
      await run(
        `${input} | jackdaw console-producer --cluster kcat --topic ${name} --reader-property parse.key=true --reader-property key.separator=:`,
      )
      const read = await run(
        `jackdaw consume ${name} --cluster kcat --group ${name} -n 40 --timeout-ms 60000 --output jsonl`,
      )
      const records = read
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line))
      expect(records).toHaveLength(40)
      expect(new Set(records.map(({ key, partition }) => `${key} ${partition}`)).size).toBe(20)
    },
  )
})
