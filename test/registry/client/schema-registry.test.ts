/** What the client of a schema registry says about servers that do not answer as expected. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { type AddressInfo, connect, createServer as createNetServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, test } from 'vitest'
import { findRegistryOfRecords, registryServers } from '../../../src/cli/connect/find-registry.ts'
import { ClientConfigs } from '../../../src/cli/connect/settings/client-configs.ts'
import { RegistryError, SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { issue } from '../../support/certificates.ts'

const cleanUps: (() => void)[] = []
afterEach(() => {
  for (const cleanUp of cleanUps.splice(0).reverse()) cleanUp()
})

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  cleanUps.push(() => {
    server.close()
    if ('closeAllConnections' in server) (server.closeAllConnections as () => void)()
  })
  return (server.address() as AddressInfo).port
}

const serve = async (handle: RequestListener): Promise<string> =>
  `http://127.0.0.1:${await portOf(createServer(handle))}`

/** A port on which nothing can listen, because a connection of this test has it. */
async function silentPort(): Promise<number> {
  const port = await portOf(createNetServer((socket) => socket.on('error', () => {}).resume()))
  const socket = connect(port, '127.0.0.1')
  cleanUps.push(() => socket.destroy())
  await new Promise((resolve) => socket.once('connect', resolve))
  return socket.localPort!
}

const failureOf = (url: string, timeoutMs?: number): Promise<RegistryError> =>
  new SchemaRegistry([{ url }], timeoutMs === undefined ? {} : { timeoutMs })
    .listSubjects()
    .then(() => expect.unreachable())
    .catch((error) => {
      expect(error).toBeInstanceOf(RegistryError)
      return error
    })

test.each<[string, RequestListener, string]>([
  ['no login', (_, response) => response.writeHead(401).end(), 'URL requires authentication'],
  [
    'another address',
    (_, response) => response.writeHead(302, { location: '/x' }).end(),
    'URL has moved: it returned HTTP 302',
  ],
  ['a page', (_, response) => response.end('<html>'), "check that it's a schema registry"],
  [
    'other JSON',
    (_, response) => response.end('{"subjects":[]}'),
    "check that it's a schema registry",
  ],
  ['a closed connection', (request) => request.destroy(), 'URL closed the connection'],
  [
    'a refusal with control characters',
    (_, response) =>
      response.writeHead(422).end(JSON.stringify({ error_code: 42201, message: 'a\n\u001b[2J' })),
    'the registry rejected the request: a\\n\\u001b[2J',
  ],
])('a registry that answers with %s', async (_, handle, expected) => {
  const url = await serve(handle)
  expect((await failureOf(url)).message).toContain(expected.replace('URL', url))
})

test.each<[string, RequestListener]>([
  ['does not answer', () => {}],
  ['stops in the middle of its answer', (_, response) => void response.write('["a"')],
])('a registry that %s has a time limit', async (_, handle) => {
  const url = await serve(handle)
  const { message } = await failureOf(url, 200)
  expect(message).toBe(`${url} did not respond within 0.2 seconds`)
})

test('where nothing listens, the error says how to start a registry', async () => {
  const port = await silentPort()
  const url = `http://127.0.0.1:${port}`
  expect((await failureOf(url)).message).toBe(
    `no schema registry is listening on ${url}; "jackdaw schemas serve --port ${port}" starts one`,
  )
  const other = await serve((_, response) => response.end('["orders"]'))
  expect(await new SchemaRegistry([{ url }, { url: other }]).listSubjects()).toEqual(['orders'])
})

test('TLS is used for https, and its errors name the address', async () => {
  const { certificate, key } = issue('registry', null)
  const port = await portOf(createTlsServer({ cert: certificate, key }))
  expect((await failureOf(`https://127.0.0.1:${port}`)).message).toMatch(
    /^https:\S+ cannot be used: self-signed certificate/,
  )
  const plain = await serve(() => {})
  const { message } = await failureOf(plain.replace('http:', 'https:'))
  expect(message).toContain('does not use TLS')
})

test('a login reaches the registry and no error', async () => {
  const seen: (string | undefined)[] = []
  const url = await serve((request, response) => {
    seen.push(request.headers.authorization)
    response.writeHead(401).end()
  })
  const given = url.replace('//', '//ann:s%40cret@')
  const [server] = await registryServers({ registry: given }, scriptedMachine())
  const refusal = await new SchemaRegistry([server!]).listSubjects().catch((error) => error)
  expect(refusal.message).toBe(`${url} rejected the credentials`)
  expect(seen).toEqual([`Basic ${Buffer.from('ann:s@cret').toString('base64')}`])
})

describe('the registry that a command uses', () => {
  const registryUrl = { SCHEMA_REGISTRY_URL: 'https://a:1/path/, b:2' }
  const cluster = { 'bootstrap.servers': 'kafka:9092' }
  const withUrl = { ...cluster, 'schema.registry.url': 'http://u:p@registry:8081' }
  const clusters = {
    bare: cluster,
    staging: withUrl,
    login: { ...withUrl, 'basic.auth.user.info': 'ann:secret' },
    java: { ...withUrl, 'schema.registry.basic.auth.user.info': 'bob:secret' },
  }

  test.each<[string, Parameters<typeof registryServers>[0], Record<string, string>, object[]]>([
    ['nothing', {}, {}, [{ url: 'http://127.0.0.1:8081' }]],
    ['an empty variable', {}, { SCHEMA_REGISTRY_URL: '' }, [{ url: 'http://127.0.0.1:8081' }]],
    ['the variable', {}, registryUrl, [{ url: 'https://a:1/path' }, { url: 'http://b:2' }]],
    ['--registry', { registry: 'localhost:7' }, registryUrl, [{ url: 'http://localhost:7' }]],
    [
      'a cluster',
      { cluster: 'staging' },
      registryUrl,
      [{ url: 'http://registry:8081', login: 'u:p' }],
    ],
    [
      'a cluster with a login',
      { cluster: 'login' },
      {},
      [{ url: 'http://registry:8081', login: 'ann:secret' }],
    ],
    [
      'a cluster with the names of Java',
      { cluster: 'java' },
      {},
      [{ url: 'http://registry:8081', login: 'bob:secret' }],
    ],
  ])('with %s', async (_, options, env, expected) => {
    const servers = await registryServers(options, machineWith(env))
    // The developer's own cluster may be on port 8081.
    expect(servers.map(({ isBorrowed: _, ...server }) => server)).toEqual(expected)
  })

  test.each([
    [{ cluster: 'bare' }, /bare has no schema\.registry\.url/],
    [{ cluster: 'staging', registry: 'http://a' }, /give only one/],
    [{ registry: 'ftp://u:secret@a' }, /^--registry takes an address such as http:\S+$/],
    [{ registry: 'http://u:secret@a:x' }, /^--registry takes an address such as http:\S+$/],
  ])('%j is refused', async (options, message) => {
    await expect(registryServers(options, machineWith({}))).rejects.toThrow(message)
  })

  test('no tool warns of the settings that a cluster has for its registry', () => {
    const names = ['schema.registry.url', 'basic.auth.user.info', 'basic.author']
    const configs = new ClientConfigs({}, new Map(names.map((name) => [name, 'x'])))
    expect(configs.unknown()).toEqual(['basic.author'])
  })

  function machineWith(env: Record<string, string>) {
    const folder = mkdtempSync(join(tmpdir(), 'jackdaw-registry-'))
    cleanUps.push(() => rmSync(folder, { recursive: true }))
    mkdirSync(join(folder, 'jackdaw'))
    const file = join(folder, 'jackdaw', 'clusters.json')
    writeFileSync(file, JSON.stringify(clusters), { mode: 0o600 })
    return scriptedMachine({
      env: { ...env, XDG_CONFIG_HOME: folder, JACKDAW_HOME: folder, JACKDAW_NO_START: '1' },
    })
  }
})

test('a bearer token is sent only to the registry that its config file names', async () => {
  const sent: (string | undefined)[] = []
  const handle: RequestListener = (request, response) => {
    sent.push(request.headers.authorization)
    response.end('[]')
  }
  const [named, other] = [await serve(handle), await serve(handle)]
  const commandProperties = [`schema.registry.url=${named}`, 'bearer.auth.token=secret']
  for (const options of [{ commandProperties }, { commandProperties, registry: other }]) {
    await (await findRegistryOfRecords(options, scriptedMachine({})))!.listSubjects()
  }
  expect(sent).toEqual(['Bearer secret', undefined])
})
