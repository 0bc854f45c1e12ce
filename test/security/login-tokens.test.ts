/** Where clients and nodes get their tokens for OAUTHBEARER. */
import http from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { fetchText } from '../../src/host/fetch-text.ts'
import { unsecuredJwt } from '../../src/security/jwt.ts'
import { loginTokens } from '../../src/security/login-tokens.ts'
import { freePorts } from '../support/ports.ts'

interface Asked {
  readonly authorization: string | undefined
  readonly type: string | undefined
  readonly body: string
}

const asked: Asked[] = []
let answer: { status?: number; text: string }
const provider = http.createServer(async (request, response) => {
  let body = ''
  for await (const chunk of request) body += chunk
  const { authorization, 'content-type': type } = request.headers
  asked.push({ authorization, type, body })
  response.writeHead(answer.status ?? 200).end(answer.text)
})
let url = ''
beforeAll(async () => {
  await new Promise<void>((resolve) => provider.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(provider.address() as AddressInfo).port}/token`
})
afterAll(() => void provider.close())

const start = 1_800_000_000_000
const lifeMs = 1000_000
let now = start
const tokenFrom = (at: number) => unsecuredJwt({ sub: 'alice', exp: (at + lifeMs) / 1000 })
beforeEach(() => {
  asked.length = 0
  now = start
  answer = { text: JSON.stringify({ access_token: tokenFrom(start) }) }
})

const endpoint = 'sasl.oauthbearer.token.endpoint.url'
const credentials = {
  'sasl.oauthbearer.client.credentials.client.id': 'cli ent',
  'sasl.oauthbearer.client.credentials.client.secret': 'geheim',
}

const tokens = (
  given: { readonly [name: string]: string },
  { jaas = {}, encodesHeader = false }: { jaas?: object; encodesHeader?: boolean } = {},
) =>
  loginTokens({
    configs: { get: (name) => given[name] ?? null },
    jaasOptions: new Map(Object.entries(jaas)),
    encodesHeader,
    now: () => now,
    readFile: () => Buffer.from('from a file\n'),
    fetchText,
  })

const basic = (text: string) => `Basic ${Buffer.from(text).toString('base64')}`

test.each([
  {
    where: 'the configurations',
    configs: { ...credentials, 'sasl.oauthbearer.scope': 'a b' },
    more: {},
    authorization: basic('cli ent:geheim'),
    body: 'grant_type=client_credentials&scope=a+b',
  },
  {
    where: 'sasl.jaas.config',
    configs: {},
    more: { jaas: { clientId: 'c', clientSecret: 's', scope: 'x' } },
    authorization: basic('c:s'),
    body: 'grant_type=client_credentials&scope=x',
  },
  {
    where: 'the configurations, and sasl.oauthbearer.header.urlencode is true',
    configs: credentials,
    more: { encodesHeader: true },
    authorization: basic('cli%20ent:geheim'),
    body: 'grant_type=client_credentials',
  },
])('a client with credentials in $where gets a token for them', async (row) => {
  const { configs, more, authorization, body } = row
  const newToken = tokens({ [endpoint]: url, ...configs }, more)
  expect(await newToken()).toBe(tokenFrom(start))
  const type = 'application/x-www-form-urlencoded;charset=UTF-8'
  expect(asked).toEqual([{ authorization, type, body }])
})

test('connections share a token until 80 % of its lifetime have passed', async () => {
  const newToken = tokens({ [endpoint]: url, ...credentials })
  expect(await Promise.all([newToken(), newToken()])).toEqual([tokenFrom(start), tokenFrom(start)])
  now += lifeMs * 0.79
  await newToken()
  expect(asked).toHaveLength(1)
  now += lifeMs * 0.02
  answer = { text: JSON.stringify({ access_token: tokenFrom(now) }) }
  expect(await newToken()).toBe(tokenFrom(now))
  expect(asked).toHaveLength(2)
})

test('a token is used until it expires while the identity provider fails', async () => {
  const newToken = tokens({ [endpoint]: url, ...credentials })
  await newToken()
  answer = { status: 503, text: '' }
  now += lifeMs * 0.9
  expect(await newToken()).toBe(tokenFrom(start))
  now += lifeMs * 0.2
  await expect(newToken()).rejects.toMatchObject({ error: 'NETWORK_EXCEPTION' })
})

test.each([
  { status: 401, text: 'no', error: 'SASL_AUTHENTICATION_FAILED', says: 'returned status 401' },
  { status: 503, text: 'no', error: 'NETWORK_EXCEPTION', says: 'returned status 503' },
  { status: 429, text: 'no', error: 'NETWORK_EXCEPTION', says: 'returned status 429' },
  { text: '<html>', error: 'SASL_AUTHENTICATION_FAILED', says: 'contains no JSON Web Token' },
  { text: 'null', error: 'SASL_AUTHENTICATION_FAILED', says: 'contains no JSON Web Token' },
  {
    text: '{"access_token":"opaque"}',
    error: 'SASL_AUTHENTICATION_FAILED',
    says: 'contains no JSON Web Token',
  },
])('the answer %j is an error without secrets', async ({ error, says, ...given }) => {
  answer = given
  const failure = await Promise.resolve(tokens({ [endpoint]: url, ...credentials })()).catch(
    (cause) => cause,
  )
  expect(failure).toMatchObject({ error, message: expect.stringContaining(says) })
  expect(failure.message).not.toMatch(/geheim|opaque|html/)
})

test('an identity provider that cannot be reached is named in the error', async () => {
  const nowhere = `http://127.0.0.1:${(await freePorts(1))[0]}/token`
  await expect(tokens({ [endpoint]: nowhere, ...credentials })()).rejects.toMatchObject({
    error: 'NETWORK_EXCEPTION',
    message: expect.stringContaining(`cannot get an OAuth token: ${nowhere}: connect ECONNREFUSED`),
  })
})

test('a token can be read from a file', () => {
  expect(tokens({ [endpoint]: 'file:///token' })()).toBe('from a file')
})

test.each([
  [{ [endpoint]: 'ftp://x' }, 'does not begin with file:, http: or https:'],
  [{ [endpoint]: 'http://x' }, 'needs sasl.oauthbearer.client.credentials.client.id'],
  [{}, 'unsecuredLoginStringClaim_sub'],
])('the configurations %j give no token', (given, says) => {
  expect(() => tokens(given as Record<string, string>)).toThrow(says)
})
