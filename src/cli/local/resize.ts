/** What the commands print that change the size of the local cluster. */

import { join } from 'node:path'
import { joinWords } from '../../base/format.ts'
import { findDirectory } from '../../cluster/broker-identity.ts'
import type { BrokerProcess } from '../../cluster/brokers.ts'
import { listRestartAdvice } from '../../cluster/other-builds.ts'
import { metadataTopic } from '../../log/directories/names.ts'
import type { DynamicConfigs } from '../../operations/broker-settings.ts'
import { type AdditionEvents, addBrokers } from '../../operations/brokers.ts'
import type { Warn } from '../../operations/own-topics.ts'
import { brokerConfig } from '../../protocol/configs/effective.ts'
import { warnAboutData } from '../output/data-warning.ts'
import { StatusLine } from '../output/status-line.ts'
import type { Context } from '../run/context.ts'
import { formatLocalCommand } from './local-command.ts'

export const createWarn =
  (context: Context): Warn =>
  (text, commands = []) => {
    const lines = commands.map((words) => `  ${formatLocalCommand(context, words)}`)
    const hints = lines.length === 0 ? [] : ['When that is resolved, run:', ...lines]
    warnAboutData(context.machine, 'jackdaw', text, ...hints)
  }

/** A broker of an earlier release creates the coordinators' topics for the size at its start. */
export function warnOfOtherBuilds(context: Context): void {
  for (const advice of listRestartAdvice(context.host, context.home)) createWarn(context)(advice)
}

/** A broker's dynamic configs from its metadata log, without the values that it would hide. */
async function readStoredConfigs(broker: BrokerProcess): Promise<DynamicConfigs> {
  const { readMetadata } = await import('./read-metadata.ts')
  const { configsOf } = await import('../../metadata/image.ts')
  const { image } = readMetadata(join(findDirectory(broker), `${metadataTopic}-0`), () => {})
  const isSecret = (name: string) => (brokerConfig(name)?.type ?? 'password') === 'password'
  const configs = configsOf(image, 'broker', String(broker.id))
  return new Map([...configs].map(([name, value]) => [name, isSecret(name) ? null : value]))
}

/** Adds one broker, or as many as the cluster lacks for `size`, and returns their IDs. */
export async function growCluster(
  context: Context,
  events: Pick<AdditionEvents, 'onStarted' | 'onVotersChanged'>,
  size?: number,
): Promise<number[]> {
  const status = new StatusLine(context.machine)
  const onReplicating = () => status.show('replicating the internal topics')
  const all = { ...events, onReplicating, readStoredConfigs, warn: createWarn(context) }
  const { ids, replicated } = await addBrokers(context, all, size).finally(() => status.clear())
  if (replicated.length > 0)
    context.machine.stderr.write(`Added replicas to ${joinWords(replicated)}.\n`)
  warnOfOtherBuilds(context)
  return ids
}
