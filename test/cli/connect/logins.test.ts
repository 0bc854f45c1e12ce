/** The settings of the tools, used with a broker that requires a login. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { ClientConfigs } from '../../../src/cli/connect/settings/client-configs.ts'
import { withClientLogin } from '../../../src/cli/connect/settings/login-file.ts'
import { protectionOf } from '../../../src/cli/connect/settings/security/protection.ts'
import { heartbeat } from '../../../src/protocol/apis/heartbeat.ts'
import { adminConfigs } from '../../../src/protocol/configs/admin.ts'
import { unsecuredJwt } from '../../../src/security/jwt.ts'
import {
  addScramUser,
  beat,
  logIn,
  type SecuredServer,
  securedServer,
} from '../../broker/support/secured-server.ts'

const packageName = 'org.apache.kafka.common.security'
const password = 'username="alice" password="secret";'
const tokenModule = `${packageName}.oauthbearer.OAuthBearerLoginModule required`

const folder = mkdtempSync(join(tmpdir(), 'jackdaw-logins-'))
const tokenFile = join(folder, 'token')
writeFileSync(tokenFile, `${unsecuredJwt({ sub: 'alice', exp: Date.now() / 1000 + 600 })}\n`)

let at: SecuredServer
beforeAll(async () => {
  at = await securedServer({
    properties: {
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'listener.name.secure.plain.sasl.jaas.config': `${packageName}.plain.PlainLoginModule required user_alice="secret";`,
      'listener.name.secure.oauthbearer.sasl.jaas.config': `${tokenModule};`,
    },
  })
  addScramUser(at.image, { name: 'alice', password: 'secret' }, 'SCRAM-SHA-256')
  addScramUser(at.image, { name: 'alice', password: 'secret' }, 'SCRAM-SHA-512')
})
afterAll(async () => {
  await at.server.close(0)
  rmSync(folder, { recursive: true, force: true })
})

const authenticateWith = (properties: { [name: string]: string }) => {
  const configs = new ClientConfigs(adminConfigs, new Map(Object.entries(properties)))
  return protectionOf(configs, { isTls: false, isSasl: true }).authenticate!
}

test.each([
  ['PLAIN', `${packageName}.plain.PlainLoginModule required ${password}`, {}],
  ['SCRAM-SHA-256', `${packageName}.scram.ScramLoginModule required ${password}`, {}],
  ['SCRAM-SHA-512', `${packageName}.scram.ScramLoginModule required ${password}`, {}],
  ['OAUTHBEARER', `${tokenModule} unsecuredLoginStringClaim_sub="alice";`, {}],
  [
    'OAUTHBEARER',
    `${tokenModule};`,
    { 'sasl.oauthbearer.token.endpoint.url': pathToFileURL(tokenFile).href },
  ],
])('the tools log in with %s and %s', async (mechanism, jaas, more) => {
  const authenticate = authenticateWith({
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': jaas,
    ...more,
  })
  const connection = await logIn(at, null, { authenticate })
  await connection.call(heartbeat, beat)
  connection.close()
  expect(at.users.splice(0)).toEqual(['User:alice'])
})

test('an unsecured token needs a principal', () => {
  const properties = { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.jaas.config': `${tokenModule};` }
  expect(() => authenticateWith(properties)).toThrow('does not set unsecuredLoginStringClaim_sub')
})

describe('the login file in KAFKA_OPTS', () => {
  const file = join(folder, 'login.conf')
  writeFileSync(file, `KafkaClient { ${packageName}.plain.PlainLoginModule required ${password} };`)
  const env = {
    KAFKA_OPTS: `-Dx=y -Djava.security.auth.login.config=/none -Djava.security.auth.login.config=${file}`,
  }
  const settings = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN' }
  const withLogin = (properties: { [name: string]: string }) =>
    Object.fromEntries(withClientLogin(new Map(Object.entries(properties)), { env }))

  test('provides the login of a tool', async () => {
    const authenticate = authenticateWith(withLogin(settings))
    const connection = await logIn(at, null, { authenticate })
    await connection.call(heartbeat, beat)
    connection.close()
    expect(at.users.splice(0)).toEqual(['User:alice'])
  })

  test.each([
    ['a tool with sasl.jaas.config', { ...settings, 'sasl.jaas.config': 'own' }],
    ['a tool that needs no login', { 'security.protocol': 'SSL' }],
  ])('is not read by %s', (_, properties) => {
    expect(withLogin(properties)).toEqual(properties)
  })

  test.each([
    ['does not exist', join(folder, 'none.conf'), /^.*none\.conf$/],
    ['is something else', tokenFile, /token must have the form KafkaClient \{/],
  ])('is an error if it %s', (_, path, message) => {
    const properties = new Map(Object.entries(settings))
    const KAFKA_OPTS = `-Djava.security.auth.login.config=${path}`
    expect(() => withClientLogin(properties, { env: { KAFKA_OPTS } })).toThrow(message)
  })
})
