/** StreamsGroupHeartbeat and StreamsGroupDescribe (KIP-1071). */

import { listSome } from '../../base/format.ts'
import type {
  DescribeStreamsOutcome,
  StreamsHeartbeatEvent,
  StreamsHeartbeatOutcome,
} from '../../groups/streams/events.ts'
import { statusCodes } from '../../groups/streams/status.ts'
import { clusterResource } from '../../protocol/acls.ts'
import {
  descriptionStatuses,
  type streamsGroupDescribe,
} from '../../protocol/apis/streams-group-describe.ts'
import type { streamsGroupHeartbeat } from '../../protocol/apis/streams-group-heartbeat.ts'
import { code } from '../../protocol/errors.ts'
import type { RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { isProtocolEnabled } from '../groups/protocols.ts'
import { groupOperations, notRequested } from './authorized-operations.ts'
import { clientOf } from './group-client.ts'
import type { Call } from './handler.ts'

type HeartbeatRequest = RequestOf<typeof streamsGroupHeartbeat>
type Accepted = NonNullable<StreamsHeartbeatOutcome['accepted']>

const disabled = {
  error: 'UNSUPPORTED_VERSION',
  message: null,
  accepted: null,
  described: null,
} as const

export async function heartbeat(
  broker: Broker,
  request: HeartbeatRequest,
  call: Call,
): Promise<SentResponseOf<typeof streamsGroupHeartbeat>> {
  const { groupId, memberId } = request
  const { error, message, accepted } = isProtocolEnabled(broker, 'streams')
    ? await broker.groups.request(groupId, eventOf(request, call))
    : disabled
  const response = {
    errorCode: code(error),
    errorMessage: message,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    acceptableRecoveryLagLegacy: 0,
    taskOffsetIntervalMs: 0,
    status: [],
    endpointInformationEpoch: 0,
  }
  if (accepted === null) return response
  broker.groups.heard(groupId, memberId, call)
  const trouble = createMissingTopics(broker, accepted, call)
  return {
    ...response,
    ...accepted.tasks,
    ...(call.apiVersion > 0 && readReportingConfigs(broker, groupId)),
    memberId,
    memberEpoch: accepted.memberEpoch,
    heartbeatIntervalMs: accepted.heartbeatIntervalMs,
    status: accepted.statuses.map(({ code: statusCode, detail }) => ({
      statusCode,
      statusDetail:
        trouble !== null && statusCode === statusCodes.missingInternalTopics
          ? `${detail}; ${trouble}`
          : detail,
    })),
    endpointInformationEpoch: accepted.endpointEpoch,
    partitionsByUserEndpoint: accepted.endpoints,
  }
}

/** Tells a member how often to report its task offsets, and when its state counts as caught up. */
function readReportingConfigs({ settings }: Broker, groupId: string) {
  const group = settings.group(groupId)
  return {
    acceptableRecoveryLag: group.get('streams.acceptable.recovery.lag'),
    taskOffsetIntervalMs: Math.max(
      group.get('streams.task.offset.interval.ms'),
      settings.get('group.streams.min.task.offset.interval.ms'),
    ),
  }
}

const eventOf = (request: HeartbeatRequest, call: Call): StreamsHeartbeatEvent => ({
  kind: 'streams-heartbeat',
  client: clientOf(call),
  apiVersion: call.apiVersion,
  memberId: request.memberId,
  memberEpoch: request.memberEpoch,
  endpointEpoch: request.endpointInformationEpoch,
  rebalanceTimeoutMs: request.rebalanceTimeoutMs,
  instanceId: request.instanceId,
  rackId: request.rackId,
  topology: request.topology,
  reported: {
    active: request.activeTasks,
    standby: request.standbyTasks,
    warmup: request.warmupTasks,
  },
  processId: request.processId,
  endpoint: request.userEndpoint,
  tags: request.clientTags,
  taskOffsets: request.taskOffsets,
  taskEndOffsets: request.taskEndOffsets,
  shutdownApplication: request.shutdownApplication,
})

/**
 * Starts to create the internal topics as the member's user. The response does not wait for them.
 * Returns why they are not created, or null.
 */
function createMissingTopics(broker: Broker, accepted: Accepted, call: Call): string | null {
  const { missingTopics, heartbeatIntervalMs } = accepted
  if (missingTopics.length === 0) return null
  const { access } = call
  if (access && !access.allows('CREATE', 'CLUSTER', clusterResource, { quiet: true })) {
    const names = missingTopics.map(({ name }) => name)
    const refused = names.filter((name) => !access.allows('CREATE', 'TOPIC', name))
    if (refused.length > 0)
      return `Unauthorized to CREATE on topics ${listSome(refused, refusedNamedMax)}.`
  }
  const failures = missingTopics.flatMap(
    ({ name, partitions, replicationFactor, topicConfigs }) => {
      const topic = {
        name,
        numPartitions: partitions,
        replicationFactor: replicationFactor === 0 ? brokerDefault : replicationFactor,
        configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
      }
      const failure = broker.startTopicCreation(topic, call, 2 * heartbeatIntervalMs)
      return failure === null ? [] : `${name} (${failure.slice(0, failureLengthMax)})`
    },
  )
  return failures.length === 0 ? null : `Creation failed: ${listSome(failures, failuresNamedMax)}.`
}

const brokerDefault = -1
// A status may have 32,767 bytes.
const refusedNamedMax = 100
const failuresNamedMax = 3
const failureLengthMax = 2000

export async function describe(
  broker: Broker,
  {
    groupIds,
    includeAuthorizedOperations,
    includeTopologyDescription,
  }: RequestOf<typeof streamsGroupDescribe>,
): Promise<SentResponseOf<typeof streamsGroupDescribe>> {
  const groups = groupIds.map(async (groupId) => {
    const { error, message, described }: DescribeStreamsOutcome = isProtocolEnabled(
      broker,
      'streams',
    )
      ? await broker.groups.request(groupId, { kind: 'streams-describe' })
      : disabled
    return {
      groupId,
      errorCode: code(error),
      errorMessage: message,
      groupState: described?.state ?? '',
      groupEpoch: described?.epoch ?? 0,
      assignmentEpoch: described?.targetEpoch ?? 0,
      topology: described?.topology ?? null,
      members: described?.members.map((member) => ({ ...member, isClassic: false })) ?? [],
      assignorName: described && 'sticky',
      topologyDescriptionStatus:
        descriptionStatuses[
          described !== null && includeTopologyDescription ? 'notStored' : 'notRequested'
        ],
      authorizedOperations:
        described !== null && includeAuthorizedOperations ? groupOperations : notRequested,
    }
  })
  return { groups: await Promise.all(groups) }
}
