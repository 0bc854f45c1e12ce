/** Loads the handler of a group type that most brokers never need. */
import { type GroupHandler, type LazyGroupType, loadedHandlers } from '../../groups/lazy-types.ts'

const modules: Readonly<Record<LazyGroupType, () => Promise<GroupHandler>>> = {
  share: async () => (await import('../../groups/share/handle.ts')).handleShare,
  streams: async () => (await import('../../groups/streams/handle.ts')).handleStreams,
}

export async function loadGroupType(type: LazyGroupType): Promise<void> {
  if (!loadedHandlers.has(type)) loadedHandlers.set(type, await modules[type]())
}
