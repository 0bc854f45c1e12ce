/** The certificates that `jackdaw start --secure` creates for brokers. */
import { X509Certificate } from 'node:crypto'
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Home, propertiesPath, securityPath, temporaryHome } from '../../src/cluster/home.ts'
import { prepare } from '../../src/cluster/prepare.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'
import { issue } from '../support/certificates.ts'

let home: Home
beforeAll(async () => {
  home = temporaryHome()
  await prepare(clusterHost, home, { all: [1], secure: true })
})
afterAll(() => rmSync(home.root, { recursive: true }))

const start = () => prepare(clusterHost, home, { all: [1] })
const certificate = () => readFileSync(securityPath(home, 'broker-1.pem'), 'utf8')

test('a start adds the advertised name to the certificate, and then keeps it', async () => {
  const before = certificate()
  await start()
  expect(certificate()).toBe(before)
  const advertised = 'PLAINTEXT://127.0.0.1:9092,SECURE://host.docker.internal:9192'
  appendFileSync(propertiesPath(home, 1), `advertised.listeners=${advertised}\n`)
  await start()
  const renewed = certificate()
  const names = new X509Certificate(renewed)
  for (const name of ['host.docker.internal', 'localhost']) expect(names.checkHost(name)).toBe(name)
  expect(
    names.checkIssued(new X509Certificate(readFileSync(securityPath(home, 'authority.pem')))),
  ).toBe(true)
  await start()
  expect(certificate()).toBe(renewed)
})

test("a start keeps a certificate of the user's own authority", async () => {
  const root = issue('root', null, { isAuthority: true })
  const own = issue('own', root)
  writeFileSync(securityPath(home, 'broker-1.pem'), own.key + own.certificate)
  await start()
  expect(certificate()).toBe(own.key + own.certificate)
  // The user also replaces the authority that `user config` names.
  writeFileSync(securityPath(home, 'authority.pem'), root.certificate)
  await start()
  expect(certificate()).toBe(own.key + own.certificate)
})
