// @module-tag slow-file
/**
 * `jackdaw start --secure`, its users, and clients that log in with the output of `user config`.
 */
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parseProperties } from '../../../src/base/properties.ts'
import { unsecuredToken } from '../../../src/security/unsecured-tokens.ts'
import { buildAndRunMs, clients, otherProgram, pythonWith } from '../../support/client-programs.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { nextFirstPort } from '../../support/ports.ts'
import { type Command, run, runChecked } from '../../support/processes.ts'
import { type Available, projectRoot, which } from '../../support/project.ts'

const home = mkdtempSync(join(tmpdir(), 'jackdaw-secured-'))
const env: Record<string, string> = { JACKDAW_HOME: home }
const packageName = 'org.apache.kafka.common.security'
const secret = 'p"ä\\ss, w=rd'
const topic = 'logins'

const jackdaw = (...args: string[]) => runChecked(jackdawCommand('jackdaw', args, env)!)
const configFor = async (client: string) =>
  (await jackdaw('user', 'config', 'alice', '--for', client)).stdout.toString()

beforeAll(async () => {
  env.JACKDAW_FIRST_PORT = String(nextFirstPort())
  const escaped = secret.replace(/["\\]/g, '\\$&')
  const settings = {
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    'plain.sasl.jaas.config': `${packageName}.plain.PlainLoginModule required user_alice="${escaped}";`,
    'oauthbearer.sasl.jaas.config': `${packageName}.oauthbearer.OAuthBearerLoginModule required;`,
  }
  const overrides = Object.entries(settings).flatMap(([name, value]) => [
    '--override',
    `listener.name.secure.${name}=${value}`,
  ])
  await jackdaw('start', '--secure', ...overrides)
  await jackdaw('user', 'add', 'alice', '--password', secret)
  await runChecked(jackdawCommand('topics', ['--create', '--topic', topic], env)!)
})
afterAll(async () => {
  await jackdaw('stop')
  rmSync(home, { recursive: true, force: true })
})

test('the owner creates, lists and removes users, and nobody else can read the passwords', async () => {
  const made = await jackdaw('user', 'add', 'bob')
  expect(made.stdout.toString()).toMatch(/^bob can log in with the password \S{24};/)
  expect((await jackdaw('user', 'list')).stdout.toString()).toMatch(
    /^alice {2}SCRAM-SHA-256, SCRAM-SHA-512\nbob {4}SCRAM-SHA-256, SCRAM-SHA-512$/m,
  )
  await jackdaw('user', 'remove', 'bob')
  expect((await jackdaw('user', 'list')).stdout.toString()).not.toContain('bob')
  const again = await run(jackdawCommand('jackdaw', ['user', 'remove', 'bob'], env)!)
  expect(again.stderr.toString()).toBe('jackdaw user: there is no user bob\n')
  const nowhere = ['user', 'add', 'bob', '--password-file', '/nonexistent']
  const unread = await run(jackdawCommand('jackdaw', nowhere, env)!)
  expect(unread.stderr.toString()).toMatch(
    /^jackdaw user: cannot read the password: .*\/nonexistent/,
  )
  const unnamed = await run(jackdawCommand('jackdaw', ['user', 'config', 'alice'], env)!)
  expect(unnamed.stderr.toString()).toMatch(
    /^jackdaw user: --for is required\nSpecify the client: java, librdkafka,/,
  )
  for (const name of ['security', 'data', 'broker-1.properties']) {
    expect(statSync(join(home, name)).mode & 0o77, name).toBe(0)
  }
  expect(readFileSync(join(home, 'logs', 'broker-1.log'), 'utf8')).not.toContain(secret)
})

test('the suggested commands work for a user whose name begins with "-"', async () => {
  const suggested = (text: Buffer) =>
    /"jackdaw (.*? -- -carl)"/.exec(text.toString())![1]!.split(' ')
  const unknown = ['user', 'config', '--for', 'java', '--', '-carl']
  const { stderr } = await run(jackdawCommand('jackdaw', unknown, env)!)
  const added = await jackdaw(...suggested(stderr))
  const config = await jackdaw(...suggested(added.stdout))
  expect(config.stdout.toString()).toContain('username="-carl"')
})

test('a broker that is added later also has the secured listener', async () => {
  await jackdaw('broker', 'add')
  const brokers = /^bootstrap\.servers=(.*)$/m.exec(await configFor('java'))![1]!
  expect(brokers.split(',')).toHaveLength(2)
  await jackdaw('broker', 'remove', '2')
})

describe('doctor', () => {
  const doctor = async (change: (text: string) => string, more: Record<string, string> = {}) => {
    const file = join(home, 'doctor.properties')
    writeFileSync(file, change(await configFor('java')))
    const variables = { ...env, ...more }
    const asked = jackdawCommand('jackdaw', ['doctor', '--command-config', file], variables)!
    const { code, stdout } = await run(asked, { timeoutMs: 60_000 })
    return { code, text: stdout.toString() }
  }

  test('checks a working login step by step', async () => {
    const { code, text } = await doctor((same) => same)
    expect(
      text
        .replaceAll(/:\d+/g, ':PORT')
        .replace(/until .*/, 'until DATE')
        .replace(/cluster \S+:/, 'cluster ID:'),
    ).toBe(
      `ok localhost:PORT speaks TLSv1.3
ok its certificate for broker 1, from ${/from (.*), is/.exec(text)?.[1]}, is valid until DATE
ok localhost:PORT speaks Kafka's protocol
ok localhost:PORT knows SCRAM-SHA-512
ok authentication of alice succeeded
ok cluster ID: 1 broker, controller 1
`,
    )
    expect(code).toBe(0)
  })

  test('finds the local listener if the settings have no address', async () => {
    const { code, text } = await doctor((same) => same.replace(/^bootstrap\.servers.*\n/m, ''))
    expect(text).toContain('ok authentication of alice succeeded')
    expect(code).toBe(0)
  })

  test('logs in with the file that KAFKA_OPTS names, as the tools do', async () => {
    const file = join(home, 'logins.conf')
    const login = parseProperties(await configFor('java')).get('sasl.jaas.config')
    writeFileSync(file, `KafkaClient { ${login} };`)
    const { text } = await doctor((same) => same.replace(/^sasl\.jaas\.config.*\n/m, ''), {
      KAFKA_OPTS: `-Djava.security.auth.login.config=${file}`,
    })
    expect(text).toContain('ok authentication of alice succeeded')
  })

  test.each([
    {
      what: 'a wrong password',
      change: (text: string) => text.replace('password="', 'password="x'),
      says: /^NO authentication of alice failed\n {4}.*invalid credentials with SASL mechanism SCRAM-SHA-512/m,
    },
    {
      what: 'a missing trust store',
      change: (text: string) => text.replace(/^ssl\.truststore.*\n/gm, ''),
      says: /^NO localhost:\d+ does not respond to this client\n {4}.*certificate.*ssl\.truststore\.location/m,
    },
    {
      what: 'a client without TLS',
      change: (text: string) => text.replace('SASL_SSL', 'SASL_PLAINTEXT'),
      says: /^NO localhost:\d+ does not respond to this client\n {4}.*SASL_SSL/m,
    },
    {
      what: 'a client without a login',
      change: (text: string) => text.replace('SASL_SSL', 'SSL'),
      says: /^NO localhost:\d+ requires authentication\n {4}.*security\.protocol=SASL_SSL/m,
    },
  ])('explains $what', async ({ change, says }) => {
    expect((await doctor(change)).text).toMatch(says)
  })
})

const token = unsecuredToken(new Map([['unsecuredLoginStringClaim_sub', 'alice']]), Date.now())
const mechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN', 'OAUTHBEARER'] as const
type Mechanism = (typeof mechanisms)[number]

interface Program {
  readonly client: string
  /** Changes the printed text, which is for SCRAM-SHA-512. */
  readonly change: (text: string, mechanism: Mechanism) => string
  readonly file: string
  /** The doctor's command for a file with the text. */
  readonly command: (path: string) => Available<Command>
}

const clientFolder = join(projectRoot, 'test', 'client-libraries')
const ready = (command: Command): Available<Command> => ({ ok: true, value: command })

const programs: readonly Program[] = [
  {
    client: 'java',
    file: 'client.properties',
    change(text, mechanism) {
      const named = text.replace('SCRAM-SHA-512', mechanism)
      if (mechanism === 'PLAIN') return named.replace('scram.Scram', 'plain.Plain')
      if (mechanism !== 'OAUTHBEARER') return named
      const login = 'OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="alice";'
      return named.replace(/scram\.ScramLogin.*/, `oauthbearer.${login}`)
    },
    command(path) {
      const prepared = clients.find(({ name }) => name === 'java-client-4.3')!.prepare()
      if (!prepared.ok) return prepared
      const login = otherProgram(prepared.value, 'login')
      return ready({ ...login, args: [...login.args, path, topic] })
    },
  },
  {
    client: 'librdkafka',
    file: 'kcat.conf',
    change(text, mechanism) {
      const named = text.replace('SCRAM-SHA-512', mechanism)
      if (mechanism !== 'OAUTHBEARER') return named
      return `${named.replace(/^sasl\.(username|password).*\n/gm, '')}enable.sasl.oauthbearer.unsecure.jwt=true\nsasl.oauthbearer.config=principal=alice\n`
    },
    command: (path) =>
      which('kcat') === null
        ? { ok: false, reason: 'no kcat on the PATH' }
        : ready({
            command: 'sh',
            args: ['-c', 'echo kcat | kcat -F "$0" -P -t "$1" && echo sent', path, topic],
          }),
  },
  {
    client: 'kafkajs',
    file: 'kafka.mjs',
    change: (text, mechanism) =>
      mechanism === 'OAUTHBEARER'
        ? text.replace(
            /sasl: .*/,
            `sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: '${token}' }) },`,
          )
        : text.replace('scram-sha-512', mechanism.toLowerCase()),
    command(path) {
      // Node finds kafkajs beside the module, as in any project.
      symlinkSync(join(projectRoot, 'node_modules'), join(path, '..', 'node_modules'))
      return ready({
        command: process.execPath,
        args: [join(clientFolder, 'kafkajs', 'login.mjs'), path, topic],
      })
    },
  },
  {
    client: 'python',
    file: 'login.py',
    change(text, mechanism) {
      const named = text.replace('SCRAM-SHA-512', mechanism)
      if (mechanism !== 'OAUTHBEARER') return named
      return `from kafka.net.sasl.oauth import AbstractTokenProvider


class Token(AbstractTokenProvider):
    def token(self):
        return "${token}"


${named}login["sasl_oauth_token_provider"] = Token()
`
    },
    command(path) {
      const folder = join(clientFolder, 'kafka-python')
      const python = pythonWith(join(folder, 'requirements.txt'), 'kafka-python')
      if (!python.ok) return python
      return ready({ command: python.value, args: [join(folder, 'login.py'), path, topic] })
    },
  },
  {
    client: 'go',
    file: 'login.go',
    change(text, mechanism) {
      if (mechanism === 'SCRAM-SHA-512') return text
      if (mechanism === 'SCRAM-SHA-256') return text.replace('AsSha512', 'AsSha256')
      const other = mechanism === 'PLAIN' ? 'plain' : 'oauth'
      const login = mechanism === 'PLAIN' ? 'plain.Auth{' : `oauth.Auth{Token: "${token}"}`
      return text
        .replace('sasl/scram', `sasl/${other}`)
        .replace('AsSha512Mechanism', 'AsMechanism')
        .replace(mechanism === 'PLAIN' ? 'scram.Auth{' : /scram\.Auth\{.*/, login)
    },
    command(path) {
      const source = join(clientFolder, 'franz-go')
      if (which('go') === null) return { ok: false, reason: 'no go on the PATH' }
      const prepared = clients.find(({ name }) => name === 'franz-go')!.prepare()
      if (!prepared.ok) return prepared
      const folder = join(path, '..')
      for (const name of ['go.mod', 'go.sum']) copyFileSync(join(source, name), join(folder, name))
      writeFileSync(join(folder, 'main.go'), goProgram)
      return ready({ command: 'go', args: ['run', '-mod=mod', '.'], cwd: folder })
    },
  },
]

const goProgram = `package main

import (
	"context"
	"fmt"
	"log"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := newClient()
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	record := &kgo.Record{Topic: "${topic}", Value: []byte("go")}
	if err := client.ProduceSync(context.Background(), record).FirstErr(); err != nil {
		log.Fatal(err)
	}
	fmt.Println("sent")
}
`

describe('a client logs in with what user config printed', () => {
  test.for(programs)('$client', { timeout: buildAndRunMs }, async (program, ctx) => {
    const { client, file, change, command } = program
    const text = await configFor(client)
    for (const mechanism of mechanisms) {
      const folder = join(home, 'pasted', client, mechanism)
      mkdirSync(folder, { recursive: true })
      const path = join(folder, file)
      writeFileSync(path, change(text, mechanism))
      const prepared = command(path)
      if (!prepared.ok) return ctx.skip(prepared.reason)
      const { stdout, stderr } = await run(prepared.value, { timeoutMs: 120_000 })
      expect(stdout.toString(), `${mechanism}: ${stderr}`).toBe('sent\n')
    }
  })
})

test('confluent-kafka logs in with the dict that user config printed', async (ctx) => {
  const requirements = join(clientFolder, 'confluent-kafka', 'requirements.txt')
  const python = pythonWith(requirements, 'confluent-kafka')
  if (!python.ok) return ctx.skip(python.reason)
  const program = `${await configFor('confluent-kafka')}
from confluent_kafka import Producer
print(len(Producer(login).list_topics(timeout=60).brokers) > 0)`
  const { stdout, stderr } = await run({ command: python.value, args: ['-c', program] })
  expect(stdout.toString(), stderr.toString()).toBe('True\n')
})

test('user config warns if others can read the file that it writes', async () => {
  const { command, args } = jackdawCommand('jackdaw', ['user', 'config', 'alice', '--for', 'env'])!
  const shell = { command: 'sh', args: ['-c', 'umask 022; exec "$@" > "$0"'], env }
  const written = async (name: string) => {
    const { stderr } = await run({
      ...shell,
      args: [...shell.args, join(home, name), command, ...args],
    })
    return stderr.toString()
  }
  expect(await written('others.env')).toMatch(
    /^jackdaw: this file contains the password and is readable by other users/,
  )
  writeFileSync(join(home, 'own.env'), '', { mode: 0o600 })
  expect(await written('own.env')).toBe('')
})

test('a shell can evaluate the printed variables', async () => {
  const file = join(home, 'login.env')
  writeFileSync(file, await configFor('env'))
  const shown = await run({
    command: 'sh',
    args: ['-c', '. "$0"; printf %s "$KAFKA_SASL_USERNAME $KAFKA_SASL_PASSWORD"', file],
  })
  expect(shown.stdout.toString()).toBe(`alice ${secret}`)
})

test('a broker starts with the key store in the metadata if the file of its key store is missing', async () => {
  const [old, renewed] = ['broker-1.pem', 'renewed.pem'].map((name) => join(home, 'security', name))
  copyFileSync(old!, renewed!)
  const entity = ['--entity-type', 'brokers', '--entity-name', '1']
  const config = `listener.name.secure.ssl.keystore.location=${renewed}`
  await runChecked(jackdawCommand('configs', ['--alter', ...entity, '--add-config', config], env)!)
  await jackdaw('stop')
  rmSync(old!)
  const started = await jackdaw('start')
  expect(started.stdout.toString()).toMatch(/^with TLS and SASL on localhost:\d+; /m)
  const file = join(home, 'after.properties')
  writeFileSync(file, await configFor('java'))
  const doctor = await jackdaw('doctor', '--command-config', file)
  expect(doctor.stdout.toString()).toContain('ok authentication of alice succeeded')
})
