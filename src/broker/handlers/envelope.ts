import { commandApis } from '../../metadata/commands.ts'
import { addRaftVoter } from '../../protocol/apis/add-raft-voter.ts'
import { describeQuorum } from '../../protocol/apis/describe-quorum.ts'
import { envelope } from '../../protocol/apis/envelope.ts'
import { removeRaftVoter } from '../../protocol/apis/remove-raft-voter.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import { type AnyApi, isOwnApi } from '../../protocol/schema.ts'
import { decodeEnvelope, encodeResponse } from '../quorum/forward-request.ts'
import { handler } from './handler.ts'

/** The requests that clients send and the active controller handles. */
const forwardable: ReadonlyMap<number, AnyApi> = new Map(
  [...commandApis, addRaftVoter, describeQuorum, removeRaftVoter]
    .filter(({ listeners }) => listeners.includes('broker'))
    .map((api) => [api.key, api]),
)

/**
 * A request of a client that another broker forwards (KIP-590). The sender needs CLUSTER_ACTION,
 * because it vouches for the client's principal, and for its use of the unix socket.
 */
export default handler(envelope, async ({ quorum }, wrapped) => {
  try {
    const { api, correlationId, request, client } = decodeEnvelope(wrapped, forwardable)
    // A cluster without an authorizer has no rule that would refuse it.
    if (isOwnApi(api) && !client.isOwner) throw new KafkaError('CLUSTER_AUTHORIZATION_FAILED')
    const response = await quorum.submit(api, request as never, client)
    const responseData = encodeResponse(api, client.apiVersion, correlationId, response)
    return { responseData, errorCode: 0 }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { responseData: null, errorCode: code(error.error) }
  }
})
