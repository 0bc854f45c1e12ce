/** Plays the rows of `breakages.ts` one after the other, on a cluster that is mended in between. */
import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { expect } from 'vitest'
import { plainWord } from '../../../src/base/shell-word.ts'
import { listPartitionReassignments } from '../../../src/client/admin/cluster.ts'
import { describeGroups } from '../../../src/client/admin/describe-groups.ts'
import { electLeaders } from '../../../src/client/admin/elect-leaders.ts'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { describeQuorum } from '../../../src/client/admin/quorum.ts'
import { removeMembers } from '../../../src/client/admin/remove-members.ts'
import { createTopics, deleteTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { orThrow } from '../../../src/client/result.ts'
import { writeRecords } from '../../../src/client/write-records.ts'
import { end } from '../../support/processes.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'
import type { Breakage } from './breakages.ts'

/** A row that `needsSmallDisk` has to be skipped without this. */
export const canMount =
  spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'x', tmpdir()]).status === 0

const ids = [1, 2, 3]

/** A healthy cluster with a new topic of one partition, which has the record `first`. */
export interface Scene {
  readonly session: Session
  /** The TCP addresses, in the order of the brokers' IDs. */
  readonly addresses: readonly string[]
  readonly topic: string
  /** It has committed the topic's end. */
  readonly group: string
  readonly victim: number
  /** Runs the row's line. */
  begin(): Promise<void>
  /** Waits for the row's `reaction`. */
  settle(): Promise<void>
  /** Undoes the line, and waits until every replica is in sync. The topic stays. */
  mend(): Promise<void>
}

export class Stage {
  #site: Promise<Site> | null = null
  #count = 0

  /** `clientId` is the row's $CLIENT. After a failure, the next row gets a new cluster. */
  async play(row: Breakage, clientId: string, act: (scene: Scene) => Promise<void>): Promise<void> {
    if (row.needsSmallDisk) await this.close()
    this.#site ??= openSite(row.needsSmallDisk === true)
    let isReusable = false
    try {
      const site = await this.#site
      const scene = await prepareScene(site, row, { topic: `topic${this.#count++}`, clientId })
      await act(scene)
      if (row.needsSmallDisk || row.losesRecords) return
      await scene.mend()
      await withAdmin(site.addresses, (admin) => clearScene(admin, scene))
      isReusable = true
    } finally {
      if (!isReusable) await this.close()
    }
  }

  async close(): Promise<void> {
    const site = await this.#site?.catch(() => null)
    this.#site = null
    await site?.session.end()
  }
}

interface Site {
  readonly session: Session
  readonly addresses: readonly string[]
}

async function openSite(hasSmallDisk: boolean): Promise<Site> {
  const session = hasSmallDisk ? await mountHome(newSession()) : newSession()
  try {
    const overrides = '--override offsets.topic.num.partitions=6'
    await run(session, `jackdaw start --brokers 3 --no-registry ${overrides}`)
    const addresses = (await session.status()).brokers.map(({ address }) => address)
    await withAdmin(addresses, (admin) => findCoordinator(admin, 'any'))
    await awaitHealth(addresses)
    return { session, addresses }
  } catch (error) {
    await session.end()
    throw error
  }
}

/** Runs the session's commands in a mount namespace in which its home has 64 MiB. */
async function mountHome(outer: Session): Promise<Session> {
  mkdirSync(outer.home)
  const holder = outer.start(
    `exec unshare -rm sh -c 'mount -t tmpfs -o size=64m,mode=700 x "$JACKDAW_HOME" && echo mounted && exec cat'`,
    { keepStdinOpen: true, timeoutMs: 600_000 },
  )
  await holder.outputs((output) => output.includes('mounted'), 30_000)
  const enter = `exec nsenter -t ${holder.child.pid} -U -m -w --preserve-credentials`
  const inside = (line: string) => `${enter} sh -c ${plainWord(line)}`
  return {
    ...outer,
    sh: (line, timeoutMs) => outer.sh(inside(line), timeoutMs),
    until: (line, ready) => outer.until(inside(line), ready),
    start: (line, options) => outer.start(inside(line), options),
    status: async () => JSON.parse((await outer.sh(inside('jackdaw status --json'))).stdout),
    async end() {
      await outer.sh(inside('jackdaw stop'))
      await end(holder, 'SIGKILL')
      await outer.end()
    },
  }
}

async function prepareScene(
  { session, addresses }: Site,
  row: Breakage,
  { topic, clientId }: { topic: string; clientId: string },
): Promise<Scene> {
  const { role = 'leader', replicaCount = 3, minIsr = 1 } = row
  const { leaderId } = await withAdmin(addresses, (admin) => describeQuorum(admin))
  // Tools try the lowest ID first, so that broker is the hardest case.
  const victim = ids.find((id) => (id === leaderId) === (role === 'controller'))!
  const [other, third] = ids.filter((id) => id !== victim) as [number, number]
  const replicas = role === 'leader' ? [victim, other, third] : [other, victim, third]
  const group = await withAdmin(addresses, async (admin) => {
    const assignments = [replicas.slice(0, replicaCount)]
    const configs = { 'min.insync.replicas': String(minIsr) }
    orThrow((await createTopics(admin, [{ name: topic, assignments, configs }])).get(topic)!)
    const records = [{ partition: 0, key: null, value: Buffer.from('first'), headers: [] }]
    await writeRecords(admin, [{ topic, records }])
    return createGroup(admin, topic, role === 'coordinator' ? victim : other)
  })
  const variables = `VICTIM=${victim} OTHER=${other} THIRD=${third} TOPIC=${topic} CLIENT=${plainWord(clientId)}`
  let isBroken = false
  return {
    session,
    addresses,
    topic,
    group,
    victim,
    async begin() {
      isBroken = true
      await run(session, `${variables}; ${row.line}`)
    },
    async settle() {
      if (row.reaction === 'fencing') await awaitFencing(addresses, victim)
      if (row.reaction !== 'move') return
      const moves = await withAdmin(addresses, (admin) => listPartitionReassignments(admin))
      expect(moves).toMatchObject([{ topic, addingReplicas: [third] }])
    },
    async mend() {
      if (!isBroken) return
      isBroken = false
      await mendCluster(session, row)
      await awaitHealth(addresses)
    },
  }
}

/** A killed client stays in its group, so a later row would be warned of its deleted topic. */
async function clearScene(admin: Cluster, { group, topic }: Scene): Promise<void> {
  // Its session may end between these requests.
  await until(async () => {
    const { members } = orThrow((await describeGroups(admin, [group])).get(group)!)
    if (members.length > 0) await removeMembers(admin, group, members)
  })
  await deleteTopics(admin, [topic])
}

async function mendCluster(session: Session, { reaction }: Breakage): Promise<void> {
  const steps = [
    'rm -f "$JACKDAW_HOME/filler"',
    // It refuses a broker that is stopped.
    '{ for id in 1 2 3; do jackdaw resume $id; done; true; }',
    'jackdaw fail --end',
    'jackdaw start 1 2 3',
  ]
  const plan = 'jackdaw reassign-partitions --reassignment-json-file move.json'
  await run(session, [...steps, ...(reaction === 'move' ? [`${plan} --cancel`] : [])].join(' && '))
}

async function createGroup(admin: Cluster, topic: string, coordinator: number): Promise<string> {
  for (let count = 0; ; count++) {
    const group = `readers${count}-of-${topic}`
    if ((await findCoordinator(admin, group)) !== coordinator) continue
    // A coordinator may not have heard of a new topic yet.
    await until(async () => {
      const offsets = [{ topic, partition: 0, offset: 1n }]
      for (const result of orThrow(await alterGroupOffsets(admin, group, offsets)).values())
        orThrow(result)
    })
    return group
  }
}

const findCoordinator = (admin: Cluster, group: string): Promise<number> =>
  admin.retrying({ callName: 'find' }, async () => (await coordinatorOf(admin, 'group', group)).id)

/** Waits until each of these brokers has metadata that passes the check. */
async function awaitMetadata(
  addresses: readonly string[],
  check: (metadata: Awaited<ReturnType<Cluster['metadata']>>, admin: Cluster) => unknown,
): Promise<void> {
  for (const address of addresses) {
    await withAdmin([address], async (admin) => {
      const on = await admin.any()
      await until(async () => check(await admin.metadata(null, { on }), admin))
    })
  }
}

const awaitFencing = (addresses: readonly string[], victim: number): Promise<void> =>
  awaitMetadata(addresses.toSpliced(victim - 1, 1), ({ brokers, topics }) => {
    expect(brokers.map(({ nodeId }) => nodeId)).not.toContain(victim)
    const partitions = topics.flatMap((topic) => topic.partitions)
    const replicated = partitions.filter(({ replicaNodes }) => replicaNodes.length > 1)
    expect(replicated.flatMap(({ isrNodes }) => isrNodes)).not.toContain(victim)
  })

/** The preferred replicas have to lead, so that every broker coordinates some groups. */
const awaitHealth = (addresses: readonly string[]): Promise<void> =>
  awaitMetadata(addresses, async ({ brokers, topics }, admin) => {
    const partitions = topics.flatMap((topic) => topic.partitions)
    expect(brokers).toHaveLength(ids.length)
    expect(partitions.filter((at) => at.isrNodes.length < at.replicaNodes.length)).toEqual([])
    if (partitions.every((at) => at.leaderId === at.replicaNodes[0])) return
    await electLeaders(admin, 'PREFERRED', null)
    throw new Error('the preferred replicas are not leading')
  })

async function withAdmin<T>(
  addresses: readonly string[],
  work: (admin: Cluster) => Promise<T>,
): Promise<T> {
  const admin = new Cluster({ bootstrap: parseBootstrap(addresses.join(',')) })
  try {
    return await work(admin)
  } finally {
    admin.close()
  }
}

async function run(session: Session, line: string): Promise<void> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0)
}
