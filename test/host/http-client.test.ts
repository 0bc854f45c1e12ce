/** What the HTTP client repeats, follows and trusts. All servers are on loopback. */
import dns from 'node:dns'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import http, { type OutgoingHttpHeaders } from 'node:http'
import https from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createFetchText } from '../../src/host/fetch-text.ts'
import { HttpClient } from '../../src/host/http-client.ts'
import { findEnvironmentProxy } from '../../src/host/routes/proxy-settings.ts'
import { issue } from '../support/certificates.ts'
import { freePorts } from '../support/ports.ts'
import { httpProxy, listenOnLoopback } from '../support/private-network.ts'

type Reply = [status: number, headers?: OutgoingHttpHeaders, body?: string]

/** Repeats the last reply. */
async function serve(...replies: Reply[]) {
  const seen = { requests: 0, connections: 0 }
  const server = http.createServer((_, response) => {
    const [status, headers, body] = replies[seen.requests++] ?? replies.at(-1)!
    response.writeHead(status, headers).end(body)
  })
  const { port, close } = await listenOnLoopback(server.on('connection', () => seen.connections++))
  onTestFinished(close)
  return { url: `http://127.0.0.1:${port}`, seen }
}

const connect = (...urls: string[]) =>
  new HttpClient(
    urls.map((url) => ({ url, connectTimeoutMs: 60_000, readTimeoutMs: 60_000 })),
    { bytesMax: 1000, retriesMax: 1 },
  )
const get = { method: 'GET', path: '/', isRepeatable: true }

test.each<[string, string, Reply, status: number, requests: number]>([
  ['repeats a read after 503', 'GET', [503], 200, 2],
  ['repeats a deletion after 429', 'DELETE', [429], 200, 2],
  ["doesn't repeat a deletion that may have happened", 'DELETE', [503], 503, 1],
  ["doesn't repeat a refusal", 'GET', [401], 401, 1],
  ['follows a redirect within the origin', 'POST', [307, { location: '/b' }], 200, 2],
  ["doesn't turn a POST into a GET", 'POST', [302, { location: '/b' }], 302, 1],
])('the client %s', async (_, method, first, status, requests) => {
  const { url, seen } = await serve(first, [200])
  const response = await connect(url).send({ method, path: '/', isRepeatable: method !== 'DELETE' })
  expect([response.status, seen.requests]).toEqual([status, requests])
})

test('a request names its client, as firewalls require', async () => {
  const server = http.createServer(({ headers }, response) => response.end(headers['user-agent']))
  const { port, close } = await listenOnLoopback(server)
  onTestFinished(close)
  expect((await connect(`http://127.0.0.1:${port}`).send(get)).text).toMatch(/^jackdaw\/\d/)
})

test('a redirect to another origin is not followed', async () => {
  const other = await serve([200])
  const { url } = await serve([307, { location: other.url }])
  expect([(await connect(url).send(get)).status, other.seen.requests]).toEqual([307, 0])
})

test('a long Retry-After holds back later requests too', async () => {
  const { url, seen } = await serve([429, { 'retry-after': '3600' }], [200])
  const client = connect(url)
  const statuses = [(await client.send(get)).status, (await client.send(get)).status]
  expect([statuses, seen.requests]).toEqual([[429, 429], 1])
})

test('requests stay with the second server after the first has failed', async () => {
  const [down, up] = [await serve([503]), await serve([200])]
  const client = connect(down.url, up.url)
  await client.send(get)
  await Promise.all(Array.from({ length: 100 }, () => client.send(get)))
  expect([down.seen.requests, up.seen.requests]).toEqual([1, 101])
  expect(up.seen.connections).toBeLessThanOrEqual(8)
})

test("a deletion goes to the second server if the first one doesn't listen", async () => {
  const [[closedPort], up] = [await freePorts(1), await serve([200])]
  const client = connect(`http://127.0.0.1:${closedPort}`, up.url)
  expect((await client.send({ method: 'DELETE', path: '/', isRepeatable: false })).url).toBe(up.url)
})

test('a pooled connection that the server has closed is replaced', async () => {
  const server = http.createServer((_, response) => response.end('a'.repeat(1 << 20)))
  const { port, close } = await listenOnLoopback(server)
  onTestFinished(close)
  const limits = { connectTimeoutMs: 60_000, readTimeoutMs: 60_000 }
  const client = new HttpClient([{ url: `http://127.0.0.1:${port}`, ...limits }], {
    bytesMax: 1 << 20,
  })
  await client.send(get)
  server.closeAllConnections()
  expect((await client.send(get)).text).toHaveLength(1 << 20)
})

test("a provider's error is quoted without the client's secret", async () => {
  const body = '{"error":"invalid_scope","error_description":"no such scope for hunter2"}'
  const { url } = await serve([400, {}, body])
  const headers = { authorization: `Basic ${btoa('ann:hunter2')}` }
  await expect(createFetchText({})(url, { headers, body: new URLSearchParams() })).rejects.toThrow(
    'status 400: invalid_scope: no such scope for …',
  )
})

test('a provider may respond with 201', async () => {
  expect(await createFetchText({})((await serve([201, {}, 'a'])).url)).toBe('a')
})

test('the configured timeout ends a request to a silent provider', async () => {
  const { port, close } = await listenOnLoopback(http.createServer(() => {}))
  onTestFinished(close)
  await expect(createFetchText({ readTimeoutMs: 20 })(`http://127.0.0.1:${port}`)).rejects.toThrow(
    'no response within 0.02 seconds',
  )
})

test("a provider is reached through the environment's proxy", async () => {
  const port = Number(new URL((await serve([200, {}, 'a'])).url).port)
  const proxy = await listenOnLoopback(httpProxy(() => port, 'ann:secret'))
  onTestFinished(proxy.close)
  const env = { http_proxy: `http://ann:secret@127.0.0.1:${proxy.port}` }
  expect(await createFetchText({ env })('http://login.invalid/token')).toBe('a')
})

const refuse = (type: string) => (tunnel: Duplex) =>
  tunnel.once('data', () =>
    tunnel.write(`HTTP/1.1 403 Forbidden\r\ncontent-type: ${type}\r\ncontent-length: 0\r\n\r\n`),
  )

/** The proxy accepts every CONNECT. The server's name resolves to loopback, or not at all. */
async function serveBehindProxy(handle: (tunnel: Duplex) => void, isReachable = true) {
  const { url, seen } = await serve([200])
  const tunnels: Duplex[] = []
  const proxy = await listenOnLoopback(
    http.createServer().on('connect', (_, tunnel) => {
      tunnels.push(tunnel)
      tunnel.write('HTTP/1.1 200 OK\r\n\r\n')
      handle(tunnel)
    }),
  )
  const lookUp = (_: string, __: unknown, done: (...results: unknown[]) => void) =>
    isReachable
      ? done(null, [{ address: '127.0.0.1', family: 4 }])
      : done(new Error('no such host'))
  const spy = vi
    .spyOn(dns, 'lookup')
    .mockImplementation(((...all: Parameters<typeof lookUp>) =>
      setImmediate(lookUp, ...all)) as never)
  onTestFinished(() => {
    spy.mockRestore()
    proxy.close()
  })
  const env = { http_proxy: `http://127.0.0.1:${proxy.port}` }
  const limits = { connectTimeoutMs: 60_000, readTimeoutMs: 60_000 }
  const endpoint = { url: url.replace('127.0.0.1', 'registry.invalid'), env, ...limits }
  const client = new HttpClient([endpoint], { bytesMax: 1000, retriesMax: 0 })
  return { client, seen, tunnels, proxy: env.http_proxy }
}

describe.each<[string, (tunnel: Duplex) => void]>([
  ['closes the tunnel', (tunnel) => tunnel.end()],
  ['closes it after the request', (tunnel) => tunnel.once('data', () => tunnel.end())],
  ['responds with 403', refuse('text/html')],
])('if the proxy accepts CONNECT and then %s,', (_, handle) => {
  test('requests go directly from then on', async () => {
    const { client, seen, tunnels } = await serveBehindProxy(handle)
    const statuses = [(await client.send(get)).status, (await client.send(get)).status]
    expect([statuses, seen.requests, tunnels.length]).toEqual([[200, 200], 2, 1])
  })

  test("a deletion isn't repeated, and its error names the proxy", async () => {
    const { client, seen, proxy } = await serveBehindProxy(handle)
    const deletion = { method: 'DELETE', path: '/', isRepeatable: false }
    await expect(client.send(deletion)).rejects.toThrow(`through ${proxy}: `)
    expect(seen.requests).toBe(0)
  })

  test('the error names both ways if neither works', async () => {
    const { client, proxy } = await serveBehindProxy(handle, false)
    await expect(client.send(get)).rejects.toThrow(
      new RegExp(`through ${proxy}: .+; directly: no such host`),
    )
  })
})

test("a registry's own 403 doesn't bypass the proxy", async () => {
  const { client, seen } = await serveBehindProxy(refuse('application/json'))
  expect([(await client.send(get)).status, seen.requests]).toEqual([403, 0])
})

test('the authority in SSL_CERT_FILE is trusted', async () => {
  const authority = issue('company', null, { isAuthority: true })
  const { certificate: cert, key } = issue('server', authority, { names: ['localhost'] })
  const server = await listenOnLoopback(https.createServer({ cert, key }, (_, out) => out.end('a')))
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-ca-'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    server.close()
    rmSync(folder, { recursive: true })
  })
  const url = `https://localhost:${server.port}`
  await expect(createFetchText({})(url)).rejects.toThrow('certificate')
  writeFileSync(join(folder, 'ca.pem'), authority.certificate)
  vi.stubEnv('SSL_CERT_FILE', join(folder, 'ca.pem'))
  expect(await createFetchText({})(url)).toBe('a')
})

test.each([
  ['https://a.example', '', true],
  ['http://a.example', '', false],
  ['https://localhost', '', false],
  ['https://127.1.2.3', '', false],
  ['https://[::1]', '', false],
  ['https://a.example', '*', false],
  ['https://a.example', 'b, .example', false],
  ['https://a.example', 'ample', true],
  ['https://a.example', 'a.example:8443', true],
  ['https://10.1.2.3', '10.0.0.0/8', false],
])('%s with no_proxy="%s" uses https_proxy: %s', (url, exceptions, isUsed) => {
  const env = { https_proxy: 'proxy.example:3128', NO_PROXY: exceptions }
  expect(findEnvironmentProxy(new URL(url), env) !== null).toBe(isUsed)
})
