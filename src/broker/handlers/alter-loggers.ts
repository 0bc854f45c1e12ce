/** IncrementalAlterConfigs for a node's own loggers (KIP-412). The controller isn't involved. */
import { attempt, type Fault, refuse } from '../../metadata/faults.ts'
import { clusterResource } from '../../protocol/acls.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import type { Broker } from '../broker.ts'
import { type Loggers, rootLogger } from '../loggers.ts'
import { type Call, isOnControllerListener } from './handler.ts'

interface Change {
  readonly name: string
  readonly configOperation: number
  readonly value: string | null
}

/** In the order of their numbers in AlterConfigOp. */
const operations = ['SET', 'DELETE', 'APPEND', 'SUBTRACT']
const validLevels = ['DEBUG', 'ERROR', 'FATAL', 'INFO', 'TRACE', 'WARN']

export function alterLoggers(
  { id, loggers, quorum }: Broker,
  { resourceName, configs }: { resourceName: string; configs: readonly Change[] },
  { call, validateOnly }: { call: Call; validateOnly: boolean },
): Fault {
  return attempt(() => {
    const { access } = call
    const operation = isOnControllerListener(call) ? 'CLUSTER_ACTION' : 'ALTER_CONFIGS'
    // A controller listener opens before the node has all ACLs.
    if (access && !(quorum.hasCaughtUp && access.allows(operation, 'CLUSTER', clusterResource))) {
      refuse('CLUSTER_AUTHORIZATION_FAILED', errorTexts.CLUSTER_AUTHORIZATION_FAILED)
    }
    if (!/^[+-]?\d+$/.test(resourceName)) {
      refuse('INVALID_REQUEST', `Node id must be an integer, but it is: ${resourceName}`)
    }
    const wantedId = Number(resourceName)
    if (wantedId !== id) {
      refuse('INVALID_REQUEST', `Unexpected node id. Expected ${id}, but received ${wantedId}`)
    }
    const changes = configs.map((change) => [change.name, parseLevel(loggers, change)] as const)
    if (!validateOnly) for (const [name, level] of changes) loggers.setLevel(name, level)
  })
}

/** Null: the change removes the logger's level. */
function parseLevel(loggers: Loggers, { name, configOperation, value }: Change): string | null {
  const operation = operations[configOperation]
  if (operation !== 'SET' && operation !== 'DELETE') {
    const what = operation ? `${operation} operation` : `Unknown operation type ${configOperation}`
    refuse('INVALID_REQUEST', `${what} is not allowed for the BROKER_LOGGER resource`)
  }
  if (!loggers.has(name)) refuse('INVALID_CONFIG', `Logger ${name} does not exist!`)
  if (operation === 'DELETE') {
    if (name !== rootLogger) return null
    refuse('INVALID_REQUEST', `Removing the log level of the ${rootLogger} logger is not allowed`)
  }
  if (value !== null && validLevels.includes(value)) return value
  return refuse(
    'INVALID_CONFIG',
    `Cannot set the log level of ${name} to ${value} as it is not a supported log level. Valid log levels are ${validLevels.join(', ')}`,
  )
}
