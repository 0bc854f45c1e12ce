import type { LocalCluster } from '../local-cluster.ts'
import { certificatePath } from '../secure.ts'
import { isIdentifying } from './new-broker.ts'
import { findOverrides, readSettings } from './overrides.ts'
import { isSizedTimeout } from './template.ts'

type Values = ReadonlyMap<string, string | null>

/** A broken line can turn part of a secret into a name. */
const isConfigName = (name: string): boolean => /^([a-z]+(\.[a-z\d_-]+)+|listeners)$/.test(name)

/** A running broker only gets these at its next start. */
const followsSize = (name: string): boolean =>
  isSizedTimeout(name) || /\.(topic|log)\.(replication\.factor|min\.isr)$/.test(name)

/**
 * Compares the files and overrides of all brokers, which include secrets, and what the running ones
 * have `described`, which includes dynamic configs. Returns only names.
 */
export function listDifferences(
  { host, home }: LocalCluster,
  ids: readonly number[],
  described: ReadonlyMap<number, Values>,
): string[] {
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
    ...compare(ids.map((id) => [id, readSettings(host, home, id, findOverrides(host, home, id))])),
    ...compare([...described]).filter((name) => !followsSize(name) && !name.startsWith('jackdaw.')),
  ]
  return [...new Set(names)].filter((name) => isConfigName(name) && !isIdentifying(name)).sort()
}
