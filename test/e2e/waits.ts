/** Waits for a state of a session's cluster. Unlike `session.until`, they start no process. */
import { expect, vi } from 'vitest'
import { describeGroups } from '../../src/client/admin/describe-groups.ts'
import { listOffsets } from '../../src/client/admin/offsets.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { orThrow } from '../../src/client/result.ts'
import { statusOf } from '../../src/cluster/brokers.ts'
import { findHome } from '../../src/cluster/home.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'
import { hangTimeoutMs } from '../support/until.ts'
import type { Session } from './session.ts'

/** Repeats `check` until it doesn't throw. Each try has a new client, as a command would. */
export async function untilCluster(
  { home, env }: Session,
  check: (cluster: Cluster) => Promise<unknown>,
): Promise<void> {
  const look = async () => {
    const bootstrap = statusOf(clusterHost, findHome(home, env)).flatMap(
      ({ state, brokerProcess }) => (state === 'running' ? [{ path: brokerProcess!.socket }] : []),
    )
    expect(bootstrap, 'the running brokers').not.toEqual([])
    const cluster = new Cluster({ bootstrap })
    await check(cluster).finally(() => cluster.close())
  }
  await vi.waitFor(look, { timeout: hangTimeoutMs, interval: 100 })
}

export const untilStable = (session: Session, group: string, memberCount: number) =>
  untilCluster(session, async (cluster) => {
    const { state, members } = orThrow((await describeGroups(cluster, [group])).get(group)!)
    expect([state, members.length], group).toEqual(['Stable', memberCount])
  })

/** Waits until some partition of the topic has no leader. */
export const untilLeaderless = (session: Session, topic: string) =>
  untilCluster(session, async (cluster) => {
    const { topics } = await cluster.metadata([topic])
    expect(
      topics[0]!.partitions.map(({ leaderId }) => leaderId),
      topic,
    ).toContain(-1)
  })

/** Waits until the topic's first partition ends at one of these offsets. */
export const untilEnd = (session: Session, topic: string, ...offsets: number[]) =>
  untilCluster(session, async (cluster) => {
    const [end] = (await listOffsets(cluster, [{ topic, partition: 0, spec: 'latest' }])).values()
    expect(offsets, topic).toContain(Number(orThrow(end!).offset))
  })
