/** Collects the evidence for `judgment.ts`: the local processes first, and then the quorum. */
import { findController } from '../client/admin/find-controller.ts'
import type { Cluster } from '../client/cluster.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { Denials } from './denials.ts'
import { type Judgment, silentQuorum } from './judgment.ts'
import { Unknown } from './tally.ts'

/** With Kafka's defaults, voters miss their leader after 2 s, and an election takes up to 2 s. */
export const quorumTimeoutsMs = { screen: 3000, diagnosis: 6000 }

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
