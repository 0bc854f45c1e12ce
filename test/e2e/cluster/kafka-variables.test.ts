// @module-tag slow-file
/** `jackdaw broker` with the variables of container images, as compose files set them. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

const clusterId = '4L6g3nShT-eMCtK--X86sw'

/** The variables of a compose file for one node, with the ports of this test, on localhost only. */
const composed = (port: number, controller: number) => ({
  KAFKA_NODE_ID: '2',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_LISTENERS: `PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controller}`,
  KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${port}`,
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  KAFKA_CONTROLLER_QUORUM_VOTERS: `2@localhost:${controller}`,
  KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
  KAFKA_NUM_PARTITIONS: '3',
  CLUSTER_ID: clusterId,
})

const assigned = (env: { readonly [name: string]: string }) =>
  Object.entries(env)
    .map(([name, value]) => `${name}='${value}'`)
    .join(' ')

test.each([
  { how: 'in a new home' },
  { how: 'with a properties file', file: 'log.dirs=data\nnum.partitions=7\n' },
])('a broker $how keeps the settings of a compose file when it starts again', async ({ file }) => {
  const { sh, until } = session
  const [port, controller] = (await freePorts(2)) as [number, number]
  const env = assigned(composed(port, controller))
  if (file !== undefined) await sh(`printf '${file}' > server.properties`)
  const config = file === undefined ? '' : '--config server.properties'
  const at = `--bootstrap-server localhost:${port}`
  for (const topic of ['first', 'second']) {
    const broker = session.start(`${env} exec jackdaw broker ${config}`)
    await until(`topics ${at} --create --topic ${topic} 2>&1`, (text) => text.includes('Created'))
    const described = await sh(`topics ${at} --describe --topic ${topic}`)
    expect(described.stdout).toContain('PartitionCount: 3')
    expect((await sh(`cluster cluster-id ${at}`)).stdout).toBe(`Cluster ID: ${clusterId}\n`)
    broker.child.kill('SIGTERM')
    const { code, stderr } = await broker.finished
    expect(code).toBe(0)
    expect(stderr.toString()).toMatch(
      /^jackdaw: from the environment: advertised\.listeners, .*\n$/,
    )
  }
})

test('a single variable changes one setting, and an option overrides it', async () => {
  const { sh, until } = session
  const env = 'KAFKA_NUM_PARTITIONS=4 KAFKA_DEFAULT_REPLICATION_FACTOR=1'
  const broker = session.start(`${env} exec jackdaw broker --override num.partitions=5`)
  await until('jackdaw status', (text) => text.includes('healthy'))
  await sh('topics --create --topic t')
  expect((await sh('topics --describe --topic t')).stdout).toContain('PartitionCount: 5')
  broker.child.kill('SIGTERM')
  expect((await broker.finished).code).toBe(0)
})

test('a broker finds its cluster in log.dirs when its home is gone', async () => {
  const { sh, until } = session
  const [port] = (await freePorts(1)) as [number]
  const env = `KAFKA_LISTENERS=PLAINTEXT://localhost:${port} KAFKA_LOG_DIRS="$PWD/data"`
  for (const home of ['first', 'second']) {
    // The variable counts for a new cluster only, as in the images.
    const broker = session.start(
      `${env} CLUSTER_ID=${home === 'first' ? clusterId : 'another'} exec jackdaw broker --home ${home}`,
    )
    const created = `topics --bootstrap-server localhost:${port} --create --topic ${home} 2>&1`
    await until(created, (text) => text.includes('Created'))
    const { stdout } = await sh(`topics --bootstrap-server localhost:${port} --list`)
    expect(stdout).toBe(home === 'first' ? 'first\n' : 'first\nsecond\n')
    broker.child.kill('SIGTERM')
    expect((await broker.finished).code).toBe(0)
  }
})

test('a broker in a container also serves schemas and the page, under any name', async () => {
  const [port, registry] = (await freePorts(2)) as [number, number]
  const env = {
    KAFKA_LISTENERS: `PLAINTEXT://localhost:${port}`,
    KAFKA_JACKDAW_REGISTRY_PORT: `${registry}`,
    JACKDAW_UI_TOKEN: 'of the team',
  }
  const broker = session.start(`${assigned(env)} exec jackdaw broker --container`)
  const output = await new Promise<string>((resolve) => {
    let text = ''
    broker.child.stdout?.on('data', (bytes) => {
      text += bytes
      if (/token=\S+\n/.test(text)) resolve(text)
    })
  })
  expect(output).toMatch(/^\[.*Transitioning from RECOVERY to RUNNING/m)
  const [page] = /http:\S+token=of%20the%20team$/m.exec(output) ?? []
  expect((await fetch(page!, { redirect: 'manual' })).status).toBe(303)
  const { sh } = session
  const asked = await sh(`curl -s -H 'Host: schemas:8081' http://127.0.0.1:${registry}/subjects`)
  expect(asked.stdout).toBe('[]')
  broker.child.kill('SIGTERM')
  expect((await broker.finished).code).toBe(0)
  await expect(fetch(page!)).rejects.toThrow('fetch failed')
})

test('brokers with a home each form the cluster that their variables describe', async () => {
  const { sh, until } = session
  const [first, second, ...controllers] = (await freePorts(4)) as [number, number, number, number]
  const voters = controllers.map((port, index) => `${index + 1}@127.0.0.1:${port}`).join()
  const brokers = [first, second].map((port, index) => {
    const env = {
      ...composed(port, controllers[index]!),
      KAFKA_NODE_ID: `${index + 1}`,
      // The others reach this controller by the address among the voters.
      KAFKA_LISTENERS: `PLAINTEXT://localhost:${port},CONTROLLER://:${controllers[index]}`,
      KAFKA_CONTROLLER_QUORUM_VOTERS: voters,
    }
    return session.start(`${assigned(env)} exec jackdaw broker --home home-${index + 1}`)
  })
  const create = `topics --bootstrap-server localhost:${first} --create --topic t --replication-factor 2`
  await until(`${create} 2>&1`, (text) => text.includes('Created'))
  // A tool in one of the containers starts at the unix socket, and needs the other brokers, too.
  const local = await sh('cluster list-endpoints --home home-2')
  expect(local.stdout).toMatch(new RegExp(`localhost +${first} [^]*localhost +${second} `))
  const server = `--bootstrap-controller localhost:${controllers[0]}`
  expect((await sh(`cluster list-endpoints ${server}`)).stdout).toContain('127.0.0.1')
  for (const { child } of brokers) child.kill('SIGTERM')
  for (const { finished } of brokers) expect((await finished).code).toBe(0)
})

test('a secured container keeps the web UI off the network', async () => {
  const [port, registry] = (await freePorts(2)) as [number, number]
  const env = {
    KAFKA_LISTENERS: `SASL_PLAINTEXT://localhost:${port}`,
    KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-512',
    KAFKA_JACKDAW_REGISTRY_PORT: `${registry}`,
  }
  const broker = session.start(`${assigned(env)} exec jackdaw broker --container`)
  try {
    await broker.outputs((text) => /token=\S+\n/.test(text), 60_000)
    const [, uiPort] = /:(\d+)\/\?token=/.exec(broker.stdout().toString())!
    // A server on all interfaces would also accept this other loopback address.
    await expect(fetch(`http://127.0.0.2:${uiPort}/`)).rejects.toThrow('fetch failed')
    expect((await fetch(`http://127.0.0.1:${uiPort}/`)).status).toBe(200)
    expect((await fetch(`http://127.0.0.1:${registry}/subjects`)).status).toBe(401)
  } finally {
    broker.child.kill('SIGTERM')
    await broker.finished
  }
})
