import type { MetadataImage } from '../../../metadata/image.ts'
import type { ErrorName } from '../../../protocol/errors.ts'

/** The checks of ShareFetch and ShareAcknowledge that come before the group's authorization. */
export function findGroupRefusal(
  image: MetadataImage,
  groupId: string | null,
): { readonly error: ErrorName; readonly message: string | null } | null {
  if ((image.features.get('share.version') ?? 0) === 0) {
    return { error: 'UNSUPPORTED_VERSION', message: null }
  }
  return groupId ? null : { error: 'INVALID_REQUEST', message: 'Invalid group id in the request.' }
}
