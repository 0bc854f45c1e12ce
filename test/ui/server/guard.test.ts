/** Which requests the server of `jackdaw ui` answers. The tests send them without a browser. */
import http from 'node:http'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hostCheck } from '../../../src/host/http-hosts.ts'
import { KnownBrowsers } from '../../../src/ui/server/known-browsers.ts'
import { startWebServer, type WebServer } from '../../../src/ui/server/web-server.ts'

type Answer = { status: number; headers: http.IncomingHttpHeaders; body: string }
type Headers = { [name: string]: string }

let server: WebServer
let port: number
let token: string
let session: string
let now = 0
const called: unknown[] = []

beforeAll(async () => {
  let secrets = 0
  const file = (text: string) => ({ type: 'text/plain', bytes: Buffer.from(text) })
  server = await startWebServer({
    address: '127.0.0.1',
    port: 0,
    randomText: () => `secret-${++secrets}`,
    now: () => now,
    files: new Map([
      ['/', file('the page')],
      ['/page.js', file('the script')],
    ]),
    calls: {
      stringify: JSON.stringify,
      parse: JSON.parse,
      explain: (error) => ({ error: (error as Error).message }),
      async call(name, input, reply) {
        if (name === 'fail') throw new Error('it has failed')
        called.push(input)
        await reply.send('first')
        return 'last'
      },
    },
  })
  const url = new URL(server.url)
  port = Number(url.port)
  token = url.searchParams.get('token')!
  const signedIn = await get(`/?token=${token}`)
  session = signedIn.headers.location!.split('#session=')[1]!
})

afterAll(() => server.close())

function send(
  method: string,
  path: string,
  headers: Headers = {},
  body = '',
  to = port,
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const request = http.request(
      { host: '127.0.0.1', port: to, method, path, headers, agent: false },
      (response) => {
        const chunks: Buffer[] = []
        response.on('data', (chunk) => chunks.push(chunk))
        response.on('end', () => {
          const { statusCode, headers: answered } = response
          resolve({
            status: statusCode!,
            headers: answered,
            body: Buffer.concat(chunks).toString(),
          })
        })
      },
    )
    request.on('error', reject)
    request.end(body)
  })
}

const get = (path: string, headers: Headers = {}) => send('GET', path, headers)

/** The headers of the page's own requests. */
const ownHeaders = () => ({
  origin: `http://127.0.0.1:${port}`,
  'content-type': 'application/json',
  'sec-fetch-site': 'same-origin',
  authorization: `Bearer ${session}`,
})

/** With changes of the headers. An undefined value removes a header. */
function call(
  changes: { [name: string]: string | undefined } = {},
  name = 'work',
  method = 'POST',
) {
  const headers = Object.entries({ ...ownHeaders(), ...changes }).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, value]],
  )
  return send(method, `/call/${name}`, Object.fromEntries(headers), '{"a":1}')
}

test('the server executes a call of the page, and answers line by line', async () => {
  called.length = 0
  const { status, body } = await call()
  expect(status).toBe(200)
  expect(body).toBe('{"value":"first"}\n{"value":"last"}\n')
  expect(called).toEqual([{ a: 1 }])
})

test('a script authenticates with the token, and needs no origin', async () => {
  const script = {
    origin: undefined,
    'sec-fetch-site': undefined,
    authorization: `Bearer ${token}`,
  }
  expect((await call(script)).status).toBe(200)
})

test('after many wrong tokens, even the right one is rejected for a minute', async () => {
  for (let guess = 0; guess < 20; guess++) await get(`/?token=guess-${guess}`)
  expect([(await get(`/?token=${token}`)).status, (await call()).status]).toEqual([429, 429])
  now += 61_000
  expect((await call()).status).toBe(200)
})

test('a call that fails ends with a message', async () => {
  expect((await call({}, 'fail')).body).toBe('{"error":"it has failed"}\n')
})

describe('the server refuses a call', () => {
  test.each([
    ['without authentication', { authorization: undefined }, 401],
    ['with the session of an earlier server', { authorization: 'Bearer secret-2' }, 401],
    ['with the token in a cookie', { authorization: undefined, cookie: 'jackdaw=secret-1' }, 401],
    ['from a script without a token', { origin: undefined, authorization: undefined }, 401],
    ['from another web site', { origin: 'https://example.com' }, 403],
    ['from a page without an origin, such as a file', { origin: 'null' }, 403],
    ['from another port of this machine', { origin: 'http://127.0.0.1:1' }, 403],
    ['if the browser says that another site sends it', { 'sec-fetch-site': 'cross-site' }, 403],
    ['if the browser says that another port sends it', { 'sec-fetch-site': 'same-site' }, 403],
    ['with the type of a form', { 'content-type': 'application/x-www-form-urlencoded' }, 415],
    ['with the type of plain text', { 'content-type': 'text/plain' }, 415],
    ['without a type', { 'content-type': undefined }, 415],
    [
      'for a host name that resolves to this machine',
      { host: 'rebound.example.com', origin: 'http://rebound.example.com' },
      403,
    ],
  ])('%s', async (_, changes, status) => {
    called.length = 0
    expect((await call(changes)).status).toBe(status)
    expect(called).toEqual([])
  })

  test('with a body that is too large, before it has come', async () => {
    const headers = { ...ownHeaders(), 'content-length': String(2 ** 40) }
    const answered = new Promise<http.IncomingMessage>((resolve, reject) => {
      const request = http.request(
        { host: '127.0.0.1', port, method: 'POST', path: '/call/work', headers, agent: false },
        resolve,
      )
      request.on('error', reject)
      request.write('{')
    })
    const response = await answered
    expect(response.statusCode).toBe(413)
    response.destroy()
  })

  test('as a GET request', async () => {
    expect((await call({}, 'work', 'GET')).status).toBe(405)
  })
})

describe('files', () => {
  test('every path returns the page, which shows the view of this path', async () => {
    expect((await get('/topics/orders')).body).toBe('the page')
    expect((await get('/page.js?hash')).body).toBe('the script')
  })

  test('another site can link to the page, but not use its files', async () => {
    const navigation = { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' }
    expect((await get('/', navigation)).status).toBe(200)
    const script = { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }
    expect((await get('/page.js', script)).status).toBe(403)
  })

  test('a request for another host name is refused', async () => {
    expect((await get('/', { host: 'rebound.example.com' })).status).toBe(403)
    expect((await get('/', { host: `localhost:${port}` })).status).toBe(200)
  })

  test('no other site may read the page, embed it or add scripts', async () => {
    const { headers } = await get('/')
    expect(headers['access-control-allow-origin']).toBeUndefined()
    expect(headers['content-security-policy']).toMatch(/^default-src 'none'; script-src 'self';/)
    expect(headers['content-security-policy']).toContain("frame-ancestors 'none'")
    expect(headers['cross-origin-resource-policy']).toBe('same-origin')
  })
})

describe('the token', () => {
  test('is exchanged for a session that no other port receives, and disappears from the address', async () => {
    const { status, headers } = await get(`/topics?token=${token}&filter=a`)
    expect(status).toBe(303)
    expect(headers.location).toBe(`/topics?filter=a#session=${session}`)
    expect(headers['set-cookie']).toBeUndefined()
    expect(session).not.toContain(token)
  })

  test('never redirects to another host', async () => {
    expect((await get(`//example.com/?token=${token}`)).headers.location).toBe(
      `/example.com/#session=${session}`,
    )
  })

  test('can be used once if it was passed to a browser', async () => {
    const { pathname, search } = new URL(server.urlForBrowser)
    expect(search).not.toContain(token)
    const first = await get(pathname + search)
    expect(first.headers.location).toContain(session)
    const second = await get(pathname + search)
    expect(second.status).toBe(403)
    expect(second.headers.location).toBeUndefined()
  })

  test('must be correct', async () => {
    const { status, headers } = await get('/?token=secret-2')
    expect(status).toBe(403)
    expect(headers.location).toBeUndefined()
  })
})

describe('a browser that was let in before', () => {
  let own: WebServer
  let at: number
  beforeAll(async () => {
    let secrets = 0
    const randomText = () => `text-${++secrets}`
    const file = { read: () => [], update: async () => {} }
    own = await startWebServer({
      address: '127.0.0.1',
      port: 0,
      randomText,
      now: () => 0,
      files: new Map([['/', { type: 'text/plain', bytes: Buffer.from('the page') }]]),
      calls: {
        stringify: String,
        parse: String,
        explain: () => ({ error: '' }),
        call: async () => undefined,
      },
      browsers: new KnownBrowsers({ file, isReadOnly: false, now: () => 0, randomText }),
    })
    at = Number(new URL(own.url).port)
  })
  afterAll(() => own.close())

  const ask = (path: string, body: object, changes: Headers = {}) => {
    const headers = {
      ...ownHeaders(),
      origin: `http://127.0.0.1:${at}`,
      authorization: '',
      ...changes,
    }
    return send('POST', `/browser/${path}`, headers, JSON.stringify(body), at)
  }

  test('gets a ticket with the token, and leaves its key once', async () => {
    const { pathname, search } = new URL(own.url)
    const { headers } = await send('GET', pathname + search, {}, '', at)
    const ticket = /&ticket=(.+)$/.exec(headers.location!)![1]!
    const key = { ticket, publicKey: 'a' }
    expect((await ask('remember', key)).status).toBe(204)
    expect((await ask('remember', key)).status).toBe(401)
  })

  test.each([
    ['an unknown key', 'return', { publicKey: 'a', signature: 'b' }],
    ['no key', 'return', {}],
    ['a guessed ticket', 'remember', { ticket: 'text-2', publicKey: 'a' }],
    ['another path', 'else', {}],
    ['a large body', 'return', { publicKey: 'a'.repeat(5000), signature: 'b' }],
  ])('gets no session for %s', async (_, path, body) => {
    const { status, body: text } = await ask(path, body)
    expect(status).toBe(401)
    expect(text).not.toMatch(/[\da-f]{64}/)
  })

  test.each([
    ['another web site', { origin: 'https://example.com' }],
    ['another port of this machine', { origin: 'http://127.0.0.1:1' }],
    ['a host name of a web site', { host: 'a.example', origin: 'http://a.example' }],
  ])('is not asked by %s', async (_, changes) => {
    expect((await ask('challenge', {})).status).toBe(200)
    expect((await ask('challenge', {}, changes)).status).toBe(403)
  })
})

describe('the host names of a server', () => {
  const loopback = ['127.0.0.1:9900', 'localhost:9900', '[::1]:9900']
  const ofNetwork = ['10.0.0.5:9900', '[fe80::1]:9900', 'kafka:9900', 'kafka', 'localhost:19900']
  const ofSites = ['kafka.example:9900', 'site.example', '1.2.3.4.example:9900', '']
  test.each([
    ['on loopback', '127.0.0.1', 9900, loopback, [...ofNetwork, ...ofSites]],
    [
      'on one address',
      '10.0.0.5',
      9900,
      [...loopback, '10.0.0.5:9900'],
      ['kafka:9900', ...ofSites],
    ],
    ['on all addresses', '0.0.0.0', 9900, [...loopback, ...ofNetwork], ofSites],
    ['on the port of HTTP', '127.0.0.1', 80, ['127.0.0.1', 'localhost', '[::1]'], loopback],
  ])('%s', (_, address, hostPort, own, others) => {
    const isOwnHost = hostCheck({ address, port: hostPort })
    expect([...own, ...others].filter(isOwnHost)).toEqual(own)
  })
})
