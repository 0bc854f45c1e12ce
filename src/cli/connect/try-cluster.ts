/** Connects verbs of `jackdaw` to other clusters. */
import { type ClusterDescription, describeCluster } from '../../client/admin/cluster.ts'
import type { Cluster } from '../../client/cluster.ts'
import { done, failed, type Result } from '../../client/result.ts'
import { within } from '../../client/within.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { reasonOf } from '../../wire/reasons.ts'
import { sentenceOf } from '../errors/exceptions.ts'
import { Options } from '../options/options.ts'
import { type Machine, silent } from '../run/machine.ts'
import { openAdmin } from './admin.ts'
import { ensureLogin, type NamedCluster } from './settings/named-clusters.ts'

const noOptions = new Options(new Map(), [])

/**
 * Asks a cluster for its id and brokers, once. The error explains why the cluster does not answer.
 */
export function connect(
  { addresses, settings }: Pick<NamedCluster, 'addresses' | 'settings'>,
  machine: Machine,
): Promise<Cluster> {
  const server = { kind: 'given', text: addresses, settings } as const
  return openAdmin(noOptions, { tool: 'jackdaw', server, machine })
}

/** Asks a cluster who it is, once. The error's message says why there is no answer. */
export async function tryCluster(
  cluster: NamedCluster,
  { machine, limitMs }: { machine: Machine; limitMs: number },
): Promise<Result<ClusterDescription>> {
  const late = `no answer within ${limitMs / 1000} seconds`
  try {
    // The limit includes the DNS lookup.
    const asked = await within(machine.clock, limitMs, ask(cluster, machine, limitMs))
    return asked.ended ? done(asked.value) : failed(new KafkaError('NETWORK_EXCEPTION', late))
  } catch (error) {
    const reason = reasonOf(error) ?? innermost(error)
    const text = /timed out/i.test(reason) ? late : reason
    return failed(new KafkaError('NETWORK_EXCEPTION', text, { cause: error }))
  }
}

async function ask(
  { name, addresses, settings }: NamedCluster,
  machine: Machine,
  timeoutMs: number,
): Promise<ClusterDescription> {
  ensureLogin(settings, name)
  const once = new Map([...settings, ['retries', '0']])
  const client = await connect({ addresses, settings: once }, silent(machine))
  try {
    return await describeCluster(client, { timeoutMs })
  } finally {
    client.close()
  }
}

/** The innermost cause. The outer errors only say that a call has failed. */
function innermost(error: unknown): string {
  if (error instanceof Error && error.cause instanceof Error) return innermost(error.cause)
  return sentenceOf(error)
}
