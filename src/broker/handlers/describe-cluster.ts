import { recordVersions } from '../../metadata/features.ts'
import { describeCluster } from '../../protocol/apis/describe-cluster.ts'
import { code } from '../../protocol/errors.ts'
import { reachableBrokers } from '../metadata/failover.ts'
import { clusterOperations, notRequested } from './authorized-operations.ts'
import { handler, isOnControllerListener } from './handler.ts'

const endpointNames = new Map([
  [1, 'BROKER'],
  [2, 'CONTROLLER'],
])

/** Lists brokers on a listener for clients, controllers on one of the quorum (KIP-919). */
export default handler(describeCluster, (broker, request, call) => {
  const { clusterId } = broker
  const own = isOnControllerListener(call) ? 'CONTROLLER' : 'BROKER'
  const { quorum } = broker
  if (own === 'CONTROLLER' && quorum.hasCaughtUp && !recordVersions(quorum.image).controllers) {
    const errorMessage =
      'Direct-to-controller communication is not supported with the current MetadataVersion.'
    return { errorCode: code('UNSUPPORTED_VERSION'), errorMessage, clusterId: '', brokers: [] }
  }
  const wanted = endpointNames.get(request.endpointType)
  if (wanted !== own) {
    return {
      errorCode: code(
        wanted === undefined ? 'UNSUPPORTED_ENDPOINT_TYPE' : 'MISMATCHED_ENDPOINT_TYPE',
      ),
      errorMessage:
        wanted === undefined
          ? `Unsupported endpoint type ${request.endpointType}`
          : `The request was sent to an endpoint of type ${own}, but we wanted an endpoint of type ${wanted}`,
      clusterId: '',
      brokers: [],
    }
  }
  if (own === 'CONTROLLER') {
    const { leaderId, image } = quorum
    return {
      errorCode: 0,
      errorMessage: null,
      endpointType: request.endpointType,
      clusterId,
      controllerId: leaderId,
      brokers: [...image.controllers.values()].flatMap(({ id, endpoints }) =>
        endpoints
          .filter(({ name }) => name === call.listener)
          .map(({ host, port }) => ({ brokerId: id, host, port, rack: null })),
      ),
    }
  }
  const alive = reachableBrokers(broker, call.listener).map((each) => ({
    ...each,
    isFenced: false,
  }))
  const fenced = request.includeFencedBrokers ? broker.fencedBrokers(call.listener) : []
  const brokers = [...alive, ...fenced.map((each) => ({ ...each, isFenced: true }))]
  const isControllerAlive = alive.some(({ id }) => id === broker.quorum.leaderId)
  return {
    errorCode: 0,
    errorMessage: null,
    clusterId,
    controllerId: isControllerAlive ? broker.quorum.leaderId : broker.id,
    brokers: brokers.map(({ id, host, port, rack, isFenced }) => ({
      brokerId: id,
      host,
      port,
      rack,
      isFenced,
    })),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? clusterOperations
      : notRequested,
  }
})
