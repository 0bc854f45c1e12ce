/** Refuses an import that a topic's default retention would delete right after the write. */
import { durationText } from '../../../base/duration.ts'
import { momentText } from '../../../base/moment.ts'
import { findHome } from '../../../cluster/home.ts'
import { clusterHost } from '../../../cluster/system-host.ts'
import { isTemporaryCluster } from '../../../cluster/temporary-homes.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { isInSeconds } from '../../../record-json/own-json.ts'
import { suggest } from '../../run/invocation.ts'
import { isEmptyTopic } from './empty-topic.ts'
import type { Job } from './open.ts'
import { createdPartitionsMax, type Expiry } from './preflight.ts'

/** `partition` is the highest one that the write names, or −1. */
export async function refuseExpiredImport(
  job: Job,
  { record, timestamp }: Expiry,
  partition: number,
): Promise<void> {
  const { plan, invocation, wait, doubts } = job
  // `--input jsonl` is how the user confirms such timestamps.
  if (plan.input.format === 'jsonl' && isInSeconds(timestamp)) return
  if (isForTests(job) || !(await isEmptyTopic(wait, { mayBeEmptied: true }))) return

  const { topic, exists, retentionMs, defaultPartitionCount } = await job.readRules()
  const needsMore = partition >= defaultPartitionCount && partition < createdPartitionsMax
  const partitions = needsMore ? ['--partitions', `${partition + 1}`] : []
  const command = exists
    ? ['configs', '--alter', '--topic', topic, '--add-config', 'retention.ms=-1']
    : ['topics', '--create', '--topic', topic, ...partitions, '--config', 'retention.ms=-1']
  const hints = [
    `To keep the records, run "${suggest(command, invocation)}" first.`,
    doubts.find('own JSON')?.advice ?? [],
  ]
  throw new ToolError(
    `the ${record} record is from ${momentText(timestamp)}, but ${exists ? topic : 'a new topic'} deletes records after ${durationText(retentionMs)} (retention.ms), so ${record === 'first' ? 'it' : 'the whole import'} could vanish within minutes. Nothing was sent.`,
    { hint: hints.flat().join('\n') },
  )
}

/** Tests import their fixtures into a temporary cluster, which usually ends before they expire. */
function isForTests({ invocation: { target, machine }, wait }: Job): boolean {
  const { clusterId, brokers } = wait.cluster.cache
  const homes = { selected: findHome(target.options.home, machine.env), env: machine.env }
  return isTemporaryCluster(clusterHost, homes, { clusterId, nodes: [...brokers.values()] })
}
