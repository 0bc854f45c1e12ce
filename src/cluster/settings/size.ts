/** Keeps what Jackdaw chose for the size of a cluster in step with that size. */
import { withDefaults } from '../../broker/configs/jackdaw-configs.ts'
import { chooseSizedConfigs } from '../../broker/configs/sized-configs.ts'
import { brokerIds } from '../brokers.ts'
import type { LocalCluster } from '../local-cluster.ts'
import { editFile, readWritten } from './file.ts'
import { findOverrides, parseOverrides, readSettings } from './overrides.ts'
import { resizeText } from './template.ts'

/** The nodes that can hold replicas, whether they run or not. */
export const listDataBrokers = ({ host, home }: LocalCluster): number[] =>
  brokerIds(host, home).filter((id) => {
    const roles = readSettings(host, home, id, findOverrides(host, home, id)).get('process.roles')
    return roles?.includes('broker') ?? true
  })

export function resizeFiles(local: LocalCluster): void {
  const { host, home } = local
  const size = listDataBrokers(local).length || 1
  for (const id of brokerIds(host, home)) {
    const overrides = parseOverrides(findOverrides(host, home, id))
    editFile(host, home, id, (text) => resizeText(text, size, overrides))
  }
}

/** How a broker would create a coordinator's topic in a cluster of this size. */
export interface Replication {
  readonly factorConfig: string
  readonly factor: number
  /** Undefined if the topic has none, or if the user has chosen it. */
  readonly minInSync: number | undefined
}

const configPrefixes = {
  __consumer_offsets: 'offsets.topic',
  __transaction_state: 'transaction.state.log',
  __share_group_state: 'share.coordinator.state.topic',
}
const kafkaFactor = 3

/** By topic. */
export function chooseReplication(
  { host, home }: LocalCluster,
  id: number,
  size: number,
): Map<string, Replication> {
  const written = readWritten(host, home, id)
  const overrides = parseOverrides(findOverrides(host, home, id))
  const sized = chooseSizedConfigs(written, overrides, size)
  const settings = withDefaults(new Map([...written, ...overrides]))
  return new Map(
    Object.entries(configPrefixes).map(([topic, prefix]) => {
      const factorConfig = `${prefix}.replication.factor`
      // A `${…}` reference is only known to the broker, so it asks for no further replica.
      const factor =
        sized.get(factorConfig) ?? (Number(settings.get(factorConfig) ?? kafkaFactor) || 1)
      return [topic, { factorConfig, factor, minInSync: sized.get(`${prefix}.min.isr`) }]
    }),
  )
}
