/** What the commands print that change the size of the local cluster. */

import { join } from 'node:path'
import { joinWords, nameBrokers } from '../../base/format.ts'
import { describeAdditions, listAbandoned, listClaimed } from '../../cluster/addition-notes.ts'
import { findDirectory } from '../../cluster/broker-identity.ts'
import { type BrokerProcess, ClusterError, statusOf } from '../../cluster/brokers.ts'
import { listCutIds } from '../../cluster/majority.ts'
import { listRestartAdvice } from '../../cluster/other-builds.ts'
import { noticeSignals } from '../../host/postponed-signals.ts'
import { metadataTopic } from '../../log/directories/names.ts'
import { assertMajority } from '../../operations/absences.ts'
import {
  type AdditionEvents,
  addBrokers,
  type FinishingEvents,
  finishAdditions,
} from '../../operations/add-brokers.ts'
import type { DynamicConfigs } from '../../operations/broker-settings.ts'
import type { Warn } from '../../operations/own-topics.ts'
import { brokerConfig } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { warnAboutData } from '../output/data-warning.ts'
import { StatusLine } from '../output/status-line.ts'
import type { Context } from '../run/context.ts'
import { warnOfDrifts } from './drifted-settings.ts'
import { formatLocalCommand } from './local-command.ts'

export const createWarn =
  (context: Context): Warn =>
  (text, commands = []) => {
    const lines = commands.map((words) => `  ${formatLocalCommand(context, words)}`)
    const hints = lines.length === 0 ? [] : ['When that is resolved, run:', ...lines]
    warnAboutData(context.machine, 'jackdaw', text, ...hints)
  }

export function warnOfOtherBuilds(context: Context): void {
  for (const advice of listRestartAdvice(context.host, context.home)) createWarn(context)(advice)
}

/** A broker's dynamic configs from a metadata log, without the values that it would hide. */
async function readStoredConfigs(holder: BrokerProcess, id: number): Promise<DynamicConfigs> {
  const { readMetadata } = await import('./read-metadata.ts')
  const { configsOf } = await import('../../metadata/image.ts')
  const { image } = readMetadata(join(findDirectory(holder), `${metadataTopic}-0`), () => {})
  const isSecret = (name: string) => (brokerConfig(name)?.type ?? 'password') === 'password'
  const configs = configsOf(image, 'broker', String(id))
  return new Map([...configs].map(([name, value]) => [name, isSecret(name) ? null : value]))
}

/** Adds one broker, or as many as the cluster lacks for `size`, and returns their IDs. */
export async function growCluster(
  context: Context,
  events: Pick<AdditionEvents, 'onStarted' | 'onVotersChanged'>,
  size?: number,
): Promise<number[]> {
  assertMajority(context, 'no broker was added', (words) => formatLocalCommand(context, words))
  const { ids } = await followAdditions(context, (common) =>
    addBrokers(context, { ...common, ...events }, size),
  )
  warnOfOtherBuilds(context)
  return ids
}

/** Finishes the interrupted additions. The brokers have started, so a failure is only a warning. */
export async function finishGrowing(context: Context): Promise<void> {
  await followAdditions(context, async (events) => ({
    replicated: await finishAdditions(context, events).catch((error) => {
      if (!(error instanceof KafkaError || error instanceof ClusterError)) throw error
      events.warn(error.message.split('\n')[0]!)
      return []
    }),
  }))
}

/** Shows the progress of `work`, and says what is left when it ends, fails or is interrupted. */
async function followAdditions<T extends { readonly replicated: readonly string[] }>(
  context: Context,
  work: (events: FinishingEvents) => Promise<T>,
): Promise<T> {
  const { machine } = context
  const status = new StatusLine(machine)
  const warn = createWarn(context)
  const events: FinishingEvents = {
    readStoredConfigs,
    warn,
    onResuming: (ids) => warn(`finishing the addition of ${nameBrokers(ids)}`),
    onVotersChanged: (voters) => warn(`the metadata quorum now has ${voters.length} voters`),
    onReplicating: () => status.show('replicating the internal topics'),
    beforeMoves: () => warnOfDrifts(context),
  }
  const reportRest = () => {
    status.clear()
    const text = describeAdditions([...listAbandoned(context), ...listClaimed(context)])
    if (text === null) return
    const hasCut = listCutIds(statusOf(context.host, context.home)).length > 0
    const commands = [...(hasCut ? [['fail', '--end']] : []), ['start']].map(
      (words) => `"${formatLocalCommand(context, words)}"`,
    )
    warnAboutData(machine, 'jackdaw', text, `Run ${commands.join(' and then ')} to finish it.`)
  }
  const result = await noticeSignals(() => work(events), reportRest).finally(reportRest)
  if (result.replicated.length > 0)
    machine.stderr.write(`Added replicas to ${joinWords(result.replicated)}.\n`)
  return result
}
