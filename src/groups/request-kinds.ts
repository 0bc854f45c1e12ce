import type { RequestEvent } from './events.ts'

/**
 * What each request is for. A `read` never writes, a `membership` request writes if the group
 * changes, and a successful `change` tells the client that something is stored.
 */
export const requestKinds: Readonly<
  Record<RequestEvent['kind'], 'read' | 'membership' | 'change'>
> = {
  'fetch-offsets': 'read',
  'describe-classic': 'read',
  'describe-consumer': 'read',
  'share-describe': 'read',
  'share-offsets': 'read',
  'streams-describe': 'read',
  join: 'membership',
  sync: 'membership',
  heartbeat: 'membership',
  leave: 'membership',
  'consumer-heartbeat': 'membership',
  'share-heartbeat': 'membership',
  'streams-heartbeat': 'membership',
  commit: 'change',
  'delete-offsets': 'change',
  'delete-group': 'change',
  'share-initialized': 'change',
  'share-alter-offsets': 'change',
  'share-delete-offsets': 'change',
  'share-state-deleted': 'change',
  'share-restore': 'change',
}
