import { appendFileSync, chmodSync, rmSync, statSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { hasPassword } from '../../src/cluster/hide-passwords.ts'
import { type Home, propertiesPath, temporaryHome } from '../../src/cluster/home.ts'
import { prepare } from '../../src/cluster/prepare.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'
import { brokerConfigs } from '../../src/protocol/configs/broker.ts'

let home: Home
beforeAll(async () => {
  home = temporaryHome()
  await prepare(clusterHost, home, { all: [1] })
})
afterAll(() => rmSync(home.root, { recursive: true }))

async function start(permissions: number) {
  const path = propertiesPath(home, 1)
  chmodSync(path, permissions)
  const messages: string[] = []
  await prepare(clusterHost, home, { all: [1], onChanged: (message) => messages.push(message) })
  return { messages, permissions: statSync(path).mode & 0o777 }
}

test('a start makes a file with a password unreadable for others, and reports it once', async () => {
  expect(await start(0o644)).toEqual({ messages: [], permissions: 0o644 })
  appendFileSync(propertiesPath(home, 1), 'listener.name.secure.ssl.key.password=secret\n')
  expect(await start(0o644)).toEqual({
    messages: [expect.stringContaining(`${propertiesPath(home, 1)} contains a password`)],
    permissions: 0o600,
  })
  expect(await start(0o600)).toEqual({ messages: [], permissions: 0o600 })
  // Keep permissions that the user has chosen, for example for a container in the file's group.
  expect(await start(0o640)).toEqual({ messages: [], permissions: 0o640 })
})

const variable = `\${${'file:/etc/passwords:alice'}}`
const plain = 'listener.name.secure.plain.sasl.jaas.config'

test.each([
  ['the password of a key is a password', 'ssl.key.password', 'secret', true],
  ['a reference to another file is not', 'ssl.key.password', variable, false],
  [
    'a login with a user has a password',
    plain,
    'PlainLoginModule required user_alice="secret";',
    true,
  ],
  [
    'a login with a reference to another file has none',
    plain,
    `Module required user_alice="${variable}";`,
    false,
  ],
  ['one password of two is enough', plain, `M required user_a="${variable}" user_b="b";`, true],
  [
    'a login without a user has none',
    'sasl.jaas.config',
    'OAuthBearerLoginModule required;',
    false,
  ],
  [
    'the path of a certificate is not a password',
    'ssl.keystore.location',
    '/etc/broker.pem',
    false,
  ],
])('%s: %s=%s', (_, name, value, expected) => {
  expect(hasPassword(name, value)).toBe(expected)
})

test('each secret configuration counts as a password, except for certificates', () => {
  const secrets = Object.values(brokerConfigs).filter(({ type }) => type === 'password')
  const others = secrets.filter(({ name }) => !hasPassword(name, 'password=secret'))
  expect(others.map(({ name }) => name)).toEqual([
    'ssl.keystore.certificate.chain',
    'ssl.truststore.certificates',
  ])
})
