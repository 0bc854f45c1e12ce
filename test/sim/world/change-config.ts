import { incrementalAlterConfigs } from '../../../src/protocol/apis/incremental-alter-configs.ts'
import { resourceTypes } from '../../../src/protocol/configs/resource-types.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import type { ClusterWorld } from './world.ts'

export interface ConfigChange {
  /** The node whose configuration or logger changes. */
  readonly id: number
  readonly name: string
  readonly value: string
  readonly type?: 'broker' | 'brokerLogger'
  /** The number of an AlterConfigOp. By default, SET. */
  readonly operation?: number
}

/** Sends the change to one node, and returns the error with its message. */
export async function changeConfig(
  world: ClusterWorld,
  nodeId: number,
  { id, name, value, type = 'broker', operation = 0 }: ConfigChange,
  port = 9092,
): Promise<[string, string | null]> {
  const configs = [{ name, value, configOperation: operation }]
  const resources = [{ resourceType: resourceTypes[type], resourceName: String(id), configs }]
  const request = { resources, validateOnly: false }
  const { responses } = await ask(world, nodeId, incrementalAlterConfigs, request, { port })
  return [errorName(responses[0]!.errorCode), responses[0]!.errorMessage]
}
