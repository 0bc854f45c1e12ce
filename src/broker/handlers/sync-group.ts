import { refusedSync } from '../../groups/refuse.ts'
import { syncGroup } from '../../protocol/apis/sync-group.ts'
import { code } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import { handler } from './handler.ts'

const protocolSince = 5

/** Whether the request omits a protocol type or name that its version requires (KIP-559). */
export const lacksProtocol = (request: RequestOf<typeof syncGroup>, apiVersion: number): boolean =>
  apiVersion >= protocolSince && (request.protocolType === null || request.protocolName === null)

export default handler(syncGroup, async ({ groups }, request, { apiVersion }) => {
  const { groupId, generationId: generation, groupInstanceId: instanceId, ...rest } = request
  const outcome = lacksProtocol(request, apiVersion)
    ? refusedSync('INCONSISTENT_GROUP_PROTOCOL')
    : await groups.request(groupId, { kind: 'sync', ...rest, generation, instanceId })
  return { ...outcome, errorCode: code(outcome.error) }
})
