/**
 * `jackdaw graduate` moves a cluster to other nodes and back, while clients go on.
 * The old broker and the new node are each killed once. `npm run test:all` kills them in each
 * step, and adds three nodes of Apache Kafka.
 */

import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseProperties } from '../../../src/base/properties.ts'
import { apacheRelease } from '../../support/apache-releases.ts'
import {
  flawless,
  type Kind,
  Load,
  patienceMs,
  Scene,
  smallTopics,
  writeTransactions,
} from '../../support/graduation.ts'
import { runsAll } from '../../support/level.ts'
import { end, type Running } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

// The oldest release that can take over. interop/kafka-4.4.test.ts moves a cluster to the newest.
const had = apacheRelease('4.3')
const missing = had.ok ? '' : ` (skipped: ${had.reason})`
const long = { timeout: 900_000 }

function sceneWith(kind: Kind): Scene {
  const scene = new Scene(kind, had.ok ? had.value : undefined)
  onTestFinished(() => scene.end())
  return scene
}

const at = (address: string) => `--bootstrap-server ${address}`

async function loaded(scene: Scene, server: string, { copies = 1 } = {}): Promise<Load> {
  await scene.sh(`topics --create --topic orders --partitions 6 --replication-factor ${copies}`)
  const load = new Load(scene, server, 'orders')
  await load.flows()
  return load
}

/** The sets of brokers that have a partition, the brokers of the cluster, and its voters. */
async function placement(scene: Scene, server: string) {
  const topics = await scene.sh(`topics ${server} --describe`)
  const quorum = await scene.sh(`metadata-quorum ${server} describe --status`)
  const brokers = await scene.sh(
    `jackdaw cluster list-endpoints ${server} --include-fenced-brokers`,
  )
  const sorted = (ids: readonly string[]) => [...ids].sort().join()
  const lists = [...topics.matchAll(/\tReplicas: ([\d,]+)/g)].map(([, ids]) => ids!.split(','))
  return {
    replicas: [...new Set(lists.map(sorted))].sort(),
    brokers: sorted(brokers.match(/^\d+/gm) ?? []),
    voters: sorted(/CurrentVoters:.*/.exec(quorum)![0].match(/(?<="id": )\d+/g) ?? []),
  }
}

const onlyOn = (ids: string) => ({ replicas: [ids], brokers: ids, voters: ids })

/** The ports that `jackdaw graduate` has opened, by its output. */
const openedPorts = (output: string): number[] =>
  (
    output
      .match(/also listens on.*/g)
      ?.join()
      .match(/(?<=127\.0\.0\.1:)\d+/g) ?? []
  ).map(Number)

const answers = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.once('error', () => resolve(false))
    socket.once('connect', () => {
      socket.destroy()
      resolve(true)
    })
  })

async function thereAndBack(kind: Kind, brokers: 1 | 3): Promise<void> {
  const scene = sceneWith(kind)
  const address = await scene.startCluster(`--brokers ${brokers}`)
  const home = at(address)
  const ids = brokers === 1 ? [2] : [4, 5, 6]
  const load = await loaded(scene, home, { copies: brokers })
  await scene.sh(`topics --create --topic bills --replication-factor ${brokers}`)
  await scene.sh('seq 1000 | console-producer --topic bills')
  const read = (server: string, count: number) =>
    scene.sh(
      `console-consumer ${server} --topic bills --group billing --from-beginning --max-messages ${count} | sed -n '1p;$p'`,
    )
  expect(await read(home, 600)).toBe('1\n600\n')
  await scene.sh(`topics --create --topic ledger --replication-factor ${brokers}`)
  const transactions = await writeTransactions(address, 'ledger')
  onTestFinished(transactions.abandon)

  const there = await scene.graduate(`${scene.describeNodes(ids)} --yes`)
  const addresses = ids.map((id) => scene.addressOf(id)).join()
  expect(there).toContain(`This cluster now runs on ${addresses}.`)
  await load.flows()
  expect(await placement(scene, at(addresses))).toEqual(onlyOn(ids.join()))
  expect(await read(at(addresses), 300)).toBe('601\n900\n')
  for (const command of ['topics --list', 'jackdaw start', 'jackdaw status', 'jackdaw graduate']) {
    const { code, stdout, stderr } = await scene.session.sh(command)
    expect(stdout + stderr).toContain(`now runs on ${addresses}: add --bootstrap-server`)
    expect(code).toBe(1)
  }

  const back = await scene.graduate('--from --yes')
  await load.flows()
  expect(await placement(scene, home)).toEqual(onlyOn(brokers === 1 ? '1' : '1,2,3'))
  expect(await read('', 100)).toBe('901\n1000\n')
  expect(await Promise.all(openedPorts(back).map(answers))).toEqual(Array(brokers).fill(false))
  expect(readdirSync(scene.session.home)).not.toContain('graduation')
  expect(await load.judge(home)).toEqual(flawless)
  const committed = await transactions.finish()
  expect(
    await scene.sh(
      `console-consumer --topic ledger --from-beginning --isolation-level read_committed --max-messages ${committed.length}`,
    ),
  ).toBe(`${committed.join('\n')}\n`)
}

async function secured(kind: Kind): Promise<void> {
  const scene = sceneWith(kind)
  const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  await scene.startCluster('--secure', [...smallTopics, authorizer, 'super.users=User:alice'])
  for (const user of ['alice', 'bob']) {
    await scene.sh(`jackdaw user add ${user} && jackdaw user config ${user} --for java > ${user}`)
  }
  const settings = readFileSync(join(scene.session.folder, 'alice'), 'utf8')
  const as = (user: string, address: string) => `${at(address)} --command-config ${user}`
  const home = as('alice', /bootstrap\.servers=(.+)/.exec(settings)![1]!)
  const load = await loaded(scene, home)

  const ready = await scene.graduate(scene.describeNodes([2], 'SECURE'))
  expect(ready).toContain('They use TLS, and only accept nodes')
  // Neither a client without TLS gets in, nor one that trusts the nodes but has no certificate.
  const completed = readFileSync(join(scene.session.folder, 'node2.ready.properties'), 'utf8')
  const ofNodes = completed.match(/(?<=listener\.name\.controller\.)ssl\.(?!client).*/g)!
  const write = (name: string, lines: readonly string[]) =>
    writeFileSync(join(scene.session.folder, name), ['security.protocol=SSL', ...lines].join('\n'))
  write('node', ofNodes)
  write(
    'stranger',
    ofNodes.filter((line) => !line.startsWith('ssl.keystore')),
  )
  const ports = [...openedPorts(ready), scene.portOf(2) + 1, scene.portOf(2) + 2]
  expect(ports).toHaveLength(4)
  for (const port of ports) {
    const getsIn = async (options: string) =>
      /^ok .* speaks Kafka's protocol/m.test(
        (await scene.session.sh(`jackdaw doctor localhost:${port} ${options}`)).stdout,
      )
    const clients = ['', '--command-config stranger', '--command-config node']
    expect(await Promise.all(clients.map(getsIn))).toEqual([false, false, true])
  }

  await scene.graduate('--yes')
  await load.flows()
  const listed = (user: string) => scene.sh(`topics ${as(user, scene.addressOf(2))} --list`)
  expect(await listed('alice')).toContain('orders')
  expect(await listed('bob')).not.toContain('orders')
  await scene.graduate('--from --yes')
  await load.flows()
  expect(await load.judge(home)).toEqual(flawless)
}

const stages = [
  'copying the partitions',
  'transferring partition leadership',
  'as a voter',
  'removing the old replicas',
  'from the metadata quorum',
]

type Victim = 'command' | 'broker' | 'node' | null

const inEachStage = (victim: Victim): Victim[] => stages.map(() => victim)

/** Kills the command, the old broker or the new node in the given stages, and starts it again. */
async function withKills(kind: Kind, victims: readonly Victim[]): Promise<void> {
  const scene = sceneWith(kind)
  const load = await loaded(scene, at(await scene.startCluster('')))
  const command = `jackdaw graduate ${scene.describeNodes([2])} --yes`
  let running: Running = scene.start(command)
  await scene.said(running, 'waiting for node 2')
  await scene.startNode(2)
  for (const [index, victim] of victims.entries()) {
    if (victim === null) continue
    // A command that starts again does not repeat the stages that are complete.
    await scene.said(running, new RegExp([...stages.slice(index), 'now runs on'].join('|')))
    if (victim === 'command') {
      await end(running, 'SIGKILL')
      running = scene.start(command)
    } else if (victim === 'node') {
      await scene.endNode(2, 'SIGKILL')
      await scene.startNode(2)
    } else await scene.session.sh('jackdaw kill --hard 1; jackdaw start', 120_000)
  }
  await scene.said(running, `now runs on ${scene.addressOf(2)}`)
  await load.flows()
  expect(await placement(scene, at(scene.addressOf(2)))).toEqual(onlyOn('2'))
  expect(await load.judge(at(scene.addressOf(2)))).toEqual(flawless)
}

describe('to nodes of Jackdaw', () => {
  test(
    'three brokers move away and back, and clients lose nothing',
    { ...long, tags: 'slow' },
    () => thereAndBack('jackdaw', 3),
  )

  test('a secured cluster moves without an open door', { ...long, tags: 'slow' }, () =>
    secured('jackdaw'),
  )

  test('a move goes on after a kill of the command in each step', { ...long, tags: 'slow' }, () =>
    withKills('jackdaw', inEachStage('command')),
  )

  test(
    'a move survives a kill of the broker while it copies, and of the node while it takes over',
    { ...long, tags: 'slow' },
    () => withKills('jackdaw', ['broker', 'node']),
  )

  test('a move is limited, interrupted and turned back, also without the new node', {
    ...long,
    tags: 'slow',
  }, async () => {
    const scene = sceneWith('jackdaw')
    const home = at(await scene.startCluster(''))
    const load = await loaded(scene, home)
    await scene.sh(
      'producer-perf-test --topic large --num-records 200 --record-size 100000 --throughput -1',
    )
    const slow = scene.start(`jackdaw graduate ${scene.describeNodes([2])} --throttle 1kB`)
    await scene.said(slow, 'waiting for node 2')
    await scene.startNode(2)
    await scene.session.until('topics --describe --topic large', (text) => text.includes('1,2'))
    const brokers = 'jackdaw configs --describe --entity-type brokers --entity-default'
    expect(await scene.sh(brokers)).toContain('leader.replication.throttled.rate=1000 ')
    expect((await scene.session.sh('jackdaw graduate')).stderr).toContain(
      'another "jackdaw graduate"',
    )
    expect((await end(slow, 'SIGINT')).code).toBe(130)
    expect(await scene.sh('topics --describe --topic large')).toContain('Isr: 1\t')
    for (const command of ['broker add', 'checkpoint']) {
      expect((await scene.session.sh(`jackdaw ${command}`)).stderr).toContain(
        'the cluster is migrating',
      )
    }

    // The broker opens the listeners again, and the tools reach the new node through its socket.
    await scene.sh('jackdaw restart')
    const ready = await scene.graduate('--throttle 1GB')
    expect(await placement(scene, '')).toEqual({ replicas: ['1,2'], brokers: '1,2', voters: '1' })
    expect(await scene.sh('topics --describe')).not.toMatch(/Leader: 1|throttled/)
    expect(await scene.sh(brokers)).not.toContain('throttled')
    await load.flows()

    await scene.sh('topics --create --topic fresh --partitions 4')
    await scene.sh('seq 100 | console-producer --topic fresh')
    expect(await scene.sh('topics --describe --topic fresh')).not.toContain('Replicas: 2')
    await scene.endNode(2, 'SIGKILL')
    expect(await scene.graduate('--back')).toContain('The ports for other nodes are closed.')
    expect(await placement(scene, '')).toEqual(onlyOn('1'))
    expect(await Promise.all(openedPorts(ready).map(answers))).toEqual([false])
    await load.flows()
    expect(await load.judge(home)).toEqual(flawless)
  })

  test('the cluster of an earlier release moves', { ...long, tags: 'slow' }, async () => {
    const scene = sceneWith('jackdaw')
    const archive = join(projectRoot, 'test', 'upgrades', '9a11c6d', 'one-stopped.tgz')
    await scene.sh(`mkdir home && tar xzf ${archive} -C home --strip-components 1`)
    const path = join(scene.session.home, 'broker-1.properties')
    const text = readFileSync(path, 'utf8').replaceAll('@HOME@', scene.session.home)
    writeFileSync(path, text.replace(':9092', `:${scene.session.env.JACKDAW_FIRST_PORT}`))
    const groups = (server: string) => scene.sh(`consumer-groups ${server} --describe --all-groups`)
    await scene.sh('jackdaw start')
    const before = await groups(at((await scene.session.status()).brokers[0]!.address!))
    await scene.graduate(`${scene.describeNodes([2])} --yes`)
    expect(await placement(scene, at(scene.addressOf(2)))).toEqual(onlyOn('2'))
    expect(await groups(at(scene.addressOf(2)))).toBe(before)
  })

  test('a move turns back although the port of the local controller is taken', long, async () => {
    const scene = sceneWith('jackdaw')
    await scene.startCluster('')
    const waiting = scene.start(`jackdaw graduate ${scene.describeNodes([2])}`)
    await scene.said(waiting, 'waiting for node 2')
    const [port] = openedPorts((await end(waiting, 'SIGINT')).stdout.toString())
    await scene.sh('jackdaw stop')
    const taker = createServer((socket) => socket.destroy())
    onTestFinished(() => void taker.close())
    await new Promise<void>((listens) => taker.listen(port!, '127.0.0.1', listens))
    expect(await scene.graduate('--back')).toContain('This cluster now runs on')
    expect(await placement(scene, '')).toMatchObject({ brokers: '1', voters: '1' })
  })

  test('a listener counts as secured by its dynamic configurations', long, async () => {
    const scene = sceneWith('jackdaw')
    await scene.startCluster('--secure')
    const file = readFileSync(join(scene.session.home, 'broker-1.properties'), 'utf8')
    const written = parseProperties(file)
    const keys = written.get('listener.name.secure.ssl.keystore.location')
    const added = [
      `listeners=[${written.get('listeners')},EXTRA://localhost:${scene.portOf(5)}]`,
      `listener.security.protocol.map=[${written.get('listener.security.protocol.map')},EXTRA:SSL]`,
      ...['keystore.type=PEM', `keystore.location=${keys}`, 'client.auth=required']
        .concat('truststore.type=PEM', `truststore.location=${keys}`)
        .map((each) => `listener.name.extra.ssl.${each}`),
    ]
    await scene.sh(`jackdaw configs --alter --broker 1 --add-config '${added.join()}'`)
    // The file also lacks SECURE, so no move begins while the broker still opens the listener.
    const command = `jackdaw graduate ${scene.describeNodes([2], 'EXTRA')} 2>&1`
    await scene.session.until(command, (text) =>
      text.includes('EXTRA would accept clients without a certificate'),
    )
  })

  test('settings that protect records and access survive the move in both directions', {
    ...long,
    tags: 'slow',
  }, async () => {
    const scene = sceneWith('jackdaw')
    const authorizer =
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
    const overrides = [
      authorizer,
      'allow.everyone.if.no.acl.found=true',
      'message.max.bytes=2000000',
    ]
    await scene.startCluster(overrides.map((line) => `--override ${line}`).join(' '))
    await scene.sh('topics --create --topic archive && seq 10 | console-producer --topic archive')
    await scene.sh('jackdaw configs --alter --broker 1 --add-config log.retention.ms=-1')
    const to = scene.describeNodes([2])
    appendFileSync(join(scene.session.folder, 'node2.properties'), 'log.cleanup.policy=compact\n')
    const there = await scene.graduate(to)
    expect(there).toContain('setting cleanup.policy=delete on archive')
    expect(there).toMatch(/^verified 1 partition/m)
    expect(there).not.toContain('retention.ms')

    await scene.sh('jackdaw stop')
    const { stderr } = await scene.session.sh('jackdaw graduate --yes')
    expect(stderr).toContain('broker 1: --override message.max.bytes=2000000')
    await scene.sh(`jackdaw start ${overrides.map((line) => `--override ${line}`).join(' ')}`)
    await scene.graduate('--yes')

    // Starting the home's brokers is what --from asks for, so --no-start isn't the obstacle.
    const refused = await scene.session.sh('jackdaw graduate --from --yes --no-start')
    expect(refused.stderr).toContain(
      `broker-1.properties: the cluster's ACLs would not be enforced`,
    )
    expect(refused.code).toBe(1)
    expect((await scene.session.sh('jackdaw status')).stdout).toContain('now runs on')
    appendFileSync(
      join(scene.session.home, 'broker-1.properties'),
      `${overrides[0]}\n${overrides[1]}\n`,
    )
    const back = scene.start('jackdaw graduate --from')
    const { stdout, stderr: warnings } = await back.finished
    expect(stdout.toString()).toContain('setting max.message.bytes=2000000 on archive')
    expect(warnings.toString()).toContain('a producer without idempotence')
  })

  test('verification refuses a damaged replica, and a node that is more open', {
    ...long,
    tags: 'slow',
  }, async () => {
    const scene = sceneWith('jackdaw')
    const authorizer =
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
    await scene.startCluster('', [authorizer, 'allow.everyone.if.no.acl.found=false'])
    await scene.sh(
      'topics --create --topic bills && echo amount=100 | console-producer --topic bills',
    )
    await scene.graduate(scene.describeNodes([2]))
    await scene.endNode(2, 'SIGTERM')
    await scene.startNode(2, '--override allow.everyone.if.no.acl.found=true')
    await scene.session.until('topics --describe --topic bills', (text) => /Isr: \d,\d/.test(text))
    const segment = join(scene.session.folder, 'node2', 'bills-0', `${'0'.repeat(20)}.log`)
    const file = await open(segment, 'r+')
    await file.write('9', readFileSync(segment).indexOf('100'))
    await file.close()

    const { code, stderr } = await scene.session.sh('jackdaw graduate --yes', patienceMs)
    expect(stderr).toContain('bills-0: the batch at offset 0 is corrupt on broker 2')
    expect(stderr).toContain('broker 2 lets anonymous clients of PLAINTEXT read bills')
    expect(code).toBe(1)
    expect(await placement(scene, '')).toEqual({ replicas: ['1,2'], brokers: '1,2', voters: '1' })
    await scene.graduate('--back')
    expect(await scene.sh('console-consumer --topic bills --from-beginning --max-messages 1')).toBe(
      'amount=100\n',
    )
  })

  test('a file with faults changes nothing', async () => {
    const scene = sceneWith('jackdaw')
    const address = await scene.startCluster('')
    const lines = [
      'node.id=1',
      `listeners=PLAINTEXT://${address},CONTROLLER://localhost:1`,
      'log.dirs=x',
    ]
    writeFileSync(join(scene.session.folder, 'n.properties'), lines.join('\n'))
    expect(await scene.session.sh('jackdaw graduate --to n.properties')).toEqual({
      code: 1,
      stdout: '',
      stderr: `jackdaw graduate: the cluster cannot be migrated yet:
  n.properties: node.id 1 is already used by the local cluster; choose another one
  n.properties: port ${address.split(':')[1]} is already used by the local cluster; choose another one
`,
    })
    expect((await scene.session.sh('jackdaw graduate --to none')).stderr).toContain('node.id=2')
    expect(readdirSync(scene.session.home)).not.toContain('graduation')
    expect(readdirSync(scene.session.folder)).not.toContain('n.ready.properties')
  })

  test.runIf(runsAll).each(['broker', 'node'] as const)(
    'a move goes on after a kill of the %s in each step',
    long,
    (victim) => withKills('jackdaw', inEachStage(victim)),
  )
})

describe.skipIf(!had.ok)(`to Apache Kafka${missing}`, () => {
  test('one broker moves away and back, and clients lose nothing', { ...long, tags: 'slow' }, () =>
    thereAndBack('apache', 1),
  )

  test.runIf(runsAll)('three brokers move away and back', long, () => thereAndBack('apache', 3))

  test.runIf(runsAll)('three brokers move after a recovery of their quorum', long, async () => {
    const scene = sceneWith('apache')
    await scene.startCluster('--brokers 3')
    await scene.sh('topics --create --topic bills --partitions 3 --replication-factor 3')
    await scene.sh('seq 100 | console-producer --topic bills && jackdaw kill 1 2 3 --hard')
    await scene.sh('rm "$JACKDAW_HOME"/data/1/__cluster_metadata-0/quorum-state')
    await scene.sh('jackdaw start 1 2 --force-quorum && jackdaw start 3')
    await scene.session.until('jackdaw status', (stdout) => /^healthy/m.test(stdout))
    await scene.graduate(`${scene.describeNodes([4, 5, 6])} --yes`)
    const address = scene.addressOf(4)
    expect(await placement(scene, at(address))).toEqual(onlyOn('4,5,6'))
    expect(Number(await scene.sh(`jackdaw consume bills --to end -b ${address} | wc -l`))).toBe(100)
  })

  test.runIf(runsAll)('a secured cluster moves without an open door', long, () => secured('apache'))

  test.runIf(runsAll).each(['command', 'broker', 'node'] as const)(
    'a move goes on after a kill of the %s in each step',
    long,
    (victim) => withKills('apache', inEachStage(victim)),
  )
})
