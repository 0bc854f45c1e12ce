/** Collects the evidence for `judgment.ts`: the local processes first, and then the quorum. */
import { findController } from '../client/admin/find-controller.ts'
import type { Cluster } from '../client/cluster.ts'
import type { QuorumOutage } from '../client/quorum-outage.ts'
import { within } from '../client/within.ts'
import { KafkaError } from '../protocol/errors.ts'
import { Denials } from './denials.ts'
import { type Judgment, silentQuorum } from './judgment.ts'
import { Unknown } from './tally.ts'

/** With Kafka's defaults, voters miss their leader after 2 s, and an election takes up to 2 s. */
export const quorumTimeoutsMs = { screen: 3000, diagnosis: 6000 }

/** By then, the client has noticed a silent broker, and may wait much longer for a failover. */
const earlyCheckMs = 6000
const recheckMs = 500

interface QuorumCheck {
  /** Whether to ask the quorum although the client has seen no sign of trouble. */
  readonly mustAsk?: boolean
  readonly timeoutMs?: number
  readonly denials?: Denials
}

export async function checkQuorum(
  cluster: Cluster,
  { mustAsk = false, timeoutMs = quorumTimeoutsMs.screen, denials }: QuorumCheck = {},
): Promise<Judgment> {
  const outage = await cluster.outages.checkMajority()
  if (outage !== null) return { controllerId: null, outage }
  if (denials?.find('quorum') || !(mustAsk || cluster.outages.hasSeenTrouble))
    return { controllerId: new Unknown('unasked'), outage }
  try {
    const controllerId = await findController(cluster, timeoutMs)
    cluster.outages.noteQuorum({ isSilent: controllerId === 'silent' })
    if (controllerId !== 'silent') return { controllerId, outage }
    // The majority may have been lost during the wait.
    const lost = await cluster.outages.checkMajority()
    return { controllerId: lost ? null : new Unknown('late'), outage: lost ?? silentQuorum }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    denials?.note(error, 'quorum')
    return { controllerId: Unknown.from(error), outage }
  }
}

/** Waits until a report has ended (false), or has run long enough to check the quorum (true). */
export async function needsEarlyCheck(
  { cache, outages, settings }: Cluster,
  report: Promise<unknown>,
): Promise<boolean> {
  for (let waitMs = earlyCheckMs; ; waitMs = recheckMs) {
    if ((await within(settings.host.clock, waitMs, report)).ended) return false
    // A report on one group may only know its silent coordinator so far, and has no broker to ask.
    if ([...cache.brokers.keys()].some((id) => outages.isResponsive(id))) return true
  }
}

/** For a diagnosis. A leader that has just lost its majority still answers, so it may ask twice. */
export async function findOutageDuring(
  cluster: Cluster,
  diagnosis: Promise<unknown>,
  { mustAsk }: { readonly mustAsk: boolean },
): Promise<QuorumOutage | null> {
  const denials = new Denials(cluster.settings.host.clock)
  const check = { timeoutMs: quorumTimeoutsMs.diagnosis, denials }
  const { outage } = await checkQuorum(cluster, { ...check, mustAsk })
  if (outage !== null) return outage
  const isSlow = await needsEarlyCheck(cluster, diagnosis)
  return isSlow || !mustAsk ? (await checkQuorum(cluster, check)).outage : null
}
