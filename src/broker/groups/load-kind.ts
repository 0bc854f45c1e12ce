/** Loads the code for a kind of groups that most brokers never have. */
import { type RareHandler, type RareKind, rareHandlers } from '../../groups/rare-kinds.ts'

const modules: Readonly<Record<RareKind, () => Promise<RareHandler>>> = {
  share: async () => (await import('../../groups/share/handle.ts')).handleShare,
  streams: async () => (await import('../../groups/streams/handle.ts')).handleStreams,
}

export async function loadKind(kind: RareKind): Promise<void> {
  if (!rareHandlers.has(kind)) rareHandlers.set(kind, await modules[kind]())
}
