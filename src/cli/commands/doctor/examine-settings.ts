/** Warns about settings of the local cluster that have drifted in a way that costs data or access. */
import { joinWords, nameBrokers } from '../../../base/format.ts'
import { describeConfigs } from '../../../client/admin/configs.ts'
import { answeringBrokers, type BrokerProcess } from '../../../cluster/brokers.ts'
import { askBroker } from '../../../inspect/broker-configs.ts'
import type { Finding } from '../../connect/reachability.ts'
import { findDrifts } from '../../local/drifted-settings.ts'
import { formatLocalCommand } from '../../local/local-command.ts'
import type { Context } from '../../run/context.ts'

const timeoutMs = 3000

const warning = (text: string, advice?: string): Finding => ({
  verdict: 'good',
  isWarning: true,
  text,
  ...(advice && { advice }),
})

/** `drifts` are facts, and `gaps` say what couldn't be checked. */
export async function examineSettings(
  local: Context,
): Promise<{ drifts: Finding[]; gaps: Finding[] }> {
  const broker = answeringBrokers(local.host, local.home).find(({ roles }) =>
    roles.includes('broker'),
  )
  const [ofTopics, { drifts, silent }] = await Promise.all([
    broker ? examineCoordinatorTopics(local, broker) : [],
    findDrifts(local, timeoutMs),
  ])
  const unknown = [
    ...(silent.length > 0 ? [`the retention of ${nameBrokers(silent)}`] : []),
    ...(ofTopics === null ? ["the internal topics' configs"] : []),
  ]
  return {
    drifts: [
      ...drifts.map(({ text, advice }) => warning(text, advice.join('; '))),
      ...(ofTopics ?? []),
    ],
    gaps: unknown.length > 0 ? [warning(`couldn't check ${joinWords(unknown)}`)] : [],
  }
}

/** The share coordinator deletes its old records itself, so its topic has no retention instead. */
const required = [
  { topic: '__consumer_offsets', name: 'cleanup.policy', value: 'compact' },
  { topic: '__transaction_state', name: 'cleanup.policy', value: 'compact' },
  { topic: '__share_group_state', name: 'retention.ms', value: '-1' },
]

function examineCoordinatorTopics(
  local: Context,
  broker: BrokerProcess,
): Promise<Finding[] | null> {
  return askBroker(broker, timeoutMs, async (cluster) => {
    const resources = required.map(({ topic }) => ({ type: 'topic', name: topic }) as const)
    const results = await describeConfigs(cluster, resources, {
      names: ['cleanup.policy', 'retention.ms'],
    })
    return required.flatMap(({ topic, name, value }, index) => {
      const result = results.get(resources[index]!)!
      if (!result.ok && result.error.error === 'UNKNOWN_TOPIC_OR_PARTITION') return []
      if (!result.ok) throw result.error
      const found = result.value.find((entry) => entry.name === name)?.value
      if (found === value) return []
      const fault = found === 'delete' ? "isn't compacted" : `has ${name}=${found}`
      const command = formatLocalCommand(local, [
        'topics',
        'alter',
        topic,
        '--config',
        `${name}=${value}`,
      ])
      return warning(`${topic} ${fault}, so its coordinator's state can expire`, `run "${command}"`)
    })
  })
}
