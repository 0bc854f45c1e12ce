/** The rules for dynamic configurations of one broker or of all brokers (KIP-226, KIP-966). */

import { isCalendarDay } from '../base/moment.ts'
import { connectionOverridesFault } from '../protocol/configs/connection-overrides.ts'
import { BrokerConfigs, brokerConfig } from '../protocol/configs/effective.ts'
import { keepBeforeConfig } from '../protocol/configs/keep-before.ts'
import { parseConfig } from '../protocol/configs.ts'
import type { Step } from './controller-state.ts'
import { refuse } from './faults.ts'
import { recordVersions } from './features.ts'
import { configsOf, elrEnabled } from './image.ts'
import { threadCountFault } from './thread-count-rules.ts'

const minInSync = 'min.insync.replicas'
const perListener = /^listener\.name\./
/**
 * The configurations that a listener can reload while it runs (SslConfigs.RECONFIGURABLE_CONFIGS).
 */
const keyMaterial =
  /^ssl\.(keystore\.(type|location|password|key|certificate\.chain)|key\.password|truststore\.(type|location|password|certificates))$/

export function checkBrokerConfigs(
  step: Step,
  resourceName: string,
  wanted: ReadonlyMap<string, string | null>,
  result: ReadonlyMap<string, string>,
): void {
  const { image } = step
  const names = [...result.keys()]
  const forOne = resourceName !== ''
  const mode = (name: string) => brokerConfig(name)?.updateMode
  const faulty = (which: (name: string) => boolean, message: string) => {
    const found = names.filter(which)
    if (found.length > 0) refuse('INVALID_REQUEST', `${message}: [${found.join(', ')}]`)
  }
  faulty((name) => mode(name) === 'read-only', 'Cannot update these configs dynamically')
  faulty(
    (name) => keyMaterial.test(name),
    'These security configs can be dynamically updated only per-listener using the listener prefix',
  )
  for (const [name, text] of result) {
    const config = brokerConfig(name)
    const parsed = config === undefined ? undefined : parseConfig(config, text)
    if (parsed?.ok === false) refuse('INVALID_REQUEST', parsed.message)
  }
  // A value that an earlier release stored must not block other changes.
  const keepBefore = wanted.get(keepBeforeConfig)
  if (typeof keepBefore === 'string' && !isTime(keepBefore)) {
    refuse(
      'INVALID_CONFIG',
      `${keepBeforeConfig} must be a time such as 2026-03-01T09:00:00Z, not "${keepBefore}". To turn it off, delete the config.`,
    )
  }
  const overrides = connectionOverridesFault(result.get('max.connections.per.ip.overrides') ?? '')
  if (overrides !== null) refuse('INVALID_REQUEST', overrides)
  if (!forOne) {
    faulty(
      (name) => mode(name) === 'per-broker' || perListener.test(name),
      'Cannot update these configs at default cluster level, broker id must be specified',
    )
  }
  const threads = threadCountFault(...beforeAndAfter(step, resourceName, result))
  if (threads !== null) refuse('INVALID_REQUEST', threads)
  if (wanted.has('cordoned.log.dirs') && !recordVersions(image).cordons) {
    refuse(
      'INVALID_CONFIG',
      'The cordoned.log.dirs configuration value cannot be set because it requires metadata.version >= 4.3-IV0',
    )
  }
  if (!elrEnabled(image) || !wanted.has(minInSync)) return
  if (forOne) {
    refuse(
      'INVALID_CONFIG',
      'Broker-level min.insync.replicas cannot be altered while ELR is enabled.',
    )
  }
  if (wanted.get(minInSync) === null) {
    refuse(
      'INVALID_CONFIG',
      'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.',
    )
  }
}

/**
 * The configurations of the broker in question. For the cluster-wide default, those of this
 * controller.
 */
function beforeAndAfter(
  { controller: { settings }, image }: Step,
  resourceName: string,
  result: ReadonlyMap<string, string>,
): [BrokerConfigs, BrokerConfigs] {
  const { fixed, nodeId } = settings
  const id = resourceName === '' ? String(nodeId) : resourceName
  const now = {
    fixed,
    clusterDefault: configsOf(image, 'broker', ''),
    broker: configsOf(image, 'broker', id),
  }
  const then = resourceName === '' ? { clusterDefault: result } : { broker: result }
  return [new BrokerConfigs(now), new BrokerConfigs({ ...now, ...then })]
}

function isTime(text: string): boolean {
  const [, year, month, day] = /^(\d{4})-(\d\d?)-(\d\d?)/.exec(text) ?? []
  const hasRealDay = year === undefined || isCalendarDay(Number(year), Number(month), Number(day))
  return hasRealDay && !Number.isNaN(Date.parse(text))
}
