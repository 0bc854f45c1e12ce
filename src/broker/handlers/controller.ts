/** Handlers for requests that the active controller decides on, and that need nothing else here. */

import { addRaftVoter } from '../../protocol/apis/add-raft-voter.ts'
import { allocateProducerIds } from '../../protocol/apis/allocate-producer-ids.ts'
import { alterClientQuotas } from '../../protocol/apis/alter-client-quotas.ts'
import { alterPartition } from '../../protocol/apis/alter-partition.ts'
import { alterPartitionReassignments } from '../../protocol/apis/alter-partition-reassignments.ts'
import { alterUserScramCredentials } from '../../protocol/apis/alter-user-scram-credentials.ts'
import { assignReplicasToDirs } from '../../protocol/apis/assign-replicas-to-dirs.ts'
import { brokerHeartbeat } from '../../protocol/apis/broker-heartbeat.ts'
import { brokerRegistration } from '../../protocol/apis/broker-registration.ts'
import { controllerRegistration } from '../../protocol/apis/controller-registration.ts'
import { createPartitions } from '../../protocol/apis/create-partitions.ts'
import { createTopics } from '../../protocol/apis/create-topics.ts'
import { describeQuorum } from '../../protocol/apis/describe-quorum.ts'
import { electLeaders } from '../../protocol/apis/elect-leaders.ts'
import { listPartitionReassignments } from '../../protocol/apis/list-partition-reassignments.ts'
import { removeRaftVoter } from '../../protocol/apis/remove-raft-voter.ts'
import { rollBackMetadata } from '../../protocol/apis/roll-back-metadata.ts'
import { unregisterBroker } from '../../protocol/apis/unregister-broker.ts'
import { unregisterController } from '../../protocol/apis/unregister-controller.ts'
import { updateFeatures } from '../../protocol/apis/update-features.ts'
import { updateRaftVoter } from '../../protocol/apis/update-raft-voter.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import type { Api, RequestOf, ResponseOf, SentResponseOf, Shape } from '../../protocol/schema.ts'
import { type Handler, handler } from './handler.ts'

export const controllerHandlers: readonly Handler[] = [
  forwarded(addRaftVoter),
  forwarded(alterClientQuotas),
  forwarded(alterPartitionReassignments),
  forwarded(alterUserScramCredentials),
  forwarded(createPartitions),
  forwarded(createTopics),
  forwarded(describeQuorum),
  forwarded(electLeaders),
  forwarded(listPartitionReassignments),
  forwarded(removeRaftVoter),
  handler(rollBackMetadata, (broker, request, call) =>
    broker.quorum.forwardFrom(call, rollBackMetadata, request, call.disconnected),
  ),
  forwarded(unregisterBroker),
  forwarded(unregisterController),
  forwarded(updateFeatures),
  controllerOnly(allocateProducerIds, {
    throttleTimeMs: 0,
    errorCode: 0,
    producerIdStart: 0n,
    producerIdLen: 0,
  }),
  controllerOnly(alterPartition, { throttleTimeMs: 0, errorCode: 0, topics: [] }),
  controllerOnly(assignReplicasToDirs, { throttleTimeMs: 0, errorCode: 0, directories: [] }),
  controllerOnly(brokerHeartbeat, {
    throttleTimeMs: 0,
    errorCode: 0,
    isCaughtUp: false,
    isFenced: true,
    shouldShutDown: false,
  }),
  controllerOnly(brokerRegistration, { throttleTimeMs: 0, errorCode: 0 }),
  controllerOnly(controllerRegistration, { throttleTimeMs: 0, errorCode: 0, errorMessage: null }),
  controllerOnly(updateRaftVoter, { throttleTimeMs: 0, errorCode: 0 }),
]

/** Handles a request of a client. Any broker accepts it and forwards it (KIP-590). */
function forwarded<Req extends Shape, Res extends Shape>(api: Api<Req, Res>): Handler {
  return handler(api, (broker, request, call) =>
    broker.quorum
      .forwardFrom(call, api, request as RequestOf<Api<Req, Res>>)
      .then(sent<Api<Req, Res>>),
  )
}

/**
 * Handles a request of a broker, which must be sent to the active controller itself. Other nodes
 * answer with NOT_CONTROLLER. `refused`: the response without its error.
 */
function controllerOnly<Req extends Shape, Res extends Shape>(
  api: Api<Req, Res>,
  refused: SentResponseOf<Api<Req, Res>>,
): Handler {
  return handler(api, async (broker, request) => {
    try {
      return sent<Api<Req, Res>>(
        await broker.quorum.submit(api, request as RequestOf<Api<Req, Res>>),
      )
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return { ...refused, errorCode: code(error.error) }
    }
  })
}

/** A decoded response has all fields, so it can be encoded again. */
function sent<A>(response: ResponseOf<A>): SentResponseOf<A> {
  return response as unknown as SentResponseOf<A>
}
