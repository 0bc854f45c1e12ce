import { saveCheckpoint } from '../../protocol/apis/save-checkpoint.ts'
import { handler } from './handler.ts'
import { outcomeOf } from './outcome-of.ts'

export default handler(saveCheckpoint, async (broker, request, { disconnected }) => {
  const outcome = await outcomeOf(async () => {
    const { checkpoints } = broker
    if (request.shareGroups.length === 0) return checkpoints.save(request, disconnected)
    const { withShareState } = await import('../share/groups/checkpoint.ts')
    const shareGroups = await withShareState(broker, request)
    await checkpoints.save({ ...request, shareGroups }, disconnected)
  })
  return { throttleTimeMs: 0, ...outcome }
})
