/** Compares the overrides of a start with the settings of the brokers that are running already. */
import { joinWords, nameBrokers } from '../../base/format.ts'
import { ownListeners } from '../../cluster/addresses.ts'
import { type BrokerProcess, ClusterError, statusOf } from '../../cluster/brokers.ts'
import { isIdentifying } from '../../cluster/settings/new-broker.ts'
import {
  type Overrides,
  ownConfigs,
  parseOverrides,
  readRunningSettings,
} from '../../cluster/settings/overrides.ts'
import { brokerConfig } from '../../protocol/configs/effective.ts'
import { type Config, own, parseConfig } from '../../protocol/configs.ts'
import type { Context } from '../run/context.ts'
import { formatLocalCommand } from './local-command.ts'

/**
 * Throws if one of `ids` is running with other values, which it doesn't print because they may be
 * secret. Returns whether that's unknown for one, such as a container's.
 */
export function checkOverrides(
  context: Context,
  overrides: Overrides,
  { all, ids }: Record<'all' | 'ids', readonly number[]>,
): boolean {
  const running = statusOf(context.host, context.home).flatMap(({ id, brokerProcess }) =>
    ids.includes(id) && brokerProcess && brokerProcess.state !== 'stopping' ? brokerProcess : [],
  )
  const unmet = running.map((broker) => {
    const index = all.indexOf(broker.id)
    const mayBeAdded = index > 0 && ids.length > 1
    return listUnmet(context, broker, ownListeners(overrides, index), { mayBeAdded })
  })
  const differing = running.filter((_, index) => unmet[index]?.length).map(({ id }) => id)
  if (differing.length === 0) return unmet.includes(null)
  const names = joinWords([...new Set(unmet.flatMap((some) => some ?? []))])
  const stop = formatLocalCommand(context, ['stop', ...differing.map(String)])
  throw new ClusterError(
    `--override can't change ${names} on the running ${nameBrokers(differing)}\n` +
      `Run "${stop}", then start again with all the overrides that you need.`,
  )
}

/** Null if the broker's overrides are unknown. An added broker has its own ports and identity. */
function listUnmet(
  { host, home }: Context,
  broker: BrokerProcess,
  wanted: Overrides,
  { mayBeAdded }: { mayBeAdded: boolean },
): string[] | null {
  const running = readRunningSettings(host, home, broker)
  if (running === null) return null
  return [...parseOverrides(wanted)].flatMap(([name, text]) => {
    if (mayBeAdded && isIdentifying(name)) return []
    // A temporary cluster records the port that it got for port 0.
    const hasOwnPorts = name.endsWith('listeners') && (mayBeAdded || /:0\s*(,|$)/.test(text))
    const [one, other] = [text, running.get(name)].map((value) =>
      normalize(name, hasOwnPorts ? value?.replace(/:\d+\s*(?=,|$)/g, '') : value),
    )
    return one === other ? [] : name
  })
}

/** A text that doesn't parse, such as `${env:NAME}`, stands for itself. */
function normalize(name: string, text: string | undefined): string | undefined {
  const config: Config<unknown> | undefined = brokerConfig(name) ?? own(ownConfigs, name)
  if (config === undefined) return text
  if (text === undefined) return String(config.default ?? '')
  const parsed = parseConfig(config, text)
  return parsed.ok ? String(parsed.value) : text
}
