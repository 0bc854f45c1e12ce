/** Compares the overrides of a start with the settings of the brokers that are running already. */
import { joinWords, nameBrokers } from '../base/format.ts'
import { normalizeValue } from '../broker/configs/normalize-value.ts'
import { ownListeners } from './addresses.ts'
import { type BrokerProcess, ClusterError, statusOf } from './brokers.ts'
import type { LocalCluster } from './local-cluster.ts'
import { isIdentifying } from './settings/new-broker.ts'
import {
  type Overrides,
  parseOverrides,
  readRunningOverrides,
  readRunningSettings,
} from './settings/overrides.ts'
import { ownArguments } from './start.ts'

/**
 * Throws if one of `ids` is running with other values, which it doesn't print because they may be
 * secret. Returns whether that's unknown for one, such as a container's.
 */
export function checkOverrides(
  cluster: LocalCluster,
  overrides: Overrides,
  { all, ids }: Record<'all' | 'ids', readonly number[]>,
  formatCommand: (words: readonly string[]) => string,
): boolean {
  const running = statusOf(cluster.host, cluster.home).flatMap(({ id, brokerProcess }) =>
    ids.includes(id) && brokerProcess && brokerProcess.state !== 'stopping' ? brokerProcess : [],
  )
  const unmet = running.map((broker) => {
    const index = all.indexOf(broker.id)
    const mayBeAdded = index > 0 && ids.includes(all[0]!)
    return listUnmet(cluster, broker, ownListeners(overrides, index), { mayBeAdded })
  })
  const differing = running.filter((_, index) => unmet[index]?.length).map(({ id }) => id)
  if (differing.length === 0) return unmet.includes(null)
  const names = joinWords([...new Set(unmet.flatMap((some) => some ?? []))])
  const stop = formatCommand(['stop', ...differing.map(String)])
  throw new ClusterError(
    `--override can't change ${names} on the running ${nameBrokers(differing)}\n` +
      `Run "${stop}", then start again with all the overrides that you need.`,
  )
}

/** Null if the broker's overrides are unknown. An added broker has its own ports and identity. */
function listUnmet(
  { host, home }: LocalCluster,
  broker: BrokerProcess,
  wanted: Overrides,
  { mayBeAdded }: { mayBeAdded: boolean },
): string[] | null {
  const settings = readRunningSettings(host, home, broker)
  if (settings === null) return null
  // The fixed arguments of every broker replace its file's values, but not its overrides.
  const fixed = ownArguments(host, home, broker.id).filter(
    (_, at, all) => all[at - 1] === '--override',
  )
  const overrides = parseOverrides([...fixed, ...(readRunningOverrides(home, broker) ?? [])])
  const running = new Map([...settings, ...overrides])
  return [...parseOverrides(wanted)].flatMap(([name, text]) => {
    if (mayBeAdded && isIdentifying(name)) return []
    // A temporary cluster records the port that it got for port 0.
    const hasOwnPorts = name.endsWith('listeners') && (mayBeAdded || /:0\s*(,|$)/.test(text))
    const [one, other] = [text, running.get(name)].map((value) =>
      normalizeValue(name, hasOwnPorts ? value?.replace(/:\d+\s*(?=,|$)/g, '') : value),
    )
    return one === other ? [] : name
  })
}
