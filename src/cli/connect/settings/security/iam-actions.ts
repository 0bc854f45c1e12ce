/** The IAM actions that MSK requires instead of Kafka's ACLs. */
import { code } from '../../../../protocol/errors.ts'

/** For each kind of refusal, the action of the first row that matches the API's name. */
const actions = new Map<number, readonly (readonly [api: RegExp, action: string])[]>([
  [
    code('TOPIC_AUTHORIZATION_FAILED'),
    [
      [/^(Produce|AddPartitionsToTxn)$/, 'WriteData'],
      [/^(Share)?Fetch$|OffsetCommit$|^(OffsetDelete|DescribeProducers|ShareAck.*)$/, 'ReadData'],
      [/^CreateTopics$/, 'CreateTopic'],
      [/^CreatePartitions$/, 'AlterTopic'],
      [/^Delete(Topics|Records)$/, 'DeleteTopic'],
      [/^DescribeConfigs$/, 'DescribeTopicDynamicConfiguration'],
      [/AlterConfigs$/, 'AlterTopicDynamicConfiguration'],
      [/./, 'DescribeTopic'],
    ],
  ],
  [
    code('GROUP_AUTHORIZATION_FAILED'),
    [
      [/Delete/, 'DeleteGroup'],
      [/Describe|^(FindCoordinator|OffsetFetch)$/, 'DescribeGroup'],
      [/./, 'AlterGroup'],
    ],
  ],
  [
    code('CLUSTER_AUTHORIZATION_FAILED'),
    [
      [/^(InitProducerId|Produce)$/, 'WriteDataIdempotently'],
      [
        /^(DescribeConfigs|DescribeClientQuotas|ListConfig.*)$/,
        'DescribeClusterDynamicConfiguration',
      ],
      [/Alter(Configs|ClientQuotas)$/, 'AlterClusterDynamicConfiguration'],
      [/^CreateTopics$/, 'CreateTopic'],
      [/^(Describe|List)/, 'DescribeCluster'],
      [/./, 'AlterCluster'],
    ],
  ],
  [
    code('TRANSACTIONAL_ID_AUTHORIZATION_FAILED'),
    [
      [/^(Describe|FindCoordinator)/, 'DescribeTransactionalId'],
      [/./, 'AlterTransactionalId'],
    ],
  ],
])

/** The actions whose absence explains the authorization errors anywhere in a response. */
export function findDeniedActions(api: string, response: unknown): string[] {
  if (typeof response !== 'object' || response === null || ArrayBuffer.isView(response)) return []
  const rows = actions.get((response as { errorCode?: number }).errorCode ?? 0)
  const action = rows?.find(([pattern]) => pattern.test(api))?.[1]
  const nested = Object.values(response).flatMap((value) => findDeniedActions(api, value))
  return action === undefined ? nested : [`kafka-cluster:${action}`, ...nested]
}
