// @module-tag slow-file
/**
 * The client files that teams have, against Apache Kafka with plug-ins that verify IAM signatures
 * with AWS's Java SDK. `npm run test:all` also runs each file's reference client, and botocore.
 */

import { createPrivateKey } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { presignConnect } from '../../../src/security/sasl/aws-iam.ts'
import { type ApacheCluster, smallBroker, startApacheKafka } from '../../support/apache-cluster.ts'
import { apache, mavenClasspath, serverLogging } from '../../support/apache-tools.ts'
import { issue } from '../../support/certificates.ts'
import { pythonWith } from '../../support/client-programs.ts'
import { jackdawCommand, noCluster } from '../../support/jackdaw-cluster.ts'
import { quickStart, scratchFlag } from '../../support/java-process.ts'
import { runsAll } from '../../support/level.ts'
import {
  issueToken,
  offlineAws,
  type Service,
  startProvider,
  startSts,
} from '../../support/login-services.ts'
import { type Command, end, run, runChecked, start } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import { until } from '../../support/until.ts'

const sources = join(projectRoot, 'test', 'client-libraries', 'logins')
const kafkaJars = apache()
const vendorJars = kafkaJars.ok ? mavenClasspath(sources, 'logins') : kafkaJars
const missing = vendorJars.ok ? '' : ` (skipped: ${vendorJars.reason})`

const security = 'org.apache.kafka.common.security'
const oauthModule = `${security}.oauthbearer.OAuthBearerLoginModule required`
const aws = 'software.amazon.msk.auth.iam'
const sessionMs = 1200

// The values in braces are known once the servers run.
const trust = 'security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location={ca}'
const plain = (options: string) => `${trust}
sasl.mechanism=PLAIN
sasl.jaas.config=${security}.plain.PlainLoginModule required ${options};`
const oauth = (options: string, more = '') => `${trust}
sasl.mechanism=OAUTHBEARER
sasl.login.callback.handler.class=${security}.oauthbearer.OAuthBearerLoginCallbackHandler
sasl.oauthbearer.token.endpoint.url={provider}/token
sasl.jaas.config=${oauthModule} ${options};
${more}`
const assertion = `sasl.oauthbearer.assertion.private.key.file={key}
sasl.oauthbearer.assertion.claim.iss=signer
sasl.oauthbearer.assertion.claim.sub=signer
sasl.oauthbearer.assertion.claim.aud={provider}
sasl.oauthbearer.assertion.claim.jti.include=true
sasl.oauthbearer.scope=kafka`
const strimzi = (options: string) => `${trust}
sasl.mechanism=OAUTHBEARER
sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler
sasl.jaas.config=${oauthModule} oauth.client.id="bob" oauth.client.secret="secret-bob" ${options};`
const iam = (options = '') => `${trust}
sasl.mechanism=AWS_MSK_IAM
sasl.jaas.config=${aws}.IAMLoginModule required ${options};
sasl.client.callback.handler.class=${aws}.IAMClientCallbackHandler`
const role = (name: string) => `awsRoleArn="arn:aws:iam::123456789012:role/${name}"`
const kcat = 'security.protocol=sasl_ssl\nssl.ca.location={ca}'
const ann = 'clientId="ann" clientSecret="secret-ann" scope="kafka"'
const confluent = 'extensions {identityPoolId=pool-1, logicalCluster=lkc-1}'

function findPython(): string {
  const python = pythonWith(join(sources, 'requirements.txt'), 'logins')
  if (!python.ok) throw new Error(python.reason)
  return python.value
}

type Row = [name: string, listener: string, file: string, seen: string[]]

const files: Row[] = [
  ['PLAIN', 'JWT', plain('username="key" password="secret-key"'), ['principal key']],
  [
    'Event Hubs',
    'JWT',
    plain('username="$ConnectionString" password="Endpoint=sb://a/;SharedAccessKey=secret-k="'),
    ['principal $ConnectionString'],
  ],
  ['client credentials', 'JWT', oauth(ann), ['extensions {}', 'principal ann']],
  [
    "Confluent Cloud's extensions",
    'JWT',
    oauth(`${ann} extension_logicalCluster="lkc-1" extension_identityPoolId="pool-1"`),
    [confluent, 'principal ann'],
  ],
  ['a client assertion', 'JWT', oauth('', assertion), ['extensions {}', 'principal signer']],
  [
    'an assertion as the grant, with a template',
    'JWT',
    oauth(
      '',
      `${assertion}\nsasl.oauthbearer.assertion.template.file={template}
sasl.oauthbearer.jwt.retriever.class=${security}.oauthbearer.JwtBearerJwtRetriever`,
    ),
    ['extensions {}', 'principal templated'],
  ],
  [
    'Strimzi',
    'JWT',
    strimzi('oauth.token.endpoint.uri="{provider}/token" oauth.scope="kafka"'),
    ['extensions {}', 'principal bob'],
  ],
  [
    'Strimzi with a private CA, an audience and an extension',
    'JWT',
    strimzi(
      'oauth.token.endpoint.uri="{tlsProvider}/token" oauth.ssl.truststore.location="{ca}" oauth.ssl.truststore.type="PEM" oauth.audience="kafka" oauth.sasl.extension.team="shop"',
    ),
    ['extensions {team=shop}', 'principal bob'],
  ],
  ['AWS_MSK_IAM', 'IAM', iam(), ['principal AKIDANN', 'signed 127.0.0.1']],
  [
    'IAM with OAUTHBEARER',
    'IAM',
    `${trust}
sasl.mechanism=OAUTHBEARER
sasl.jaas.config=${oauthModule};
sasl.login.callback.handler.class=${aws}.IAMOAuthBearerLoginCallbackHandler
sasl.client.callback.handler.class=${aws}.IAMOAuthBearerLoginCallbackHandler`,
    ['principal AKIDANN', 'signed kafka.eu-west-1.amazonaws.com'],
  ],
  [
    'IAM with a credential_process',
    'IAM',
    iam('awsProfileName="shop"'),
    ['principal AKIDSHOP', 'signed 127.0.0.1'],
  ],
  [
    'IAM with a role',
    'IAM',
    iam(`${role('reader')} awsRoleExternalId="x-1"`),
    ['principal ASIAREADER', 'signed 127.0.0.1'],
  ],
  [
    'kcat with PLAIN and backslashes',
    'JWT',
    `${kcat}\nsasl.mechanisms=PLAIN\nsasl.username=cat\nsasl.password=secret-\\u\\n"#= \n`,
    ['principal cat'],
  ],
  [
    'kcat with OIDC',
    'JWT',
    `${kcat}
sasl.mechanisms=OAUTHBEARER
sasl.oauthbearer.method=oidc
sasl.oauthbearer.client.id=ann
sasl.oauthbearer.client.secret=secret-ann
sasl.oauthbearer.scope=kafka
sasl.oauthbearer.token.endpoint.url={provider}/token
sasl.oauthbearer.extensions=logicalCluster=lkc-1,identityPoolId=pool-1`,
    [confluent, 'principal ann'],
  ],
]

describe.skipIf(!vendorJars.ok)(`logins to Apache Kafka${missing}`, () => {
  let folder: string
  let kafka: ApacheCluster
  let services: Service[] = []
  let classpath: string
  let javaFlags: string[]
  let values: Record<string, string>
  let env: Record<string, string>

  function write(name: string, text: string): string {
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  }
  const writeConfig = (text: string, name = 'client.properties') =>
    write(
      name,
      text.replace(/\{(\w+)\}/g, (_, key) => values[key]!),
    )
  const readLog = () => readFileSync(join(folder, 'judge.log'), 'utf8').split('\n').slice(0, -1)

  beforeAll(async () => {
    if (!kafkaJars.ok || !vendorJars.ok) return
    folder = mkdtempSync(join(tmpdir(), 'jackdaw-logins-'))
    const authority = issue('authority', null, { isAuthority: true })
    const server = issue('server', authority)
    const pkcs8 = (key: string) =>
      String(createPrivateKey(key).export({ type: 'pkcs8', format: 'pem' }))
    const clientKey = pkcs8(issue('client', null).key)
    services = await Promise.all([
      startProvider(clientKey),
      startProvider(clientKey, server),
      startSts(),
    ])
    const [provider, tlsProvider, sts] = services.map(({ url }) => url) as [string, string, string]
    values = {
      ca: write('ca.pem', authority.certificate),
      key: write('key.pem', clientKey),
      template: write('template.json', '{"header":{"kid":"a"},"payload":{"sub":"templated"}}'),
      provider,
      tlsProvider,
    }
    const shop = { Version: 1, AccessKeyId: 'AKIDSHOP', SecretAccessKey: 'secret-AKIDSHOP' }
    env = {
      ...noCluster,
      ...offlineAws,
      XDG_CONFIG_HOME: folder,
      AWS_ENDPOINT_URL_STS: sts,
      AWS_CONFIG_FILE: write(
        'aws-config',
        `[profile shop]\ncredential_process = cat ${write('shop.json', JSON.stringify(shop))}
[profile broken]\ncredential_process = false secret-argument
[profile wrong]\naws_access_key_id = AKIDWRONG\naws_secret_access_key = secret-other\n`,
      ),
    }
    const jars = vendorJars.value.split(':').filter((jar) => !/\/(jackson|slf4j)-[^/]*$/.test(jar))
    classpath = [kafkaJars.value, ...jars, folder].join(':')
    await runChecked({
      command: 'javac',
      args: ['-proc:none', '-d', folder, join(sources, 'LoginJudge.java')],
      env: { ...env, CLASSPATH: classpath },
    })
    const allowed = '-Dorg.apache.kafka.sasl.oauthbearer.allowed'
    javaFlags = [
      `${allowed}.urls=${provider}/token,${provider}/keys`,
      `${allowed}.files=${values.key},${values.template}`,
    ]
    const iamListener = (name: string) => ({
      [`listener.name.${name}.sasl.enabled.mechanisms`]: 'AWS_MSK_IAM,OAUTHBEARER',
      [`listener.name.${name}.aws_msk_iam.sasl.jaas.config`]: 'LoginJudge$Module required;',
      [`listener.name.${name}.oauthbearer.sasl.jaas.config`]: `${oauthModule};`,
      [`listener.name.${name}.oauthbearer.sasl.server.callback.handler.class`]: 'LoginJudge$Bearer',
    })
    const users = String.raw`user_key="secret-key" user_cat="secret-\\\\u\\\\n\\"#=" "user_$ConnectionString"="Endpoint=sb://a/;SharedAccessKey=secret-k="`
    kafka = await startApacheKafka({
      release: { classpath, logging: [`-Dlog4j2.configurationFile=${serverLogging()}`] },
      env,
      java: [...smallBroker, ...javaFlags, `-Djudge.log=${write('judge.log', '')}`],
      listeners: { JWT: 'SASL_SSL', IAM: 'SASL_SSL', SHORT: 'SASL_SSL' },
      config: {
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.location': write('server.pem', pkcs8(server.key) + server.certificate),
        'principal.builder.class': 'LoginJudge$Principals',
        'offsets.topic.num.partitions': 1,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'allow.everyone.if.no.acl.found': 'true',
        'super.users': 'User:ANONYMOUS',
        ...iamListener('iam'),
        ...iamListener('short'),
        'listener.name.short.aws_msk_iam.connections.max.reauth.ms': sessionMs,
        'listener.name.jwt.sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
        'listener.name.jwt.plain.sasl.jaas.config': `${security}.plain.PlainLoginModule required ${users};`,
        'listener.name.jwt.oauthbearer.sasl.jaas.config': `${oauthModule};`,
        'listener.name.jwt.oauthbearer.sasl.server.callback.handler.class': 'LoginJudge$LoggingJwt',
        'sasl.oauthbearer.jwks.endpoint.url': `${provider}/keys`,
        'sasl.oauthbearer.expected.audience': 'kafka',
        'sasl.oauthbearer.expected.issuer': 'provider',
      },
    })
  })

  afterAll(async () => {
    await kafka?.stop()
    for (const service of services) service.close()
    rmSync(folder, { recursive: true, force: true })
  })

  const jackdaw = (...args: string[]) => jackdawCommand('jackdaw', args, env)!
  const connect = (listener: string, file: string) => [
    ...['--bootstrap-server', kafka.listeners[listener]!],
    ...['--command-config', file],
  ]

  /** What the broker and the services see of a client. Every secret begins with `secret-`. */
  async function observe(command: Command, stdin = '') {
    write('judge.log', '')
    const { code, stdout, stderr } = await run(command, { stdin, timeoutMs: 120_000 })
    const output = `${stdout}${stderr}`
    expect(output).not.toMatch(/secret-|eyJ/)
    const requests = services.flatMap((service) => service.requests.splice(0))
    return { code, output, seen: [...new Set(readLog())].sort(), request: requests[0] }
  }

  function createReference(listener: string, file: string, text: string): Command {
    if (text.includes('method=oidc')) {
      const args = [join(sources, 'list_topics.py'), file, kafka.listeners[listener]!]
      return { command: findPython(), args }
    }
    if (text.startsWith(kcat)) {
      return { command: 'kcat', args: ['-F', file, '-b', kafka.listeners[listener]!, '-L'] }
    }
    const tool = ['org.apache.kafka.tools.TopicCommand', '--list', ...connect(listener, file)]
    const args = [...quickStart, scratchFlag(), ...javaFlags, ...tool]
    return { command: 'java', args, env: { ...env, CLASSPATH: classpath } }
  }

  test.each(files)('a file for %s connects unchanged', async (_, listener, text, seen) => {
    const file = writeConfig(text)
    const ours = await observe(jackdaw('topics', '--list', '--debug', ...connect(listener, file)))
    expect(ours).toMatchObject({ code: 0, seen, output: expect.stringMatching(/^\s*$/) })
    if (text.includes('awsRoleArn')) {
      const asked = { caller: 'AKIDANN', ExternalId: 'x-1', RoleSessionName: 'aws-msk-iam-auth' }
      // AWS's Java library sets its own STS endpoint, so it can't be trusted to use the stand-in.
      return expect(ours.request).toMatchObject(asked)
    }
    if (!runsAll) return
    const theirs = await observe(createReference(listener, file, text))
    expect(theirs.code, theirs.output).toBe(0)
    // Java looks up the name of an IP address before it signs.
    const named = theirs.seen.map((line) => line.replace('localhost', '127.0.0.1'))
    expect([ours.seen, ours.request]).toEqual([named, theirs.request])
  })

  test.each<[string, string, string, RegExp]>([
    [
      'a wrong AWS key',
      'IAM',
      iam('awsProfileName="wrong"'),
      /Access denied \(AWS IAM: profile wrong, region eu-west-1\).*kafka-cluster:Connect/,
    ],
    [
      'a missing AWS profile, although the environment has keys',
      'IAM',
      iam('awsProfileName="none"'),
      /cannot get AWS credentials for profile none/,
    ],
    [
      'a credential_process that fails',
      'IAM',
      iam('awsProfileName="broken"'),
      /profile broken: its credential_process failed/,
    ],
    ['a wrong client secret', 'JWT', oauth('clientId="a" clientSecret="secret-b"'), /status 401/],
    [
      "a provider's unknown CA",
      'JWT',
      `${strimzi('oauth.token.endpoint.uri="{tlsProvider}/token"')}\ndefault.api.timeout.ms=3000\nrequest.timeout.ms=3000`,
      /cannot get an OAuth token/,
    ],
  ])('%s fails without showing a secret', async (_, listener, text, message) => {
    const args = ['--list', '--debug', ...connect(listener, writeConfig(text))]
    const { code, output, seen } = await observe(jackdaw('topics', ...args))
    expect([code, output]).toEqual([1, expect.stringMatching(message)])
    expect(seen.filter((line) => line.startsWith('principal'))).toEqual([])
  })

  async function addProfile(listener: string, text: string, ...flags: string[]) {
    const add = ['add', 'prod', kafka.listeners[listener]!, '--replace']
    const file = writeConfig(`ssl.ca.location={ca}\n${text}`)
    await runChecked(jackdaw('clusters', ...add, '--config', file, ...flags))
    expect(readFileSync(join(folder, 'jackdaw', 'clusters.json'), 'utf8')).not.toMatch(
      /secret-|eyJ/,
    )
  }

  test.each([
    ['--aws-profile', 'IAM', '', () => 'shop', 'AKIDSHOP'],
    [
      '--password-command',
      'JWT',
      'sasl.username=key\nsasl.password=secret-old',
      () => `cat ${write('password', 'secret-key\n')}`,
      'key',
    ],
    ['--token-command', 'JWT', '', () => `cat ${write('token', issueToken('eve'))}`, 'eve'],
  ])(
    'a profile with %s logs in and stores no secret',
    async (flag, listener, text, value, user) => {
      await addProfile(listener, text, flag, value())
      // It prints the arguments of each child process, so that `observe` checks them too.
      const spy = write(
        'spy.cjs',
        `const { prototype } = require('node:child_process').ChildProcess
        const { spawn } = prototype
        prototype.spawn = function (options) {
          console.error('child process:', options.args.join(' '))
          return spawn.call(this, options)
        }`,
      )
      for (const words of [
        ['topics', '--list'],
        ['produce', `by-${user}`],
        ['lag', '--debug'],
      ]) {
        const command = jackdaw(...words, '--cluster', 'prod')
        const { code, output, seen } = await observe(
          { ...command, env: { ...command.env, NODE_OPTIONS: `--require ${spy}` } },
          'a\n',
        )
        expect([code, seen], output).toEqual([0, expect.arrayContaining([`principal ${user}`])])
        expect(output).toContain('child process:')
      }
    },
  )

  test.each([
    ['echo secret-key; exit 3', '--password-command exited with code 3'],
    ['true', '--password-command printed nothing'],
    ['echo secret-key; echo more', 'must print only the secret'],
    ['echo secret-wrong', 'Invalid username or password'],
  ])('the password command "%s" fails without showing a secret', async (script, message) => {
    await addProfile(
      'JWT',
      'sasl.username=key',
      '--password-command',
      `sh ${write('command', script)}`,
    )
    const { code, output } = await observe(
      jackdaw('topics', '--list', '--debug', '--cluster', 'prod'),
    )
    expect([code, output]).toEqual([1, expect.stringContaining(message)])
  })

  test('a file cannot supply a command', async () => {
    const names = ['login', 'passwordCommand', 'password-command', 'login.passwordCommand']
    const text = names.map((name) => `${name}={"passwordCommand":"echo ran >&2"}`).join('\n')
    await addProfile(
      'JWT',
      `security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=key\n${text}`,
    )
    const { output } = await observe(jackdaw('topics', '--list', '--cluster', 'prod'))
    expect(output).toContain('has no password')
    expect(output).not.toMatch(/^ran$/m)
  })

  test('doctor logs in with a file of kcat', async () => {
    const file = writeConfig(
      `${kcat}\nsasl.mechanisms=PLAIN\nsasl.username=key\nsasl.password=secret-key`,
    )
    const { output } = await observe(
      jackdaw('doctor', kafka.listeners.JWT!, '--command-config', file),
    )
    expect(output).toContain('authentication of key succeeded')
  })

  test('a file that turns certificate checks off connects with a warning', async () => {
    const text =
      'security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=key\nsasl.password=secret-key'
    const list = (more: string) =>
      observe(jackdaw('topics', '--list', ...connect('JWT', writeConfig(text + more))))
    expect(await list('')).toMatchObject({ code: 1, seen: [] })
    expect(await list('\nenable.ssl.certificate.verification=false')).toMatchObject({
      code: 0,
      output: expect.stringContaining('certificates are not verified'),
    })
  })

  test('a denied request names the identity, the region and the IAM action', async () => {
    const admin = ['--bootstrap-server', kafka.bootstrap, '--topic', 'closed']
    await runChecked(jackdaw('topics', '--create', ...admin))
    const rule = ['--allow-principal', 'User:AKIDSHOP', '--operation', 'Describe']
    await runChecked(jackdaw('acls', '--add', ...rule, ...admin))
    const shop = connect('IAM', writeConfig(iam('awsProfileName="shop"')))
    const denied =
      'AWS IAM: profile shop, region eu-west-1: the IAM policy must allow kafka-cluster:'
    const { output } = await observe(jackdaw('produce', 'closed', ...shop), 'a\n')
    expect(output).toContain(`${denied}WriteData`)
    expect(output).not.toContain('acls')
    const read = await observe(jackdaw('consume', 'closed', '--from-beginning', ...shop))
    expect(read.output).toContain(`${denied}ReadData`)
  })

  test.each([
    ['steady', ''],
    ['rotating', role('rotating')],
  ])('a consumer with a %s identity outlasts five sessions', async (topic, options) => {
    const admin = ['--bootstrap-server', kafka.bootstrap]
    await runChecked(jackdaw('topics', '--create', '--topic', topic, ...admin))
    const short = connect('SHORT', writeConfig(iam(options)))
    write('judge.log', '')
    const consumer = start(
      jackdaw('console-consumer', '--topic', topic, '--from-beginning', ...short),
    )
    const producer = start(jackdaw('produce', topic, ...short), { keepStdinOpen: true })
    onTestFinished(async () => {
      await Promise.all([consumer, producer].map((child) => end(child, 'SIGKILL')))
    })
    let sent = ''
    let firstAt = Number.POSITIVE_INFINITY
    for (let count = 0; Date.now() - firstAt < 6 * sessionMs; count++) {
      sent += `${count}\n`
      producer.child.stdin!.write(`${count}\n`)
      await until(() => expect(`${consumer.stdout()}`, `${consumer.stderr()}`).toBe(sent))
      firstAt = Math.min(firstAt, Date.now())
    }
    const logins = readLog().filter((line) => line.startsWith('signed'))
    expect(logins.length).toBeGreaterThan(10)
    const principals = new Set(readLog().filter((line) => line.startsWith('principal')))
    expect(principals.size > 1).toBe(topic === 'rotating')
  })
})

test.runIf(runsAll)("signatures equal botocore's for 200 random inputs", async () => {
  const text = fc.oneof(fc.string({ minLength: 1 }), fc.string({ minLength: 1, unit: 'grapheme' }))
  const input = fc.record({
    host: fc.domain(),
    region: fc.stringMatching(/^[a-z]{2}-[a-z]{4,9}-[1-9]$/),
    now: fc.integer({ min: 0, max: 4_000_000_000_000 }),
    credentials: fc.record(
      { accessKeyId: text, secretAccessKey: text, sessionToken: text },
      { requiredKeys: ['accessKeyId', 'secretAccessKey'] },
    ),
  })
  const inputs = fc.sample(input, { numRuns: 200, seed: 67 })
  const { stdout } = await runChecked(
    { command: findPython(), args: [join(sources, 'presign.py')], env: offlineAws },
    { stdin: inputs.map((given) => `${JSON.stringify(given)}\n`).join('') },
  )
  const urls = String(stdout).trim().split('\n')
  expect(inputs.map((given) => Object.fromEntries(presignConnect(given.host, given)))).toEqual(
    urls.map((url) => Object.fromEntries(new URL(url).searchParams)),
  )
})
