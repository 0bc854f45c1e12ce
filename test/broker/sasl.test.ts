/** Logins with SASL at a listener of the broker. */
import net from 'node:net'
import { afterEach, describe, expect, test } from 'vitest'
import { tokenHmac } from '../../src/base/token-hmac.ts'
import type { Clock } from '../../src/host/clock.ts'
import { applyRecord } from '../../src/metadata/apply.ts'
import { record } from '../../src/metadata/records.ts'
import { apiVersions } from '../../src/protocol/apis/api-versions.ts'
import { describeGroups } from '../../src/protocol/apis/describe-groups.ts'
import { heartbeat } from '../../src/protocol/apis/heartbeat.ts'
import { saslAuthenticate } from '../../src/protocol/apis/sasl-authenticate.ts'
import { saslHandshake } from '../../src/protocol/apis/sasl-handshake.ts'
import { code } from '../../src/protocol/errors.ts'
import { unsecuredJwt } from '../../src/security/jwt.ts'
import type { SaslMechanism } from '../../src/security/sasl/mechanism.ts'
import { oauthBearer } from '../../src/security/sasl/oauthbearer.ts'
import { plain } from '../../src/security/sasl/plain.ts'
import { scram } from '../../src/security/sasl/scram.ts'
import { unsecuredToken } from '../../src/security/unsecured-tokens.ts'
import type { Connection } from '../../src/wire/connection.ts'
import {
  addScramUser,
  beat,
  logIn,
  type SecuredOptions,
  type SecuredServer,
  securedServer,
} from './support/secured-server.ts'

const packageName = 'org.apache.kafka.common.security'
const login = (mechanism: string, options: string) => ({
  [`listener.name.secure.${mechanism}.sasl.jaas.config`]: `${packageName}.${options};`,
})
const properties = {
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
  ...login(
    'plain',
    'plain.PlainLoginModule required user_alice="secret" "user_a,b=c😀"="pässword"',
  ),
  ...login('oauthbearer', 'oauthbearer.OAuthBearerLoginModule required'),
}

const servers: SecuredServer[] = []
const connections: Connection[] = []
afterEach(async () => {
  for (const each of connections.splice(0)) each.close()
  await Promise.all(servers.splice(0).map(({ server }) => server.close(0)))
})

async function serve(options: SecuredOptions = {}): Promise<SecuredServer> {
  const served = await securedServer({
    ...options,
    properties: { ...properties, ...options.properties },
  })
  for (const [name, password] of [
    ['alice', 'secret'],
    ['a,b=c😀', 'pässword'],
  ] as const) {
    addScramUser(served.image, { name, password }, 'SCRAM-SHA-256')
    addScramUser(served.image, { name, password }, 'SCRAM-SHA-512')
  }
  servers.push(served)
  return served
}

async function connect(at: SecuredServer, mechanism: SaslMechanism | null): Promise<Connection> {
  const connection = await logIn(at, mechanism)
  connections.push(connection)
  return connection
}

const nonce = 'fyko+d2lbbFgONRv9qkxdawL'
const tokenOf = (name: string) =>
  unsecuredToken(new Map([['unsecuredLoginStringClaim_sub', name]]), Date.now())
const mechanisms: { [name: string]: (username: string, password: string) => SaslMechanism } = {
  PLAIN: (username, password) => plain({ username, password }),
  'SCRAM-SHA-256': (username, password) => scram('SCRAM-SHA-256', { username, password }, nonce),
  'SCRAM-SHA-512': (username, password) => scram('SCRAM-SHA-512', { username, password }, nonce),
  OAUTHBEARER: (username) => oauthBearer(tokenOf(username)),
}

describe.each(Object.entries(mechanisms))('%s', (name, mechanism) => {
  test.each([
    ['alice', 'secret'],
    ['a,b=c😀', 'pässword'],
  ])('a request of %s has that principal', async (user, password) => {
    const at = await serve()
    const connection = await connect(at, mechanism(user, password))
    await connection.call(heartbeat, beat)
    expect(at.users).toEqual([`User:${user}`])
    expect(at.lines.filter(({ level }) => level !== 'warn')).toEqual([])
  })

  test.skipIf(name === 'OAUTHBEARER').each([
    { what: 'a wrong password', user: 'alice', logged: 'wrong password for alice' },
    { what: 'an unknown user', user: 'my-password', logged: /no such user|this user has no/ },
  ])('the broker refuses $what without telling which it is', async ({ user, logged }) => {
    const at = await serve()
    const text =
      name === 'PLAIN'
        ? 'Authentication failed: Invalid username or password'
        : `Authentication failed during authentication due to invalid credentials with SASL mechanism ${name}`
    await expect(connect(at, mechanism(user, 'wrong'))).rejects.toMatchObject({
      error: 'SASL_AUTHENTICATION_FAILED',
      message: text,
    })
    const last = at.lines.at(-1)!.message
    expect(last).toMatch(/^connection closed: the login has failed: /)
    expect(last).toMatch(logged)
    expect(last).not.toMatch(/my-password/)
  })
})

describe('OAUTHBEARER refuses a token', () => {
  const soon = Date.now() / 1000 + 600
  test.each([
    { why: 'that is cut off', token: tokenOf('alice').slice(0, -9), logged: 'not a complete JWT' },
    {
      why: 'that has expired',
      token: unsecuredJwt({ sub: 'alice', exp: 1 }),
      logged: 'it has expired',
    },
    { why: 'without a name', token: unsecuredJwt({ exp: soon }), logged: 'it has no sub' },
    {
      why: 'that never ends',
      token: unsecuredJwt({ sub: 'alice' }),
      logged: 'it has no exp claim',
    },
    {
      why: 'with a signature that nobody can verify',
      token: `${unsecuredJwt({ sub: 'alice', exp: soon })}abcd`,
      logged: 'it is signed',
    },
  ])('$why', async ({ token, logged }) => {
    const at = await serve()
    await expect(connect(at, oauthBearer(token))).rejects.toMatchObject({
      error: 'SASL_AUTHENTICATION_FAILED',
      message: '{"status":"invalid_token"}',
    })
    expect(at.lines.at(-1)!.message).toContain(logged)
    expect(JSON.stringify(at.lines)).not.toContain(token.slice(0, 40))
  })
})

describe('a node that lacks metadata', () => {
  const logInWhile = async (name: string, until: (at: SecuredServer) => void) => {
    const at = await serve()
    const wait = async () => until(at)
    Object.assign(at.broker.quorum, { hasCaughtUp: false, until: wait })
    return connect(at, mechanisms['SCRAM-SHA-256']!(name, 'secret'))
  }

  test('accepts a user whose metadata arrives during the login', async () => {
    const connection = await logInWhile('bob', ({ broker, image }) => {
      addScramUser(image, { name: 'bob', password: 'secret' })
      Object.assign(broker.quorum, { hasCaughtUp: true })
    })
    expect((await connection.call(heartbeat, beat)).errorCode).toBe(0)
  })

  test('accepts a known user without a leader, because an election may need the connection', async () => {
    const connection = await logInWhile('alice', () => {})
    expect((await connection.call(heartbeat, beat)).errorCode).toBe(0)
  })

  test('returns a retriable error for an unknown user', async () => {
    await expect(logInWhile('bob', () => {})).rejects.toMatchObject({ error: 'NETWORK_EXCEPTION' })
  })
})

test('a client with a disabled mechanism gets the list of enabled ones', async () => {
  const at = await serve({ properties: { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' } })
  await expect(connect(at, plain({ username: 'alice', password: 'secret' }))).rejects.toThrow(
    "Client SASL mechanism 'PLAIN' not enabled in the server, enabled mechanisms are [SCRAM-SHA-512]",
  )
})

test('a client without a login is disconnected at its first request', async () => {
  const at = await serve()
  const connection = await connect(at, null)
  await expect(connection.call(heartbeat, beat)).rejects.toThrow('lost')
  expect(at.users).toEqual([])
  expect(at.lines.at(-1)!.message).toBe(
    'connection closed: Heartbeat before the login: does the client have another security.protocol?',
  )
})

test('another request during the login gets ILLEGAL_SASL_STATE, and the connection ends', async () => {
  const at = await serve()
  const connection = await connect(at, null)
  await connection.call(saslHandshake, { mechanism: 'PLAIN' })
  const { errorCode } = await connection.call(heartbeat, beat)
  expect(errorCode).toBe(code('ILLEGAL_SASL_STATE'))
  await expect(connection.call(describeGroups, { groups: [] })).rejects.toMatchObject({
    error: 'NETWORK_EXCEPTION',
  })
  expect(at.users).toEqual([])
})

test('a second ApiVersions request before the login ends the connection', async () => {
  const at = await serve()
  const connection = await connect(at, null)
  const software = { clientSoftwareName: 'a', clientSoftwareVersion: '1' }
  await expect(connection.call(apiVersions, software)).rejects.toThrow('lost')
})

test('after version 0 of SaslHandshake the login has no header', async () => {
  const at = await serve()
  const { port } = at.address as { port: number }
  const socket = net.connect({ host: '127.0.0.1', port })
  const received = () => new Promise<Buffer>((resolve) => socket.once('data', resolve))
  const framed = (text: string) => {
    const bytes = Buffer.from(text, 'latin1')
    const prefix = Buffer.alloc(4)
    prefix.writeInt32BE(bytes.length)
    return Buffer.concat([prefix, bytes])
  }
  socket.write(framed('\0\x11\0\0\0\0\0\x07\0\x01x\0\x05PLAIN'))
  expect((await received()).readInt32BE(4)).toBe(7)
  socket.write(framed('\0alice\0secret'))
  expect([...(await received())]).toEqual([0, 0, 0, 0])
  // Heartbeat, version 0
  socket.write(framed('\0\x0c\0\0\0\0\0\x08\0\x01x\0\x01g\0\0\0\x01\0\x01m'))
  expect((await received()).readInt32BE(4)).toBe(8)
  expect(at.users).toEqual(['User:alice'])
  socket.destroy()
})

test('a request before the login may have at most sasl.server.max.receive.size bytes', async () => {
  const at = await serve({ properties: { 'sasl.server.max.receive.size': '200' } })
  const password = 'x'.repeat(1000)
  await expect(connect(at, plain({ username: 'alice', password }))).rejects.toThrow('lost')
  expect(at.lines.at(-1)!.message).toMatch(/a frame of \d+ bytes; the limit is 200/)
  const connection = await connect(at, plain({ username: 'alice', password: 'secret' }))
  await connection.call(heartbeat, { ...beat, memberId: password })
  expect(at.users).toEqual(['User:alice'])
})

/** A clock that only the test moves. Its timers run at once. */
function handClock(): Clock & { advance(ms: number): void; delays: number[] } {
  let time = 1_700_000_000_000
  const delays: number[] = []
  return {
    delays,
    now: () => time,
    monotonic: () => time,
    schedule(delayMs, run) {
      delays.push(delayMs)
      queueMicrotask(run)
      return () => {}
    },
    advance(ms) {
      time += ms
    },
  }
}

test('the answer to a failed login is delayed', async () => {
  const clock = handClock()
  const at = await serve({
    clock,
    properties: { 'connection.failed.authentication.delay.ms': '321' },
  })
  await expect(connect(at, plain({ username: 'alice', password: 'x' }))).rejects.toThrow('Invalid')
  expect(clock.delays).toContain(321)
})

describe('a session that ends (KIP-368)', () => {
  const maxReauthMs = 60_000
  async function session() {
    const clock = handClock()
    const at = await serve({
      clock,
      properties: {
        'connections.max.reauth.ms': '1000000',
        'listener.name.secure.plain.connections.max.reauth.ms': String(maxReauthMs),
      },
    })
    const connection = await connect(at, plain({ username: 'alice', password: 'secret' }))
    const again = async (text = '\0alice\0secret', mechanism = 'PLAIN') => {
      const handshake = await connection.call(saslHandshake, { mechanism })
      if (handshake.errorCode !== 0) return handshake
      return connection.call(saslAuthenticate, { authBytes: Buffer.from(text) })
    }
    return { clock, at, connection, again }
  }

  test('continues after a new login, whose response has the session lifetime', async () => {
    const { clock, connection, again } = await session()
    for (let i = 0; i < 3; i++) {
      clock.advance(maxReauthMs - 1000)
      expect(await again()).toMatchObject({ errorCode: 0, sessionLifetimeMs: 60_000n })
      expect(await connection.call(heartbeat, beat)).toMatchObject({ errorCode: 0 })
    }
  })

  test('closes the connection at the first request after its end', async () => {
    const { clock, at, connection } = await session()
    clock.advance(maxReauthMs + 1)
    await expect(connection.call(heartbeat, beat)).rejects.toThrow('lost')
    expect(at.users).toEqual([])
    expect(at.lines.at(-1)!.message).toContain('the session has ended')
  })

  test('can be renewed at most once a second', async () => {
    const { clock, again } = await session()
    clock.advance(2000)
    expect(await again()).toMatchObject({ errorCode: 0 })
    expect(await again()).toMatchObject({ errorCode: code('ILLEGAL_SASL_STATE') })
  })

  test.each([
    {
      what: 'another user',
      text: '\0a,b=c😀\0pässword',
      says: 'Cannot change principals during re-authentication from User.alice: User.a,b=c😀',
    },
    {
      what: 'a wrong password',
      text: '\0alice\0x',
      says: 'Authentication failed: Invalid username or password',
    },
  ])('ends with $what', async ({ text, says }) => {
    const { clock, connection, again } = await session()
    clock.advance(2000)
    expect(await again(text)).toMatchObject({
      errorCode: code('SASL_AUTHENTICATION_FAILED'),
      errorMessage: says,
    })
    await expect(connection.call(heartbeat, beat)).rejects.toMatchObject({
      error: 'NETWORK_EXCEPTION',
    })
  })
})

describe('a listener does not start', () => {
  test.each([
    [{ 'sasl.enabled.mechanisms': 'GSSAPI' }, 'the mechanism GSSAPI is not supported'],
    [{ 'sasl.enabled.mechanisms': '' }, 'must not be empty'],
    [
      login('plain', 'plain.PlainLoginModule required user_alice=geheim 12'),
      'listener.name.secure.plain.sasl.jaas.config is not written as',
    ],
    [
      login('plain', 'scram.ScramLoginModule required user_alice="geheim"'),
      'listener.name.secure.plain.sasl.jaas.config has another login module',
    ],
    [
      { 'listener.name.secure.plain.sasl.server.callback.handler.class': 'org.example.Passwords' },
      'org.example.Passwords cannot be loaded',
    ],
    [
      {
        'listener.name.secure.oauthbearer.sasl.server.callback.handler.class': `${packageName}.oauthbearer.OAuthBearerValidatorCallbackHandler`,
      },
      'sasl.oauthbearer.jwks.endpoint.url is missing',
    ],
  ])('with %j', async (given, says) => {
    const starting = serve({ properties: given as Record<string, string> })
    await expect(starting).rejects.toThrow(`listener SECURE: `)
    await expect(starting).rejects.toThrow(says)
    await expect(starting).rejects.not.toThrow('geheim')
  })

  test('without the users of PLAIN', async () => {
    const starting = securedServer({ properties: { 'sasl.enabled.mechanisms': 'PLAIN' } })
    await expect(starting).rejects.toThrow('plain.sasl.jaas.config is missing')
  })
})

describe.each(['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const)('a delegation token with %s', (name) => {
  const secret = 'common to all nodes'
  const id = 'kUz9iR8uSHmvJRh6Pd7lqA'
  const credentials = {
    username: id,
    password: Buffer.from(tokenHmac(secret, id)).toString('base64'),
    isToken: true,
  }

  async function serveToken(expiresInMs: number): Promise<SecuredServer> {
    const at = await serve({ properties: { 'delegation.token.secret.key': secret } })
    const now = BigInt(Date.now())
    const token = {
      owner: 'User:alice',
      requester: 'User:alice',
      renewers: [],
      issueTimestamp: now,
      maxTimestamp: now + BigInt(expiresInMs),
      expirationTimestamp: now + BigInt(expiresInMs),
      tokenId: id,
    }
    applyRecord(at.image, record('delegationToken', 0, token) as never)
    return at
  }

  test('logs in as its owner', async () => {
    const at = await serveToken(60_000)
    const connection = await connect(at, scram(name, credentials, nonce))
    await connection.call(heartbeat, beat)
    expect(at.users).toEqual(['User:alice'])
  })

  test.each([
    { what: 'a wrong HMAC', change: { password: 'secret' } },
    { what: 'an unknown id', change: { username: 'alice', password: 'secret' } },
    { what: 'the id as a user', change: { isToken: false } },
  ])('is refused with $what', async ({ change }) => {
    const at = await serveToken(60_000)
    const refused = connect(at, scram(name, { ...credentials, ...change }, nonce))
    await expect(refused).rejects.toMatchObject({ error: 'SASL_AUTHENTICATION_FAILED' })
  })

  test('allows no request after its end', async () => {
    const at = await serveToken(-1)
    const connection = await connect(at, scram(name, credentials, nonce))
    await new Promise((resolve) => setTimeout(resolve, 5))
    await expect(connection.call(heartbeat, beat)).rejects.toMatchObject({
      error: 'NETWORK_EXCEPTION',
    })
    expect(at.users).toEqual([])
  })
})
