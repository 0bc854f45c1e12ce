/** The checks that follow the first connection, with or without a login. */
import { plural } from '../../../base/format.ts'
import { describeCluster } from '../../../client/admin/cluster.ts'
import { describeLogDirs } from '../../../client/admin/log-dirs.ts'
import { listTopics } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { describeMissingDetail } from '../../../client/details.ts'
import { within } from '../../../client/within.ts'
import { checkQuorum, quorumTimeoutsMs } from '../../../inspect/check-quorum.ts'
import {
  type DiskEvidence,
  type Evidence,
  listUnusableDisks,
} from '../../../inspect/findings/evidence.ts'
import {
  addReplication,
  readReplication,
  toTopicEvidence,
} from '../../../inspect/findings/read-replication.ts'
import { Unknown } from '../../../inspect/tally.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { addressText } from '../../../wire/address.ts'
import {
  type BrokerCheck,
  examineBrokers,
  type Finding,
  routeAdvice,
} from '../../connect/reachability.ts'
import { knock } from './examine.ts'

const timeoutMs = 5000
/** With more brokers, the reachable ones share a line. */
const listedBrokersMax = 5

interface Earlier {
  /** The addresses that already have a line in the report. */
  readonly examined: ReadonlySet<string>
  /** Whether the client has no TLS, login or route, so that a raw connection shows what it sees. */
  readonly isPlain: boolean
  /** Whether it's the local cluster, which no tunnel brings any closer. */
  readonly isLocal?: boolean
}

/** Yields the checks of the connections, and returns the evidence about the cluster's state. */
export async function* examineCluster(
  cluster: Cluster,
  earlier: Earlier,
): AsyncGenerator<Finding, Evidence> {
  cluster.details.doWithout()
  await cluster.outages.beginReport()
  const local = await cluster.outages.readLocalEvidence()
  try {
    // A stalled broker takes four seconds to detect, and then another one is asked.
    const limit = { timeoutMs: 2 * timeoutMs }
    const { clusterId, nodes } = await describeCluster(cluster, {
      ...limit,
      includeFenced: true,
    })
    const unfenced = nodes.filter(
      ({ id, isFenced }) => !isFenced && !cluster.outages.findAbsence(id),
    )
    const [checks, quorum] = await Promise.all([
      examineBrokers(cluster, unfenced, timeoutMs, earlier),
      checkQuorum(cluster, { mustAsk: true, timeoutMs: quorumTimeoutsMs.diagnosis }),
    ])
    const { controllerId, outage } = quorum
    const controller = typeof controllerId === 'number' ? `, controller ${controllerId}` : ''
    yield good(
      `cluster ${clusterId ?? 'without id'}: ${plural(nodes.length, 'broker')}${controller}`,
    )
    yield* await describeBrokers(checks, earlier)
    const reachable = checks.flatMap(({ id, fault }) => (fault === null ? id : []))
    const [disks] = await Promise.all([readDisks(cluster, reachable), listTopics(cluster)])
    const topics = [...cluster.cache.topics.values()].map((topic) =>
      toTopicEvidence(topic, topic.isInternal),
    )
    const replication = await readReplication(cluster, topics, { asksController: outage === null })
    for (const missing of cluster.details.listUnanswered())
      yield { ...good(describeMissingDetail(missing)), isWarning: true }
    return {
      ...{ local, quorum, disks },
      contact: 'answered',
      brokers: nodes.map(({ id, isFenced }) => ({ id, state: isFenced ? 'fenced' : 'running' })),
      topics: topics.map((topic) => addReplication(topic, replication)),
    }
  } catch (error) {
    yield {
      verdict: 'bad',
      text: 'the broker did not return cluster metadata',
      advice:
        earlier.isPlain && isHangUp(error)
          ? 'it closes the connection after a request: it may require authentication ' +
            '(security.protocol=SASL_PLAINTEXT)'
          : describeError(error),
    }
    const outage = await cluster.outages.checkMajority()
    return { ...knowOnlyLocal(local), quorum: { controllerId: new Unknown('unasked'), outage } }
  }
}

/** For a cluster that has failed a check before it could be asked. That check says so itself. */
export const knowOnlyLocal = (local: Evidence['local']): Evidence => ({
  local,
  contact: 'answered',
  quorum: null,
  brokers: [],
  topics: [],
})

/** A broker that is late, or doesn't tell this user, adds nothing. */
async function readDisks(cluster: Cluster, ids: readonly number[]): Promise<DiskEvidence[]> {
  const disks: DiskEvidence[] = []
  const asked = ids.map(async (id) => {
    disks.push(...listUnusableDisks(id, await describeLogDirs(cluster, id, { of: [], timeoutMs })))
  })
  await within(cluster.settings.host.clock, timeoutMs, Promise.allSettled(asked))
  return disks.toSorted((a, b) => a.brokerId - b.brokerId)
}

const good = (text: string): Finding => ({ verdict: 'good', text })

/** The request was retried until its timeout. The reason is in the cause. */
const isHangUp = (error: unknown): boolean =>
  error instanceof KafkaError && (error.error === 'NETWORK_EXCEPTION' || isHangUp(error.cause))

/** Clients continue with the addresses that the brokers advertise, not with the first one. */
async function describeBrokers(
  checks: readonly BrokerCheck[],
  { examined, isPlain, isLocal }: Earlier,
): Promise<Finding[]> {
  const reachable = checks.filter(
    ({ fault, address }) => fault === null && !examined.has(addressText(address)),
  )
  const lines =
    reachable.length > listedBrokersMax
      ? [good(`${reachable.length} brokers are reachable at the addresses that they advertise`)]
      : reachable.map(({ id, address }) =>
          good(`broker ${id} advertises ${addressText(address)}, which is reachable`),
        )
  const faults = checks.map(async ({ id, address, fault, isUnreachable }): Promise<Finding[]> => {
    const isUnexplained = isUnreachable && isPlain && !examined.has(addressText(address))
    const raw = isUnexplained
      ? (await knock(address)).find(({ verdict }) => verdict === 'bad')
      : undefined
    if (raw === undefined) return fault === null ? [] : [fault]
    const text = `broker ${id} advertises ${addressText(address)}, where no client can reach it`
    const advice = `${raw.advice}; the address comes from advertised.listeners of that broker${isLocal ? '' : `; ${routeAdvice}`}`
    return [{ verdict: 'bad', text, advice }]
  })
  return [...lines, ...(await Promise.all(faults)).flat()]
}
