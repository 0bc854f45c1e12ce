// @module-tag slow-file
/** Three containers with the same settings never form two clusters, also after one loses its disk. */
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { ComposeNetwork, composeObstacle } from '../../support/compose-network.ts'
import type { Running } from '../../support/processes.ts'
import { combined, type Node, noHosts, servers, standalone, three } from './blocks.ts'
import { awaitStart, createProject, kcat, listCluster, type Project } from './project.ts'

beforeEach(({ skip }) => {
  if (composeObstacle !== null) skip(composeObstacle)
})

const patience = { timeout: 60_000, interval: 200 }
const common = `${combined} ${noHosts} KAFKA_NODE_ID={n} KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://:9092`
const autoJoin = 'KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE=true'
const server = (name: string) => `KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=${name}:9093`

function create(nodes: readonly Node[]): Promise<Project> {
  const network = new ComposeNetwork()
  onTestFinished(() => network.close())
  return createProject(nodes, network)
}

const awaitText = (node: Running, text: string | RegExp) =>
  node.outputs((output) => output.search(text) >= 0, patience.timeout)

/** Every node shows the same three brokers, and these topics. */
const expectOneCluster = ({ places }: Project, topics: string[]) =>
  vi.waitFor(async () => {
    for (const n of [1, 2, 3]) {
      const listing = await listCluster(places.container, `c0ffee${n}:9092`)
      expect(listing.brokers).toHaveLength(3)
      expect(listing.topics.map(({ topic }) => topic)).toEqual(topics)
    }
  }, patience)

test.each([
  ['a list of all three', { environment: `${common} ${servers}` }],
  ['a name that all three have', { service: 'kafka', environment: `${common} ${server('kafka')}` }],
  [
    'a name that all three advertise, without log.dirs',
    {
      service: 'kafka',
      environment: `${common} ${server('kafka')} JACKDAW_IMAGE_LOG_DIR=unset
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://:9092,CONTROLLER://kafka:9093`,
    },
  ],
])('with %s and no --standalone, each node says whom it waits for', async (_, node) => {
  const project = await create(three(node))
  const waiting = /waiting for a leader of the metadata quorum at kafka\S*:9093.*--standalone/
  const nodes = [0, 1, 2].map(project.up)
  await Promise.all(nodes.map((running) => awaitText(running, waiting)))
  await vi.waitFor(async () => {
    const status = String((await project.exec(0, 'status')).stdout)
    expect(status).toMatch(waiting)
    expect(status).not.toMatch(/damaged|lost/)
  }, patience)
  for (const running of nodes) expect(String(running.stdout())).not.toContain('has a leader')
})

test.each([
  ['--standalone on all', `${servers} ${standalone}`],
  ['only the first as a bootstrap server', server('kafka-1')],
])('with %s, the first node founds no second quorum on an empty disk', async (_, settings) => {
  const project = await create(three({ environment: `${common} ${autoJoin} ${settings}` }))
  const nodes = [0, 1, 2].map(project.up)
  await Promise.all(nodes.map(awaitStart))
  await kcat(project.places.container, '-b c0ffee2:9092 -P -t orders', 'a')
  await expectOneCluster(project, ['orders'])
  await vi.waitFor(async () => {
    const { stdout } = await project.exec(1, 'metadata-quorum', 'describe', '--replication')
    expect(String(stdout).match(/Leader|Follower/g)).toHaveLength(3)
  }, patience)

  await project.remove(0)
  await Promise.all(nodes.slice(1).map((node) => awaitText(node, /"leaderId":[23],/)))
  const emptied = project.up(0)
  await awaitText(emptied, /has a leader|starts no second quorum/)
  expect(String(emptied.stdout())).not.toContain('"leaderId":1,')
  if (settings.includes(servers)) {
    await awaitStart(emptied)
    await expectOneCluster(project, ['orders'])
  }
})

test('a container without advertised listeners says what other containers need', async () => {
  const project = await create([{ environment: '' }])
  const advice = /advertises localhost:9092, .* KAFKA_ADVERTISED_LISTENERS=PLAINTEXT:\/\/NAME:9092/
  await awaitText(project.up(0), advice)
  const { code, stdout } = await project.exec(0, 'doctor', 'localhost:9092')
  expect(code, String(stdout)).toBe(0)
})

test('nodes with a secured inter-broker listener start no registry and no web UI', {
  tags: 'slow',
}, async () => {
  const jaas =
    'org.apache.kafka.common.security.plain.PlainLoginModule\\srequired\\susername="a"\\spassword="b"\\suser_a="b";'
  const project = await create(
    three({
      environment: `${common} KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093,2@kafka-2:9093
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT
        KAFKA_SASL_ENABLED_MECHANISMS=PLAIN KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN
        KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=${jaas}`,
    }).slice(0, 2),
  )
  const nodes = [0, 1].map(project.up)
  const notice = 'the schema registry and the web UI are unavailable'
  await Promise.all(nodes.map((running) => awaitText(running, notice)))
  const { stdout } = await project.exec(0, 'status', '--json')
  expect(JSON.parse(String(stdout)).schemaRegistryUrl).toBeNull()
  expect(String(nodes[0]!.stdout())).not.toContain('token=')
})

test("a lone node whose bootstrap server doesn't resolve offers --standalone", async () => {
  const project = await create(
    three({ environment: `${common} ${server('none.invalid')}` }).slice(0, 1),
  )
  await awaitText(project.up(0), /can't resolve none.invalid:9093.*--standalone/)
})
