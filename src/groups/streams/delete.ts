import { persist, type Step } from '../effects.ts'

/** Deletes a streams group that has no members. Its offsets and its internal topics stay. */
export function deleteStreamsGroup(step: Step): void {
  const key = { groupId: step.group.id }
  persist(step, 'streamsTargetEpoch', key, null)
  persist(step, 'streamsGroupEpoch', key, null)
  persist(step, 'streamsTopology', key, null)
}
