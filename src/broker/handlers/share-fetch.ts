/** The requests of a share group's members to the leaders of partitions (KIP-932). */
import { shareAcknowledge } from '../../protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../protocol/apis/share-fetch.ts'
import { handler } from './handler.ts'

/** Few clusters have share groups, so their code loads with the first request. */
let requests: typeof import('../share/partitions/requests.ts') | null = null

export const shareFetchHandlers = [
  handler(shareFetch, async (broker, request, call) => {
    requests ??= await import('../share/partitions/requests.ts')
    return requests.answerFetch(broker, request, call)
  }),
  handler(shareAcknowledge, async (broker, request, call) => {
    requests ??= await import('../share/partitions/requests.ts')
    return requests.answerAcknowledge(broker, request, call)
  }),
]
