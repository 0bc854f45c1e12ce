/** No security setting is ignored: it's applied, refused by name, or named in a warning. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { secureServers } from '../../../src/cli/connect/registry-settings.ts'
import { ClientConfigs } from '../../../src/cli/connect/settings/client-configs.ts'
import { readJavaProperties, readProperties } from '../../../src/cli/connect/settings/file.ts'
import type { LoginFlags } from '../../../src/cli/connect/settings/login-flags.ts'
import { protectionOf } from '../../../src/cli/connect/settings/security/protection.ts'
import { adminConfigs } from '../../../src/protocol/configs/admin.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { parseRegion, presignConnect } from '../../../src/security/sasl/aws-iam.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { serveForms } from '../../support/login-services.ts'

type Settings = Record<string, string>

const security = 'org.apache.kafka.common.security'
const jaas = (mechanism: string, module: string) => (options: string) => ({
  'sasl.mechanism': mechanism,
  'sasl.jaas.config': `${module} required ${options};`,
})
const plain = jaas('PLAIN', `${security}.plain.PlainLoginModule`)
const oauth = jaas('OAUTHBEARER', `${security}.oauthbearer.OAuthBearerLoginModule`)
const iam = jaas('AWS_MSK_IAM', 'software.amazon.msk.auth.iam.IAMLoginModule')
const ann = plain('username="ann" password="hunter2"')
const handler = 'sasl.login.callback.handler.class'

const protect = (settings: Settings, flags: LoginFlags = {}) =>
  protectionOf(
    { properties: new Map(Object.entries(settings)) },
    { isTls: true, isSasl: true, flags },
  )

test.each<[name: string, settings: Settings, flags?: LoginFlags]>([
  ['option 3 (after password)', plain('username="ann" password="hunter2" impersonate="bob"')],
  ['tokenauth', plain('username="ann" password="hunter2" tokenauth="true"')],
  ['awsMskRegionProvider', iam('awsMskRegionProvider="com.example.Mine"')],
  ['awsAddDefaultProviders', iam('awsAddDefaultProviders="false"')],
  ['awsRoleExternalId', iam('awsRoleExternalId="hunter2"')],
  ['awsRoleSecretAccessKey', iam('awsRoleArn="a" awsRoleSecretAccessKey="hunter2"')],
  ['awsProfileName and awsRoleArn', iam('awsProfileName="a" awsRoleArn="b"')],
  ['clientSecret', oauth('unsecuredLoginStringClaim_sub="a" clientSecret="hunter2"')],
  ['clientSecret', oauth('clientSecret="hunter2"'), { tokenCommand: 'true' }],
  ['ssl.crl.location', { ...ann, 'ssl.crl.location': 'crl.pem' }],
  ['ssl.keystore.key', { ...ann, 'ssl.keystore.key': 'hunter2' }],
  ['sasl.username', { ...ann, 'sasl.username': 'bob' }],
  ['sasl.mechanisms', { ...ann, 'sasl.mechanisms': 'SCRAM-SHA-256' }],
  ['assertion.file', { ...ann, 'sasl.oauthbearer.assertion.file': 'a' }],
  [handler, { ...ann, [handler]: 'org.apache.kafka.Other' }],
  ['--token-command', ann, { tokenCommand: 'true' }],
  ['--aws-profile', ann, { awsProfile: 'shop' }],
  ['kafka-delegation-tokens.sh', { 'sasl.mechanism': 'GSSAPI' }],
  [
    '--password-command "gcloud auth print-access-token"',
    { ...oauth(''), [handler]: 'com.google.cloud.hosted.kafka.auth.GcpLoginCallbackHandler' },
  ],
])('a refusal names %s, and no secret', (name, settings, flags) => {
  expect(() => protect(settings, flags)).toThrow(name)
  expect(() => protect(settings, flags)).not.toThrow('hunter2')
})

test.each<[Settings, RegExp[]]>([
  [{ 'sasl.kerberos.service.name': 'kafka', 'sasl.username': 'ann' }, []],
  [{ 'ssl.endpoint.identification.algorithm': '' }, [/host names are not verified/]],
  [{ 'ssl.endpoint.identification.algorithm': 'none' }, [/host names are not verified/]],
  [{ 'enable.ssl.certificate.verification': 'false' }, [/certificates are not verified/]],
  [{ 'ssl.client.auth': 'required' }, [/unknown security settings: ssl\.client\.auth/]],
  [{ 'sasl.password.command': 'false' }, [/unknown security settings: sasl\.password\.command/]],
])('%j is accepted with the warnings %s', (settings, warnings) => {
  expect(protect({ ...ann, ...settings }).warnings).toEqual(
    warnings.map((text) => expect.stringMatching(text)),
  )
})

const strimzi = { [handler]: 'io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler' }

test.each<[string, Settings]>([
  ["OpenSSL's cipher list", { ...ann, 'ssl.cipher.suites': 'HIGH:!aNULL' }],
  ["OpenSSL's name of a suite", { ...ann, 'ssl.cipher.suites': 'ECDHE-RSA-AES256-GCM-SHA384' }],
  ['unsecured tokens turned off', { ...ann, 'enable.sasl.oauthbearer.unsecure.jwt': 'false' }],
  [
    "the options of Strimzi's brokers",
    {
      ...oauth('oauth.access.token="a" oauth.valid.issuer.uri="b" oauth.jwks.endpoint.uri="c"'),
      ...strimzi,
    },
  ],
])('a login accepts %s without a warning', (_, settings) => {
  expect(protect(settings).warnings).toEqual([])
})

test('a login handler that is a Java class is refused with a way out', () => {
  const settings = new Map([[handler, 'com.example.CustomAuthenticateCallbackHandler']])
  expect(() => new ClientConfigs(adminConfigs, settings)).toThrow('--token-command')
})

test("a backslash is literal in kcat's format, but not in a config provider's file", () => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-kcat-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'kcat.conf')
  writeFileSync(file, '# a=b\r\nsasl.password=a\\tb=\r\n')
  expect([...readProperties(file)]).toEqual([['sasl.password', 'a\\tb=']])
  expect([...readJavaProperties(file)]).toEqual([['sasl.password', 'a\tb=']])
  writeFileSync(file, 'sasl.password=a\\=b\n')
  expect([...readProperties(file)]).toEqual([['sasl.password', 'a=b']])
})

test("a signature equals that of AWS's Python signer", () => {
  const query = presignConnect('b-1.demo.abc123.c2.kafka.eu-west-1.amazonaws.com', {
    credentials: {
      accessKeyId: 'ASIABOB',
      secretAccessKey: 'secret-ASIABOB',
      sessionToken: 'tok/en+=',
    },
    region: 'eu-west-1',
    now: Date.parse('2026-12-27T09:48:32Z'),
  })
  expect(query.at(-1)![1]).toBe('d45a15f4110d42aa0243c2b98b28ee7d291357b1a3a9f16daa77c2f2361fba35')
})

test.each([
  ['b-1.us-east-1.abc.c2.kafka.eu-west-1.amazonaws.com', 'eu-west-1'],
  ['boot-a.c1.kafka-serverless.us-gov-west-1.amazonaws.com', 'us-gov-west-1'],
  ['b-1.a.c2.kafka.cn-north-1.amazonaws.com.cn', 'cn-north-1'],
  ['kafka.eu-west-1.example.com', null],
])('the region of %s is %s', (host, region) => {
  expect(parseRegion(host)).toBe(region)
})

test.each([
  ['Too many connects', 'refresh'],
  ['Session too short', 'refresh'],
  ['Access denied', 'final'],
])('after MSK says "%s", the fate of a login is %s', (text, fate) => {
  const connection = { address: { host: 'b.kafka.eu-west-1.amazonaws.com' } } as Connection
  const refusal = new KafkaError('SASL_AUTHENTICATION_FAILED', `[id]: ${text}`)
  expect(protect(iam('')).login!.explainRefusal!(refusal, connection).fate).toBe(fate)
})

test('a password command runs once, and again when its password stops working', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-command-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'password')
  const login = protect(plain('username="ann"'), { passwordCommand: `cat ${file}` }).login!
  const connection = {} as Connection
  const logInAfterChange = async (password: string) => {
    writeFileSync(file, password)
    const mechanism = await login.createMechanism(connection)
    return { mechanism, sent: Buffer.from(mechanism.first()).toString().split('\0')[2] }
  }
  const refuse = () =>
    login.explainRefusal!(new KafkaError('SASL_AUTHENTICATION_FAILED'), connection).fate
  ;(await logInAfterChange('one')).mechanism.next(new Uint8Array())
  expect([(await logInAfterChange('two')).sent, refuse()]).toEqual(['one', 'refresh'])
  expect([(await logInAfterChange('two')).sent, refuse()]).toEqual(['two', 'final'])
})

test("the registry gets one OAuth token for all requests, with Confluent's headers", async () => {
  const seen: unknown[] = []
  const { url, close } = await serveForms((form, { url: path, headers }) => {
    const ids = [headers['target-sr-cluster'], headers['confluent-identity-pool-id']]
    seen.push([headers.authorization, ...(path === '/token' ? [String(form)] : ids)])
    return [200, path === '/token' ? '{"access_token":"t0ken","expires_in":3600}' : '[]']
  })
  onTestFinished(close)
  const open = async (source: string) => {
    const settings = Object.entries({
      'credentials.source': source,
      'issuer.endpoint.url': `${url}/token`,
      'client.id': 'a',
      'client.secret': 'b',
      scope: 'schemas',
      'logical.cluster': 'lsrc-1',
      'identity.pool.id': 'pool-1',
    }).map(([name, value]) => [`bearer.auth.${name}`, value] as const)
    return new SchemaRegistry(await secureServers([{ url }], new Map(settings), () => {}))
  }
  const registry = await open('OAUTHBEARER')
  await registry.listSubjects()
  await registry.listSubjects()
  await expect((await open('CUSTOM')).listSubjects()).rejects.toThrow(
    'source=CUSTOM is not supported',
  )
  const request = ['Bearer t0ken', 'lsrc-1', 'pool-1']
  expect(seen).toEqual([
    ['Basic YTpi', 'grant_type=client_credentials&scope=schemas'],
    request,
    request,
  ])
})

test("a malformed escape names the file for a person, and keeps Java's text for a script", () => {
  const directory = mkdtempSync(join(tmpdir(), 'settings-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'client.properties')
  writeFileSync(path, String.raw`ssl.truststore.location=C:\users\me`)
  const text = String.raw`Malformed \uxxxx encoding.`
  for (const read of [readProperties, readJavaProperties]) {
    expect(() => read(path)).toThrow(
      expect.objectContaining({
        message: String.raw`${path}: ${text} Write a literal backslash as \\.`,
        exception: { name: 'java.lang.IllegalArgumentException', text },
      }),
    )
  }
})

test("a malformed file's name can't control the terminal", () => {
  const directory = mkdtempSync(join(tmpdir(), 'settings-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'a\x1b[2J.properties')
  for (const content of [String.raw`a=C:\users`, 'a=\x80']) {
    writeFileSync(path, content, 'latin1')
    expect(() => readProperties(path)).toThrow(String.raw`a\u001b[2J.properties`)
  }
})
