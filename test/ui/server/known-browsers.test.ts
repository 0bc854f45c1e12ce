/** Browsers that come back after `jackdaw ui` has started again. */
import { generateKeyPairSync, sign } from 'node:crypto'
import { chmodSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  type BrowsersFile,
  browsersFile,
  KnownBrowsers,
} from '../../../src/ui/server/known-browsers.ts'

const dayMs = 24 * 60 * 60 * 1000
const origin = 'http://127.0.0.1:9900'

function newBrowser() {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const spki = publicKey.export({ format: 'der', type: 'spki' }).toString('base64')
  return {
    publicKey: spki,
    signs(challenge: string, at = origin) {
      const key = { key: privateKey, dsaEncoding: 'ieee-p1363' } as const
      const signature = sign('sha256', Buffer.from(`jackdaw ui ${at} ${challenge}`), key)
      return { publicKey: spki, signature: signature.toString('base64') }
    },
  }
}

/** Starts that share a file. */
function machine() {
  let saved: ReturnType<BrowsersFile['read']> = []
  let secrets = 0
  const file: BrowsersFile = {
    read: () => saved,
    update: async (change) => {
      saved = change()
    },
  }
  const start = ({ isReadOnly = false, day = 0 } = {}) =>
    new KnownBrowsers({
      file,
      isReadOnly,
      now: () => day * dayMs,
      randomText: () => `secret-${++secrets}`,
    })
  return { start, count: () => saved.length }
}

async function letIn(server: KnownBrowsers) {
  const browser = newBrowser()
  const { publicKey } = browser
  expect(await server.remember(origin, { ticket: server.newTicket(), publicKey })).toBe(true)
  return browser
}

test('a browser with a ticket comes back after another start, and again later', async () => {
  const { start } = machine()
  const browser = await letIn(start())
  for (const day of [1, 25, 50]) {
    const server = start({ day })
    expect(await server.isKnown(origin, browser.signs(server.challenge))).toBe(true)
  }
})

test('a ticket counts once, and only the last one', async () => {
  const { start, count } = machine()
  const server = start()
  const [old, ticket] = [server.newTicket(), server.newTicket()]
  const { publicKey } = newBrowser()
  expect(await server.remember(origin, { ticket: old, publicKey })).toBe(false)
  expect(await server.remember(origin, { ticket, publicKey })).toBe(true)
  expect(await server.remember(origin, { ticket, publicKey: newBrowser().publicKey })).toBe(false)
  expect(count()).toBe(1)
})

test.each([
  ['was never let in', () => newBrowser(), {}, {}],
  ['was not used for a month', null, { day: 31 }, {}],
  ['signs the challenge of an earlier start', null, {}, { challenge: 'secret-1' }],
  ['comes from the page of another port', null, {}, { at: 'http://127.0.0.1:9901' }],
])('a browser stays outside that %s', async (_, other, given, signed) => {
  const { start } = machine()
  const browser = await letIn(start())
  const server = start(given)
  const { at = origin, challenge = server.challenge } = signed as {
    at?: string
    challenge?: string
  }
  const answer = (other?.() ?? browser).signs(challenge, at)
  expect(await server.isKnown(at, answer)).toBe(false)
})

test('a browser that may only read does not come back to a console that changes clusters', async () => {
  const { start } = machine()
  const reader = await letIn(start({ isReadOnly: true }))
  const writer = await letIn(start())
  const [full, readOnly] = [start(), start({ isReadOnly: true })]
  expect(await full.isKnown(origin, reader.signs(full.challenge))).toBe(false)
  expect(await full.isKnown(origin, writer.signs(full.challenge))).toBe(true)
  expect(await readOnly.isKnown(origin, reader.signs(readOnly.challenge))).toBe(true)
  expect(await readOnly.isKnown(origin, writer.signs(readOnly.challenge))).toBe(true)
})

test('only so many browsers are remembered', async () => {
  const { start, count } = machine()
  const first = await letIn(start())
  for (let more = 0; more < 20; more++) await letIn(start({ day: 1 }))
  const server = start({ day: 1 })
  expect(count()).toBe(20)
  expect(await server.isKnown(origin, first.signs(server.challenge))).toBe(false)
})

test('the list is a file of its owner, and counts for nothing if others can change it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-browsers-'))
  const path = join(folder, 'state', 'browsers.json')
  const known = [{ publicKey: 'a', origin, mayChange: true, usedAt: 1 }]
  const file = browsersFile(path)
  expect(file.read()).toEqual([])
  await file.update(() => known)
  expect(file.read()).toEqual(known)
  expect(statSync(path).mode & 0o777).toBe(0o600)
  chmodSync(path, 0o666)
  expect(file.read()).toEqual([])
  rmSync(folder, { recursive: true })
})
