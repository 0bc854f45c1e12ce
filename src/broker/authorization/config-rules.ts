/** Who may see and change configurations, by the type of their resource. */

import { repeated } from '../../base/repeated.ts'
import { checkChanges, configReasons } from '../../metadata/alter-configs.ts'
import type { Access } from '../../metadata/authorizer.ts'
import { attempt, fault } from '../../metadata/faults.ts'
import { type AclOperation, type AclResourceType, clusterResource } from '../../protocol/acls.ts'
import { describeConfigs } from '../../protocol/apis/describe-configs.ts'
import { incrementalAlterConfigs } from '../../protocol/apis/incremental-alter-configs.ts'
import { resourceTypes } from '../../protocol/configs/resource-types.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import { errorFor, forEach, type Rule } from './rule.ts'

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

/** Topics and groups have their own entries, and everything else belongs to the cluster. */
const aclTypes: ReadonlyMap<number, AclResourceType> = new Map<number, AclResourceType>([
  [resourceTypes.topic, 'TOPIC'],
  [resourceTypes.group, 'GROUP'],
  [resourceTypes.broker, 'CLUSTER'],
  [resourceTypes.brokerLogger, 'CLUSTER'],
  [resourceTypes.clientMetrics, 'CLUSTER'],
])

function findError(
  access: Access,
  operation: AclOperation,
  { resourceType, resourceName }: Resource,
): ErrorName | null {
  const type = aclTypes.get(resourceType)
  if (type === undefined) return 'INVALID_REQUEST'
  const name = type === 'CLUSTER' ? clusterResource : resourceName
  return access.allows(operation, type, name) ? null : errorFor[type]
}

const refuse = ({ resourceType, resourceName }: Resource, error: ErrorName, message?: string) => ({
  resourceType,
  resourceName,
  ...fault(error, message),
})

export const mayDescribeConfigs: Rule<typeof describeConfigs> = forEach(
  describeConfigs,
  { list: 'resources', results: 'results' },
  {
    errorOf: (resource, { access }) => findError(access, 'DESCRIBE_CONFIGS', resource),
    refused: (resource, error) => ({ ...refuse(resource, error), configs: [] }),
  },
)

type AlteredResource = RequestOf<typeof incrementalAlterConfigs>['resources'][number]

const toKey = ({ resourceType, resourceName }: Resource): string =>
  `${resourceType} ${resourceName}`

/** AlterConfigs has the same fields for its resources and results. */
export const mayAlterConfigs: Rule<typeof incrementalAlterConfigs> = (asked) => {
  const repeatedKeys = repeated(asked.request.resources.map(toKey))
  /** Why the resource is malformed, which takes precedence over a refusal. */
  const explainInvalid = (resource: AlteredResource): string | null => {
    if (repeatedKeys.has(toKey(resource))) return configReasons.repeated
    const { resourceType, configs } = resource
    const { errorMessage } = attempt(() => checkChanges(configs))
    return (
      errorMessage ?? (aclTypes.has(resourceType) ? null : configReasons.unknownType(resourceType))
    )
  }
  return forEach(
    incrementalAlterConfigs,
    { list: 'resources', results: 'responses', position: 'in-place' },
    {
      errorOf: (resource, { access }) =>
        explainInvalid(resource) === null
          ? findError(access, 'ALTER_CONFIGS', resource)
          : 'INVALID_REQUEST',
      refused: (resource, error) => refuse(resource, error, explainInvalid(resource) ?? undefined),
    },
  )(asked)
}
