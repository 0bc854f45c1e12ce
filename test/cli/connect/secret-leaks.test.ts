/** Damages each secret at each position, and looks for its parts in every message. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { addCluster } from '../../../src/cli/commands/clusters/clusters.ts'
import { parseServers } from '../../../src/cli/connect/registry-settings.ts'
import { ClientConfigs } from '../../../src/cli/connect/settings/client-configs.ts'
import { readProperties } from '../../../src/cli/connect/settings/file.ts'
import { warnOfIgnoredConfigs } from '../../../src/cli/connect/settings/ignored-configs.ts'
import { openRoute } from '../../../src/cli/connect/settings/route-flags.ts'
import { protectionOf } from '../../../src/cli/connect/settings/security/protection.ts'
import { settingFaults } from '../../../src/compat/setting-faults.ts'
import { fetchText } from '../../../src/host/fetch-text.ts'
import { adminConfigs } from '../../../src/protocol/configs/admin.ts'
import { fetchedTokens, tokenRequest } from '../../../src/security/login-tokens.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { serveForms } from '../../support/login-services.ts'
import { scriptedMachine } from '../machine.ts'

const folder = mkdtempSync(join(tmpdir(), 'jackdaw-leaks-'))
afterAll(() => rmSync(folder, { recursive: true }))
const file = join(folder, 'client.properties')

/** Any two neighbouring letters of these are found in no message. */
const secrets = ['qzxjqzxj', 'QZXJqzxj==', 'qzxj.qzxj=zxjq']
const leak = /qz|zx|xj|jq/i

const damage = (secret: string, marks: readonly string[]): string[] =>
  marks.flatMap((mark) => [0, 2, 4].map((at) => secret.slice(0, at) + mark + secret.slice(at)))

/** What the steps return or throw, as `--debug` would print it. */
async function collect(...steps: (() => unknown)[]): Promise<string> {
  const texts: unknown[] = []
  for (const step of steps) texts.push(await (async () => step())().catch((error) => error))
  // Paths may have those letters by chance.
  return inspect(texts, { depth: 9 })
    .replaceAll(folder, '')
    .replace(/^ +at .*$/gm, '')
}

async function readMessages(text: string): Promise<string> {
  writeFileSync(file, text)
  const machine = { ...scriptedMachine({ terminal: true }), env: { XDG_CONFIG_HOME: folder } }
  const configs = () => new ClientConfigs(adminConfigs, readProperties(file))
  return collect(
    () => warnOfIgnoredConfigs(configs(), 'admin', machine),
    () => protectionOf(configs(), { isTls: true, isSasl: true }).warnings,
    () => settingFaults(readProperties(file), { 'parse.key': 'boolean' }),
    // The invalid destination ends the command after its checks of the file.
    () => addCluster(machine, 'prod', '127.0.0.1:1', { config: file, ssh: '' }),
    () => machine.err(),
  )
}

const security = 'org.apache.kafka.common.security'
const plain = `sasl.mechanism=PLAIN\nsasl.jaas.config=${security}.plain.PlainLoginModule required`
const oauth = `sasl.mechanism=OAUTHBEARER\nsasl.jaas.config=${security}.oauthbearer.OAuthBearerLoginModule required`

test.each([
  `${plain} username="ann" password="SECRET";`,
  `${plain} password=SECRET username=ann;`,
  `${oauth} \\\n clientId="a" \\\n clientSecret="SECRET";`,
  'sasl.mechanisms=PLAIN\nsasl.username=ann\nsasl.password=SECRET',
  'ssl.key.password=SECRET',
  'basic.auth.user.info=ann:SECRET',
  'KAFKA_SASL_PASSWORD=SECRET',
])('no message has a part of a damaged secret in %j', async (template) => {
  const whole = `security.protocol=SASL_SSL\n${template}\nclient.id=a\n`
  for (const secret of secrets) {
    const intact = whole.replace('SECRET', secret)
    const texts = [
      ...damage(secret, ['"', "'", ' ', '\n', ';', '"; a ', '" a="', '\\']).map((damaged) =>
        whole.replace('SECRET', damaged),
      ),
      ...[...intact.matchAll(/\n/g)].map(
        ({ index }) => `${intact.slice(0, index)} \\${intact.slice(index)}`,
      ),
      whole.replace(/="?SECRET"?/, secret),
      intact.replaceAll('\\\n', '\n'),
    ]
    for (const text of texts) expect(await readMessages(text), text).not.toMatch(leak)
  }
})

test.each([
  ['ssl.key.password=ab\ncd', "a line after ssl.key.password isn't a known setting"],
  ['ssl.key.password=ab\nlinger.mss=1', 'there is no setting linger.mss; did you mean linger.ms?'],
  ['ssl.key.password=ab\nakcs=1', 'did you mean acks?'],
  ['colour=red', 'there is no setting colour'],
  ['client.id=a \\\nssl.key.password=ab', 'the line of ssl.key.password is part of client.id'],
])('the message for %j still leads to the line', async (text, message) => {
  expect(await readMessages(text)).toContain(message)
})

test("a JAAS option on its own line isn't mistaken for a swallowed setting", () => {
  writeFileSync(file, `${oauth} \\\n oauth.client.secret="a";`)
  expect(readProperties(file).get('sasl.jaas.config')).toContain('oauth.client.secret="a"')
})

test("a continued value with a key in it isn't mistaken for a swallowed secret", () => {
  writeFileSync(file, 'metrics.tags=a=b,\\\n  partition.key=id')
  expect(readProperties(file).get('metrics.tags')).toBe('a=b,partition.key=id')
})

test("a port before a comma isn't mistaken for part of a password", () => {
  expect(parseServers('127.0.0.1:1,ann@127.0.0.1:2', '--registry')).toHaveLength(2)
})

const logins = damage('qzxjqzxj', ['', '/', '?', '#', '@', ',', ' ', '%', ':', '@qz,', '@qz/'])

test.each(logins)('no message has a part of the password %j in a URL', async (password) => {
  const address = `ann:${password}@127.0.0.1:1`
  const options = { createRequest: () => tokenRequest({}), now: () => 0, fetchText }
  const messages = await collect(
    () => parseServers(`http://${address}`, '--registry').map(({ url }) => url),
    async () => (await openRoute({ proxy: `http://${address}` }))!.hop,
    () => fetchedTokens(`https://${address}/token`, options),
    () => fetchedTokens(`${address}/token`, options),
  )
  expect(messages).not.toMatch(leak)
})

test("an identity provider's refusal doesn't show the URL's query", async () => {
  const { url, close } = await serveForms(() => [401, ''])
  onTestFinished(close)
  const options = { createRequest: () => tokenRequest({}), now: () => 0, fetchText }
  const message = await collect(fetchedTokens(`${url}/token?client_secret=qzxj`, options))
  expect(message).toContain(`${url}/token returned status 401`)
  expect(message).not.toMatch(leak)
})

test.each(['echo qzxj; exit 1', 'echo qzxj; echo qzxj', "printf 'qzxj\\0'"])(
  "the error of the password command %j doesn't show its output",
  async (passwordCommand) => {
    const properties = new Map([
      ['sasl.mechanism', 'PLAIN'],
      ['sasl.username', 'ann'],
    ])
    const flags = { passwordCommand }
    const { login } = protectionOf({ properties }, { isTls: false, isSasl: true, flags })
    const message = await collect(() => login!.createMechanism({} as Connection))
    expect(message).toContain('--password-command')
    expect(message).not.toMatch(leak)
  },
)
