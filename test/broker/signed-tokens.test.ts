/** Signed tokens of OAUTHBEARER, with keys from a file and from a server on this machine. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, afterEach, expect, test } from 'vitest'
import { type Clock, systemClock } from '../../src/host/clock.ts'
import { heartbeat } from '../../src/protocol/apis/heartbeat.ts'
import { oauthBearer } from '../../src/security/sasl/oauthbearer.ts'
import { expectations, keySetOf, ofSecondKey, optOuts, tokenCases } from '../support/tokens.ts'
import { beat, logIn, type SecuredServer, securedServer } from './support/secured-server.ts'

const folder = mkdtempSync(join(tmpdir(), 'jackdaw-keys-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const servers: SecuredServer[] = []
afterEach(async () => {
  await Promise.all(servers.splice(0).map(({ server }) => server.close(0)))
})

const usual = tokenCases[0]!
const file = join(folder, 'keys.json')

async function serve(
  url = pathToFileURL(file).href,
  {
    clock = systemClock,
    expectsNone = false,
    optsOut = false,
  }: { clock?: Clock; expectsNone?: boolean; optsOut?: boolean } = {},
): Promise<SecuredServer> {
  const handlerClass =
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler'
  const served = await securedServer({
    clock,
    properties: {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.secure.oauthbearer.sasl.server.callback.handler.class': handlerClass,
      'sasl.oauthbearer.jwks.endpoint.url': url,
      ...(expectsNone ? {} : expectations),
      ...(optsOut && optOuts),
    },
  })
  servers.push(served)
  return served
}

async function userOf(at: SecuredServer, text: string): Promise<string | undefined> {
  const connection = await logIn(at, oauthBearer(text))
  await connection.call(heartbeat, beat)
  connection.close()
  return at.users.at(-1)
}

async function serveKeys(): Promise<{ url: string; close(): Promise<void>; requests: number }> {
  const served = { url: '', requests: 0, close }
  const keyServer = http.createServer((_, response) => {
    served.requests++
    response.end(keySetOf(usual))
  })
  async function close() {
    keyServer.closeAllConnections()
    await new Promise((resolve) => keyServer.close(resolve))
  }
  await new Promise<void>((resolve) => keyServer.listen(0, '127.0.0.1', resolve))
  served.url = `http://127.0.0.1:${(keyServer.address() as AddressInfo).port}/keys`
  return served
}

test.each([...tokenCases, ofSecondKey].filter(({ user }) => user !== null))(
  'a client logs in with a token with $what',
  async (given) => {
    writeFileSync(file, keySetOf(given))
    const at = await serve(undefined, given)
    expect(await userOf(at, given.token)).toBe(`User:${given.user}`)
  },
)

test.each(tokenCases.filter(({ user }) => user === null))(
  'the broker refuses a token with $what',
  async (given) => {
    writeFileSync(file, keySetOf(given))
    const at = await serve(undefined, given)
    await expect(userOf(at, given.token)).rejects.toThrow('{"status":"invalid_token"}')
    expect(at.lines.at(-1)!.message).toContain(given.logged)
  },
)

test('simultaneous logins share one request for the keys', async () => {
  const keys = await serveKeys()
  const at = await serve(keys.url)
  const users = await Promise.all([1, 2, 3].map(() => userOf(at, usual.token)))
  expect(users).toEqual(['User:alice', 'User:alice', 'User:alice'])
  expect(keys.requests).toBe(1)
  await keys.close()
})

test('known keys stay valid while their server cannot be reached', async () => {
  const keys = await serveKeys()
  let passedMs = 0
  const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + passedMs }
  const at = await serve(keys.url, { clock })
  await userOf(at, usual.token)
  await keys.close()
  passedMs = 2 * 3_600_000
  expect(await userOf(at, usual.token)).toBe('User:alice')
  expect(at.lines.at(-1)!.message).toMatch(/^cannot read the key set again/)
})

test('a key that is removed from the file no longer counts at the next login', async () => {
  writeFileSync(file, keySetOf(usual))
  const at = await serve()
  await userOf(at, usual.token)
  writeFileSync(file, keySetOf({ ...usual, keys: [] }))
  await expect(userOf(at, usual.token)).rejects.toThrow('invalid_token')
  rmSync(file)
  await expect(userOf(at, usual.token)).rejects.toThrow('invalid_token')
  expect(at.lines.at(-1)!.message).toMatch(/its key cannot be read: ENOENT/)
})
