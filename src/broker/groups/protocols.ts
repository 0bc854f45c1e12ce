/** Which group protocols are turned on. A broker checks this before anything else, even ACLs. */
import type { MetadataImage } from '../../metadata/image.ts'
import type { Settings } from '../configs/settings.ts'

const features = { consumer: 'group.version', share: 'share.version', streams: 'streams.version' }

export type GroupProtocol = keyof typeof features

export function isProtocolEnabled(
  { image, settings }: { readonly image: MetadataImage; readonly settings: Pick<Settings, 'get'> },
  protocol: GroupProtocol,
): boolean {
  if ((image.features.get(features[protocol]) ?? 0) === 0) return false
  // Share groups only depend on their feature.
  if (protocol === 'share') return true
  return settings.get('group.coordinator.rebalance.protocols').includes(protocol)
}
