/** The APIs of streams groups (KIP-1071). Their code is loaded with the first request. */

import { streamsGroupDescribe } from '../../protocol/apis/streams-group-describe.ts'
import { streamsGroupHeartbeat } from '../../protocol/apis/streams-group-heartbeat.ts'
import { streamsGroupTopologyDescriptionUpdate } from '../../protocol/apis/streams-group-topology-description-update.ts'
import { code } from '../../protocol/errors.ts'
import { handler } from './handler.ts'

const load = () => import('./streams-requests.ts')

export const streamsGroupHandlers = [
  handler(streamsGroupHeartbeat, async (...given) => (await load()).heartbeat(...given)),
  handler(streamsGroupDescribe, async (broker, request) =>
    (await load()).describe(broker, request),
  ),
  // Storing a description takes a Java plugin. This is Kafka's response without one.
  handler(streamsGroupTopologyDescriptionUpdate, () => ({
    errorCode: code('UNSUPPORTED_VERSION'),
    errorMessage: 'The broker has no streams group topology description plugin configured.',
  })),
]
