/** The handlers of the page's calls, and the permission that changes require. */

import { KafkaError } from '../../protocol/errors.ts'
import type { Access } from '../api.ts'
import type { CallInput, CallName, CallValue } from '../calls.ts'
import type { Reply } from './web-server.ts'

/** Only our own page and the token's owner can send calls, so an input is not validated. */
type Handler<Name extends CallName> = {
  /** A stream sends its values through `reply`, and may return a last one. */
  readonly run: (
    input: CallInput<Name>,
    reply: Reply<CallValue<Name>>,
  ) => Promise<CallValue<Name>> | (Name extends CallName<'stream'> ? Promise<void> : never)
} & (Name extends CallName<'change'> ? { readonly isChange: true } : { readonly isChange?: never })

/** The handlers for one cluster. */
export type CallTable = {
  readonly [Name in Exclude<CallName, 'clusters' | 'unlock'>]: Handler<Name>
}

/** A handler whose name and input have just arrived over HTTP. */
export interface AnyHandler {
  readonly isChange?: true
  run(input: unknown, reply: Reply): Promise<unknown>
}

/** Whether the page may change the cluster. */
export class Permission {
  access: Access
  readonly #onChange = new Set<() => void>()

  constructor({ isReadOnly, isLocal }: { isReadOnly: boolean; isLocal: boolean }) {
    this.access = isReadOnly ? 'read-only' : isLocal ? 'full' : 'locked'
  }

  onChange(listener: () => void): () => void {
    this.#onChange.add(listener)
    return () => void this.#onChange.delete(listener)
  }

  unlock(): void {
    if (this.access !== 'locked') return
    this.access = 'full'
    for (const listener of this.#onChange) listener()
  }

  ensureMayChange(): void {
    if (this.access !== 'full')
      throw new KafkaError('CLUSTER_AUTHORIZATION_FAILED', refusals[this.access])
  }
}

const refusals = {
  'read-only':
    'The web UI is read-only. Restart "jackdaw ui" without --read-only to make changes, and with --allow-writes for a read-only profile.',
  locked: 'This cluster is locked against changes. Click "Unlock" in the web UI to allow them.',
}

export function findHandler(table: CallTable, permission: Permission, name: string): AnyHandler {
  const unlock: Handler<'unlock'> = { run: async () => permission.unlock() }
  const all: { readonly [name: string]: AnyHandler } = { ...table, unlock }
  const found = Object.hasOwn(all, name) ? all[name] : undefined
  if (found === undefined) throw new KafkaError('INVALID_REQUEST', `unknown API call ${name}`)
  return found
}
