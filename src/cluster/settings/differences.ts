/** Compares the settings of a home's brokers with each other, and with their files. */

import { withDefaults } from '../../broker/configs/jackdaw-configs.ts'
import { findWrittenSize } from '../../broker/configs/sized-configs.ts'
import { runningProcess } from '../brokers.ts'
import { certificatePath } from '../home.ts'
import type { LocalCluster } from '../local-cluster.ts'
import type { Settings } from './file.ts'
import { isIdentifying } from './new-broker.ts'
import {
  findOverrides,
  type OverridesByBroker,
  readRunningOverrides,
  readSettings,
} from './overrides.ts'
import { isSizedTimeout } from './template.ts'

type Values = ReadonlyMap<string, string | null>

/** A broken line can turn part of a secret into a name. */
export const isConfigName = (name: string): boolean =>
  /^([a-z]+(\.[a-z\d_-]+)+|listeners)$/.test(name)

export const isReplication = (name: string): boolean =>
  /\.(topic|log)\.(replication\.factor|min\.isr)$/.test(name)

/** A running broker only gets these at its next start. */
const followsSize = (name: string): boolean => isSizedTimeout(name) || isReplication(name)

/** The static configs of a running broker that neither its file nor Jackdaw explains. */
export function omitWritten(
  described: Values,
  written: Settings,
  isSame: (line: string, value: string) => boolean,
): Values {
  const lines = withDefaults(written)
  const isSized = findWrittenSize(described) !== undefined
  return new Map(
    [...described].filter(([name, value]) => {
      if (name.startsWith('jackdaw.') || (isSized && isReplication(name))) return false
      // The super users are described in sorted order.
      const line =
        name === 'super.users'
          ? lines
              .get(name)
              ?.split(/\s*;\s*/)
              .filter(Boolean)
              .sort()
              .join(';')
          : lines.get(name)
      return line === undefined || !(value === null || line.includes('${') || isSame(line, value))
    }),
  )
}

/**
 * Compares the files and overrides of all brokers, which include secrets, and what the running ones
 * have `described`, which includes dynamic configs. Returns only names. `recovered` has the
 * overrides that were worked out for brokers without a record of them.
 */
export function listDifferences(
  { host, home }: LocalCluster,
  ids: readonly number[],
  described: ReadonlyMap<number, Values>,
  recovered: OverridesByBroker = new Map(),
): string[] {
  // A file says nothing about a broker whose overrides are unknown, such as a container's.
  const configured = ids.flatMap((id) => {
    const broker = runningProcess(host, home, id)
    const overrides =
      recovered.get(id) ??
      (broker ? readRunningOverrides(home, broker) : findOverrides(host, home, id))
    return overrides === null ? [] : [[id, readSettings(host, home, id, overrides)] as const]
  })
  const compare = (brokers: (readonly [number, Values])[]) =>
    [...new Set(brokers.flatMap(([, values]) => [...values.keys()]))].filter((name) => {
      const values = brokers.map(([id, settings]) => {
        const value = settings.get(name)
        if (value === certificatePath(home, id)) return 'its own certificate'
        return value && (name.endsWith('listeners') ? value.replace(/:\d+|\s/g, '') : value.trim())
      })
      return new Set(values).size > 1
    })
  const names = [
    ...compare(configured),
    ...compare([...described]).filter((name) => !followsSize(name) && !name.startsWith('jackdaw.')),
  ]
  return [...new Set(names)].filter((name) => isConfigName(name) && !isIdentifying(name)).sort()
}
