/** The replication of the coordinators' topics, where it follows the size of a local cluster. */
import { dirname } from 'node:path'
import { parsePropertiesFile } from '../../base/properties.ts'
import { readText } from '../../host/lock-mark.ts'
import { namesIn } from '../../host/user.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { ownReplicasMax } from '../../protocol/names.ts'

const offsetsFactor = 'offsets.topic.replication.factor'

/** The three lines that Jackdaw writes. Without them, a broker would ask for three replicas. */
export function listSizedLines(brokers: number): [name: string, value: number][] {
  const replicas = Math.min(ownReplicasMax, brokers)
  return [
    [offsetsFactor, replicas],
    ['transaction.state.log.replication.factor', replicas],
    ['transaction.state.log.min.isr', Math.max(1, replicas - 1)],
  ]
}

/** The size for which Jackdaw wrote these lines. Undefined if their values are the user's. */
export const findWrittenSize = (written: ReadonlyMap<string, string | null>): number | undefined =>
  [1, 2, 3].find((size) =>
    listSizedLines(size).every(([name, value]) => Number(written.get(name)) === value),
  )

/** Jackdaw's values for this size, without the configs that the user has chosen. */
export function chooseSizedConfigs(
  written: Properties,
  overrides: Properties,
  brokers: number,
): Map<string, number> {
  const lines = findWrittenSize(written) === undefined ? [] : listSizedLines(brokers)
  const configs = new Map(lines.filter(([name]) => !overrides.has(name)))
  for (const [name, value] of [...configs]) {
    const ofShares = name.replace('transaction.state.log', 'share.coordinator.state.topic')
    if (!written.has(ofShares) && !overrides.has(ofShares)) configs.set(ofShares, value)
  }
  return configs
}

/** Takes the number of registered brokers, which includes the stopped ones. */
export type SizedConfigs = (registered: number) => ReadonlyMap<string, number>

/** These configs are read-only, so a broker works them out when it creates a topic. */
export function followHomeSize(
  path: string,
  written: Properties,
  overrides: Properties,
): SizedConfigs {
  const hasOutsideNodes = ['voters', 'bootstrap.servers']
    .map((name) => `controller.quorum.${name}`)
    .some((name) => overrides.get(name) ?? written.get(name))
  return (registered) => {
    // During a cluster's first start, the file also counts the brokers that are yet to register.
    const planned = findWrittenSize(parsePropertiesFile(readText(path), path)) ?? 1
    const files = namesIn(dirname(path)).filter((name) => /^broker-\d+\.properties$/.test(name))
    const inHome = Math.min(Math.max(registered, planned), files.length || 1)
    return chooseSizedConfigs(written, overrides, hasOutsideNodes ? planned : inHome)
  }
}
