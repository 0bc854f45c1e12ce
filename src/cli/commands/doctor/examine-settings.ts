/** Warns about settings of the local cluster that have drifted in a way that costs data or access. */
import { joinWords, nameBrokers } from '../../../base/format.ts'
import { groupBy } from '../../../base/group-by.ts'
import { describeConfigs } from '../../../client/admin/configs.ts'
import { answeringBrokers, type BrokerProcess } from '../../../cluster/brokers.ts'
import { propertiesPath } from '../../../cluster/home.ts'
import { findOverrides, parseOverrides } from '../../../cluster/settings/overrides.ts'
import {
  askBroker,
  type RunningConfigs,
  readRunningConfigs,
  selectSource,
} from '../../../inspect/broker-configs.ts'
import type { Finding } from '../../connect/reachability.ts'
import { formatLocalCommand } from '../../local/local-command.ts'
import type { Context } from '../../run/context.ts'

const timeoutMs = 3000

interface Described {
  readonly broker: BrokerProcess
  readonly configs: RunningConfigs | null
}

interface Aspect {
  readonly subject: string
  /** The configs that decide it. */
  readonly names: readonly string[]
  /** Equal `value`s have the same effect. Null if it's unknown, or doesn't apply. */
  read(described: Described): { readonly value: unknown; readonly text: string } | null
}

/** In the order of their precedence. */
const retentionUnitsMs = new Map([
  ['log.retention.ms', 1],
  ['log.retention.minutes', 60_000],
  ['log.retention.hours', 3_600_000],
])

const ofAuthorizer = (
  name: string,
  read: (authorizer: BrokerProcess['authorizer']) => string | undefined,
): Aspect => ({
  subject: 'authorizers differ',
  names: [name],
  read({ broker }) {
    const text = read(broker.authorizer)
    return text === undefined ? null : { value: text, text }
  },
})

const ofRetention = (...names: string[]): Aspect => ({
  subject: 'retention differs',
  names,
  read({ configs }) {
    const name = names.find((candidate) => typeof configs?.get(candidate)?.value === 'string')
    if (name === undefined) return null
    const text = configs!.get(name)!.value!
    const limit = Math.max(-1, Number(text) * (retentionUnitsMs.get(name) ?? 1))
    return {
      value: Number.isNaN(limit) ? text.split(',').sort().join() : limit,
      text: `${name}=${text}`,
    }
  },
})

const aspects: readonly Aspect[] = [
  ofAuthorizer('authorizer.class.name', (found) =>
    found ? 'authorizer.class.name is set' : 'no ACL applies',
  ),
  ofAuthorizer(
    'super.users',
    (found) => found && `super.users=${found.superUsers.toSorted().join(';')}`,
  ),
  ofAuthorizer(
    'allow.everyone.if.no.acl.found',
    (found) => found && `allow.everyone.if.no.acl.found=${found.allowsWithoutAcl}`,
  ),
  ofRetention(...retentionUnitsMs.keys()),
  ofRetention('log.retention.bytes'),
  ofRetention('log.cleanup.policy'),
  ofRetention('offsets.retention.minutes'),
]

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
  const running = answeringBrokers(local.host, local.home)
  const brokers = running.filter(({ roles }) => roles.includes('broker'))
  const compared = brokers.length > 1 ? brokers : []
  const [ofTopics, ...described] = await Promise.all([
    brokers[0] ? examineCoordinatorTopics(local, brokers[0]) : [],
    ...running.map(async (broker) => ({
      broker,
      configs: compared.includes(broker) ? await readRunningConfigs(broker, timeoutMs) : null,
    })),
  ])
  const silent = described.flatMap(({ broker, configs }) =>
    compared.includes(broker) && configs === null ? broker.id : [],
  )
  const unknown = [
    ...(silent.length > 0 ? [`the retention of ${nameBrokers(silent)}`] : []),
    ...(ofTopics === null ? ["the internal topics' configs"] : []),
  ]
  return {
    drifts: [
      ...aspects.flatMap((aspect) => compare(local, aspect, described)),
      ...(ofTopics ?? []),
    ],
    gaps: unknown.length > 0 ? [warning(`couldn't check ${joinWords(unknown)}`)] : [],
  }
}

function compare(
  local: Context,
  { subject, names, read }: Aspect,
  all: readonly Described[],
): Finding[] {
  const known = all.filter((described) => read(described) !== null)
  const groups = [...groupBy(known, (described) => read(described)!.value).values()]
  if (groups.length < 2) return []
  const values = groups.map(
    (group) => `${read(group[0]!)!.text} on ${nameBrokers(group.map(({ broker }) => broker.id))}`,
  )
  const files = propertiesPath(local.home, 0).replace(/0(?=\.properties$)/, '*')
  const advice = [
    `make it the same in ${files}, and run "${formatLocalCommand(local, ['restart'])}"`,
    ...known.flatMap((described) => describeOtherSources(local, names, described)),
  ]
  return [warning(`the brokers' ${subject}: ${values.join('; ')}`, advice.join('; '))]
}

/** These take precedence over the file. */
function describeOtherSources(
  local: Context,
  names: readonly string[],
  { broker: { id }, configs }: Described,
): string[] {
  const dynamic = selectSource(configs ?? new Map(), 'DYNAMIC_BROKER_CONFIG')
  const overrides = parseOverrides(findOverrides(local.host, local.home, id))
  return names.flatMap((name) => {
    const removal = formatLocalCommand(local, [
      'configs',
      '--alter',
      '--broker',
      `${id}`,
      '--delete-config',
      name,
    ])
    if (dynamic.has(name)) return `broker ${id} has a dynamic config, which "${removal}" removes`
    return overrides.has(name) ? `broker ${id} has an --override, which a restart keeps` : []
  })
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
