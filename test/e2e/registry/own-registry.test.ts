// @module-tag slow-file
/** The schema registry that every new cluster has. */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { parseProperties } from '../../../src/base/properties.ts'
import { ownerTokenPath } from '../../../src/broker/registry-holder.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { answeringBrokers, statusOf } from '../../../src/cluster/brokers.ts'
import { authorityPath, findHome, registryPath } from '../../../src/cluster/home.ts'
import { runningRegistry } from '../../../src/cluster/registry.ts'
import { clusterHost } from '../../../src/cluster/system-host.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import { ownerTokenHeader } from '../../../src/registry/core/extensions.ts'
import { withTemporaryRegistry } from '../../../src/registry/server/own-registry.ts'
import { gone, jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { runChecked } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { newSession } from '../session.ts'

const schema = (name: string) =>
  JSON.stringify({ schema: JSON.stringify({ type: 'record', name, fields: [] }) })

async function register(url: string, subject: string, name = subject): Promise<number> {
  const response = await fetch(`${url}/subjects/${subject}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: schema(name),
  })
  const { id } = (await response.json()) as { id: number }
  return id
}

const processesOf = (home: string, sh: (line: string) => Promise<{ stdout: string }>) =>
  sh(`ps -eo pid=,args= | grep 'serve-schemas --home ${home}' | grep -v grep || true`)

test('it starts with its first request, and ends with the cluster', async () => {
  const { sh, home, end } = newSession()
  try {
    const { stdout } = await sh('jackdaw start --brokers 2')
    const [url] = /http:\S+/.exec(stdout)!
    expect((await sh('jackdaw status')).stdout).toContain(`schemas on ${url}\n`)
    expect((await sh('jackdaw schemas serve')).stdout).toBe(`${url}\n`)
    expect((await processesOf(home, sh)).stdout).toBe('')

    expect(await register(url, 'orders')).toBe(1)
    expect((await sh('jackdaw schemas')).stdout).toMatch(/^orders /m)
    // The settings of a client may have a login for other clusters.
    const authorization = `Basic ${Buffer.from('ann:secret').toString('base64')}`
    const answer = await fetch(`${url}/subjects`, { headers: { authorization } })
    expect(await answer.json()).toEqual(['orders'])
    const pid = Number.parseInt((await processesOf(home, sh)).stdout, 10)
    expect((await sh('jackdaw stop')).code).toBe(0)
    await gone(pid)

    expect((await sh('jackdaw start')).stdout).toContain(`schemas on ${url}\n`)
    expect(await register(url, 'orders')).toBe(1)
    await sh('jackdaw stop')
    expect((await sh('jackdaw start --no-registry')).stdout).not.toContain('http:')
    await expect(register(url, 'orders')).rejects.toThrow('fetch failed')
  } finally {
    await end()
  }
})

test('a rollback to the time before the first schema leaves no schema', async () => {
  await using kafka = await startKafka()
  await kafka.checkpoint()
  const url = kafka.schemaRegistryUrl
  await register(url, 'orders')
  await kafka.rollback()
  expect(await (await fetch(`${url}/subjects`)).json()).toEqual([])
})

test('after the end of the broker that holds its port, another one takes it', async () => {
  const kafka = await startKafka({ brokers: 3 })
  try {
    const url = kafka.schemaRegistryUrl
    const ids = [await register(url, 'first')]
    const home = findHome(kafka.home, {})
    for (const [name, end] of [
      ['second', kafka.kill],
      ['third', kafka.stop],
    ] as const) {
      const { pid } = runningRegistry(clusterHost, home)!
      const holder = statusOf(clusterHost, home).find((each) => each.brokerProcess?.pid === pid)!
      await end.call(kafka, holder.id)
      // The client's pool can still have connections to the process that has ended.
      const tryRegister = () => register(url, name).catch(() => 0)
      ids.push(await retryUntil(tryRegister, (id) => id > 0, { timeoutMs: 60_000 }))
      await kafka.start(holder.id)
    }
    expect(ids).toEqual([1, 2, 3])
  } finally {
    await kafka.stop()
  }
})

test('startKafka reads records with a schema as JSON', async () => {
  const kafka = await startKafka()
  try {
    const env = { JACKDAW_HOME: kafka.home }
    const field = { name: 'id', type: 'long' }
    const file = join(kafka.home, 'order.avsc')
    writeFileSync(file, JSON.stringify({ type: 'record', name: 'Order', fields: [field] }))
    const id = '{"id":9007199254740993}'
    await runChecked(jackdawCommand('jackdaw', ['produce', 'orders', '--schema', file, id], env)!)
    await kafka.produce('orders', { value: Buffer.from([0, 1, 2]) })
    const [order, other] = await kafka.records('orders', { count: 2 })
    expect(order).toMatchObject({ value: id, schema: 'Order v1' })
    expect(order!.valueBytes!.subarray(0, 5)).toEqual(Buffer.from([0, 0, 0, 0, 1]))
    expect(other).toMatchObject({ value: '\0\u0001\u0002' })
  } finally {
    await kafka.stop()
  }
})

test('after a rollback without it, an id that clients may still know keeps its schema', async () => {
  const kafka = await startKafka()
  try {
    const url = kafka.schemaRegistryUrl
    await register(url, 'kept')
    await kafka.checkpoint()
    expect(await register(url, 'undone')).toBe(2)
    await kafka.stop(1)
    await kafka.start(1)
    await kafka.rollback()
    expect(await register(url, 'later')).toBe(3)
    await kafka.produce('undone', { value: Buffer.from([0, 0, 0, 0, 2]) })
    expect(await kafka.records('undone')).toMatchObject([{ value: '{}', schema: 'undone v1' }])
  } finally {
    await kafka.stop()
  }
})

test('a secured cluster asks for a login, and its ACLs decide who sees and changes schemas', async () => {
  const kafka = await startKafka({
    secure: true,
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    },
  })
  try {
    const say = async (tool: string, line: string) =>
      (
        await runChecked(jackdawCommand(tool, line.split(' '), { JACKDAW_HOME: kafka.home })!)
      ).stdout.toString()
    const allow = (user: string, operation: string, topic: string) =>
      say('acls', `--add --allow-principal User:${user} --operation ${operation} --topic ${topic}`)
    for (const user of ['reader', 'writer']) await say('jackdaw', `user add ${user}`)
    await allow('writer', 'Write', 'orders')
    await allow('writer', 'Write', 'users')
    await allow('reader', 'Read', 'orders')

    const loginOf = async (user: string) => {
      const settings = parseProperties(await say('jackdaw', `user config ${user} --for registry`))
      return {
        url: settings.get('schema.registry.url')!,
        auth: settings.get('basic.auth.user.info')!,
        ca: readFileSync(settings.get('schema.registry.ssl.truststore.location')!),
      }
    }
    const [reader, writer] = [await loginOf('reader'), await loginOf('writer')]
    const registering = { method: 'POST', body: schema('Order') }
    const path = '/subjects/orders-value/versions'
    expect(await ask({ ...writer, auth: '' }, path)).toMatchObject({ status: 401 })
    expect(await ask({ ...writer, auth: 'writer:wrong' }, path)).toMatchObject({ status: 401 })
    expect(await ask(writer, path, registering)).toMatchObject({ status: 200 })
    expect(await ask(writer, '/subjects/users-value/versions', registering)).toMatchObject({
      status: 200,
    })
    expect(await ask(writer, '/subjects/other-value/versions', registering)).toMatchObject({
      status: 403,
      body: { error_code: 40301 },
    })
    expect(await ask(reader, '/subjects')).toEqual({ status: 200, body: ['orders-value'] })
    expect(await ask(reader, '/schemas/ids/1')).toMatchObject({ status: 200 })
    expect(await ask(reader, '/subjects/users-value/versions')).toMatchObject({ status: 404 })
    const ofKeys = '/subjects/orders-key/versions'
    expect(await ask(reader, ofKeys, registering)).toMatchObject({ status: 403 })
    expect(
      await ask(reader, '/config', { method: 'PUT', body: '{"compatibility":"NONE"}' }),
    ).toMatchObject({ status: 403 })
    expect(await (await fetch(`${kafka.schemaRegistryUrl}/subjects`)).json()).toEqual([])
  } finally {
    await kafka.stop()
  }
})

test("with ACLs, the owner's tools see every schema, and others only theirs", async () => {
  const { sh, home, end } = newSession()
  onTestFinished(end)
  const run = async (line: string) => {
    const { code, stdout, stderr } = await sh(line)
    expect(code, `${line}\n${stderr}`).toBe(0)
    return stdout
  }
  await run(
    `jackdaw start --secure --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer &&
    jackdaw topics create payroll && jackdaw topics create orders &&
    for user in alice bob; do jackdaw user add $user --password pw; done &&
    jackdaw acls --add --allow-principal User:alice --producer --topic orders &&
    jackdaw acls --add --allow-principal User:bob --operation AlterConfigs --cluster &&
    cd "$JACKDAW_HOME" && echo '"int"' > pay.avsc && jackdaw schemas register pay.avsc --subject payroll-value`,
  )
  const place = findHome(home, {})
  const { url } = runningRegistry(clusterHost, place)!
  expect(await run('jackdaw schemas')).toContain('payroll-value')
  expect(await run(`SCHEMA_REGISTRY_URL=${url} jackdaw schemas`)).toContain('payroll-value')
  const byName = url.replace('127.0.0.1', 'localhost')
  expect(await run(`SCHEMA_REGISTRY_URL=${byName} jackdaw schemas`)).toContain('payroll-value')
  expect(JSON.parse(await run('jackdaw export --json')).topics.payroll.schema).toBeDefined()
  expect(await run(`jackdaw schemas --registry ${byName}`)).toContain('payroll-value')
  await run('echo 7 | jackdaw produce payroll --schema latest')
  const decoded = await run(`jackdaw consume payroll --to end --output objects --registry ${url}`)
  expect(JSON.parse(decoded).value).toBe('7')

  // Neither another user of the machine nor a guess gets the owner's rights.
  expect(statSync(ownerTokenPath(registryPath(place))).mode & 0o077).toBe(0)
  for (const headers of [{}, { [ownerTokenHeader]: 'x'.repeat(43) }]) {
    expect(await (await fetch(`${url}/subjects`, { headers })).json()).toEqual([])
  }

  // The registry has asked the brokers about that caller's rights, which is no client's fault.
  expect((await sh('jackdaw why')).stdout).not.toContain('authorized')

  const anonymous = await sh(
    `echo schema.registry.url=${url} > other.properties && jackdaw export --json --command-config other.properties`,
  )
  expect(anonymous).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no answer for schemas of orders, schemas of payroll'),
  })
  await run(
    'cd "$JACKDAW_HOME" && jackdaw acls --add --allow-principal User:ANONYMOUS --operation All --topic orders',
  )
  const { address } = answeringBrokers(clusterHost, place)[0]!
  expect(await sh(`jackdaw export --bootstrap-server ${address}`)).toMatchObject({
    code: 0,
    stderr: 'jackdaw export: only the topics that this user may describe were exported\n',
  })

  const ca = readFileSync(authorityPath(place))
  const as = (user: string) => ({
    url: url.replace('http://127.0.0.1', 'https://localhost'),
    auth: `${user}:pw`,
    ca,
  })
  const put = (body: object) => ({ method: 'PUT', body: JSON.stringify(body) })
  const full = put({ compatibility: 'FULL' })
  expect(await ask(as('bob'), '/config', full)).toMatchObject({ status: 200 })
  expect(await ask(as('alice'), '/config', full)).toMatchObject({ status: 403 })
  await ask(as('alice'), '/config/orders-key', full)
  expect((await ask(as('alice'), '/config/orders-key')).body).toEqual({
    compatibilityLevel: 'FULL',
  })
  await ask(as('alice'), '/config/orders-value', put({ alias: 'payroll-value' }))
  const registering = { method: 'POST', body: JSON.stringify({ schema: '"int"' }) }
  expect(await ask(as('alice'), '/subjects/orders-value/versions', registering)).toMatchObject({
    body: { error_code: 40301 },
  })
})

test("a writer's copy gets new IDs, because only an administrator may choose them", async () => {
  const [source, target] = [newSession(), newSession()]
  onTestFinished(async () => void (await Promise.all([source.end(), target.end()])))
  const prepared = await Promise.all([
    source.sh(
      `echo '"long"' > other.avsc && jackdaw schemas register other.avsc --subject other-value &&
      echo '"int"' > int.avsc && echo 7 | jackdaw produce orders --schema int.avsc`,
    ),
    target.sh(
      `jackdaw start --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer &&
      jackdaw acls --add --allow-principal User:ANONYMOUS --operation All --topic orders --topic _jackdaw_copies --transactional-id '*'`,
    ),
  ])
  expect(prepared).toMatchObject([{ code: 0 }, { code: 0 }])
  const { url } = runningRegistry(clusterHost, findHome(target.home, {}))!
  const { address } = (await target.status()).brokers[0]!
  const copied = await source.sh(
    `jackdaw copy orders --to-bootstrap-server ${address} --to-registry ${url} --yes`,
  )
  expect(copied.code, copied.stderr).toBe(0)
  const { stdout } = await target.sh(`jackdaw consume orders --to end --registry ${url}`)
  expect(JSON.parse(stdout)).toMatchObject({ value: '7', valueSchema: { id: 1 } })
})

test('a temporary registry serves only the command that started it', async () => {
  const kafka = await startKafka()
  onTestFinished(() => kafka.stop())
  const [host, port] = kafka.bootstrapServers.split(':')
  const cluster = new Cluster({ bootstrap: [{ host: host!, port: Number(port) }] })
  onTestFinished(() => cluster.close())
  const createServer = vi.spyOn(http, 'createServer')
  onTestFinished(() => createServer.mockRestore())
  await withTemporaryRegistry(cluster, { readOnly: false, warn() {} }, async (registry) => {
    expect(await registry.listSubjects()).toEqual([])
    const served = createServer.mock.results[0]!.value.address() as AddressInfo
    for (const headers of [{}, { 'x-forward': 'true' }]) {
      expect((await fetch(`http://127.0.0.1:${served.port}/subjects`, { headers })).status).toBe(
        403,
      )
    }
  })
})

function ask(
  { url, auth, ca }: { url: string; auth: string; ca: Buffer },
  path: string,
  { method = 'GET', body = '' } = {},
): Promise<{ status: number; body: unknown }> {
  const headers = { 'content-type': 'application/json' }
  return new Promise((resolve, reject) => {
    https
      .request(url + path, { method, headers, auth, ca, agent: false }, async (response) => {
        let text = ''
        for await (const chunk of response) text += chunk
        resolve({ status: response.statusCode!, body: JSON.parse(text) })
      })
      .on('error', reject)
      .end(body)
  })
}

const sasl = `--override listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGIN:SASL_PLAINTEXT --override sasl.enabled.mechanisms=SCRAM-SHA-512`

test.each([
  ['LOGIN://127.0.0.1:0', '127.0.0.1', 401, 'every listener authenticates'],
  ['PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:0', '0.0.0.0', 401, 'the registry is on the network'],
  [
    'PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:0',
    '127.0.0.1',
    200,
    'a local client can be anonymous',
  ],
])(
  'with %s and a registry on %s, an anonymous request gets %i: %s',
  async (listeners, host, status) => {
    const { sh, home, end } = newSession()
    try {
      const started = await sh(
        `jackdaw start ${sasl} --override listeners=${listeners} --override jackdaw.registry.host=${host} && jackdaw user add ann --password secret`,
      )
      expect(started.code, started.stderr).toBe(0)
      const { port } = runningRegistry(clusterHost, findHome(home, {}))!
      const ask = async (login?: string) => {
        const headers = login === undefined ? {} : { authorization: `Basic ${btoa(login)}` }
        return (await fetch(`http://127.0.0.1:${port}/subjects`, { headers })).status
      }
      expect([await ask(), await ask('ann:wrong'), await ask('ann:secret')]).toEqual([
        status,
        status,
        200,
      ])
    } finally {
      await end()
    }
  },
)

test('with PLAIN and SCRAM, the registry accepts the password of either', async () => {
  const { sh, home, end } = newSession()
  onTestFinished(end)
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="plain";'
  const started = await sh(
    `jackdaw start ${sasl},PLAIN --override listeners=LOGIN://127.0.0.1:0 --override 'listener.name.login.plain.sasl.jaas.config=${plain}' &&
    jackdaw user add ann --password scram`,
  )
  expect(started.code, started.stderr).toBe(0)
  const { url } = runningRegistry(clusterHost, findHome(home, {}))!
  const statuses: number[] = []
  for (const login of ['ann:scram', 'bob:plain', 'bob:scram']) {
    const headers = { authorization: `Basic ${btoa(login)}` }
    statuses.push((await fetch(`${url}/subjects`, { headers })).status)
  }
  expect(statuses).toEqual([200, 200, 401])
})
