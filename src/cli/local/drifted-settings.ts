/** Finds where the running local brokers differ in their authorizer or their retention. */
import { capitalize, nameBrokers } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { answeringBrokers, type BrokerProcess } from '../../cluster/brokers.ts'
import { propertiesPath } from '../../cluster/home.ts'
import { skimWritten } from '../../cluster/settings/file.ts'
import {
  findOverrides,
  parseOverrides,
  readRunningOverrides,
} from '../../cluster/settings/overrides.ts'
import {
  type RunningConfigs,
  readRunningConfigs,
  selectSource,
} from '../../inspect/broker-configs.ts'
import { warnAboutData } from '../output/data-warning.ts'
import type { Context } from '../run/context.ts'
import { formatLocalCommand } from './local-command.ts'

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

export interface Drift {
  readonly text: string
  /** Clauses that say how to end it. */
  readonly advice: readonly string[]
}

/** `silent` has the brokers that didn't describe their retention in time. */
export async function findDrifts(
  local: Context,
  timeoutMs: number,
): Promise<{ drifts: Drift[]; silent: number[] }> {
  const running = answeringBrokers(local.host, local.home)
  const brokers = running.filter(({ roles }) => roles.includes('broker'))
  const compared = brokers.length > 1 ? brokers : []
  const names = aspects.flatMap((aspect) => aspect.names)
  const described = await Promise.all(
    running.map(async (broker) => ({
      broker,
      configs: compared.includes(broker)
        ? await readRunningConfigs(broker, timeoutMs, names)
        : null,
    })),
  )
  return {
    drifts: aspects.flatMap((aspect) => compare(local, aspect, described)),
    silent: described.flatMap(({ broker, configs }) =>
      compared.includes(broker) && configs === null ? broker.id : [],
    ),
  }
}

const warningTimeoutMs = 1000
/** One command may start brokers, add others and then move replicas, but it only compares once. */
const checked = new WeakSet<Context['machine']>()

/** Prints the differences, and leaves it to `doctor` to say what couldn't be checked. */
export async function warnOfDrifts(local: Context): Promise<void> {
  const { machine, host, home } = local
  if (checked.has(machine) || answeringBrokers(host, home).length < 2) return
  checked.add(machine)
  const { drifts } = await findDrifts(local, warningTimeoutMs)
  const hints = [...new Set(drifts.flatMap(({ advice }) => advice))].map(
    (clause) => `${capitalize(clause)}.`,
  )
  for (const drift of drifts)
    warnAboutData(machine, 'jackdaw', drift.text, ...(drift === drifts.at(-1) ? hints : []))
}

function compare(
  local: Context,
  { subject, names, read }: Aspect,
  all: readonly Described[],
): Drift[] {
  const known = all.filter((described) => read(described) !== null)
  const groups = [...groupBy(known, (described) => read(described)!.value).values()]
  if (groups.length < 2) return []
  const values = groups.map(
    (group) => `${read(group[0]!)!.text} on ${nameBrokers(group.map(({ broker }) => broker.id))}`,
  )
  const text = `the brokers' ${subject}: ${values.join('; ')}`
  return [{ text, advice: listAdvice(local, names, known) }]
}

function listAdvice(local: Context, names: readonly string[], all: readonly Described[]): string[] {
  const { host, home } = local
  const restart = `run "${formatLocalCommand(local, ['restart'])}"`
  const sources = all.flatMap((described) => describeOtherSources(local, names, described))
  const clauses = sources.map(({ clause }) => clause)
  const written = all.map(({ broker }) => {
    const settings = skimWritten(host, home, broker.id)
    return JSON.stringify(names.map((name) => settings.get(name)?.trim()))
  })
  if (new Set(written).size > 1) {
    const files = propertiesPath(home, 0).replace(/0(?=\.properties$)/, '*')
    return [`make it the same in ${files}, and ${restart}`, ...clauses]
  }
  if (sources.some(({ isDynamic }) => isDynamic)) return clauses
  // A container's broker has no record of its overrides.
  const mayOverride = all.some(({ broker }) => readRunningOverrides(home, broker) === null)
  if (sources.length > 0 || mayOverride)
    return [...clauses, 'stop the brokers, and start them with the same overrides']
  return [`the properties files agree, so ${restart} to apply them`]
}

/** These take precedence over the file. */
function describeOtherSources(
  local: Context,
  names: readonly string[],
  { broker: { id }, configs }: Described,
): { clause: string; isDynamic: boolean }[] {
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
    const isDynamic = dynamic.has(name)
    const source = isDynamic
      ? `a dynamic config, which "${removal}" removes`
      : 'an --override, which a restart keeps'
    return isDynamic || overrides.has(name)
      ? { clause: `broker ${id} has ${source}`, isDynamic }
      : []
  })
}
