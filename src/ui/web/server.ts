/** Calls of the server that has sent this page. */

import { signal as createSignal } from '@preact/signals'
import type { Target } from '../api.ts'
import {
  type CallInput,
  type CallName,
  type CallValue,
  identityHeader,
  type Line,
} from '../calls.ts'
import { fromWire, toWire } from '../wire.ts'
import { clusterId } from './address.ts'
import { linesOf } from './lines.ts'
import { loadSession } from './session.ts'

/** The server did not answer, or refused the call. */
export class CallError extends Error {
  readonly status: number
  readonly isOtherCluster: boolean

  constructor(message: string, status: number, isOtherCluster = false) {
    super(message)
    this.status = status
    this.isOtherCluster = isOtherCluster
  }
}

/** The cluster that this page shows. Every call names it, and the server refuses any other. */
export const target = createSignal<Target | null>(null)

const callsPath = clusterId === '' ? '/call/' : `/call/${encodeURIComponent(clusterId)}/`

function nameTarget(): { [name: string]: string } {
  const shown = target.peek()
  if (shown === null) return {}
  const { location, clusterId } = shown
  return { [identityHeader]: String(new URLSearchParams({ location, clusterId })) }
}

/** Passes each value of the answer on, until the answer ends. */
export async function stream<Name extends CallName>(
  name: Name,
  input: CallInput<Name>,
  {
    onValue,
    signal = null,
    parse = fromWire,
  }: {
    onValue: (value: CallValue<Name>) => void
    signal?: AbortSignal | null
    parse?: (text: string) => unknown
  },
): Promise<void> {
  const response = await fetch(`${callsPath}${name}`, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      authorization: `Bearer ${loadSession()}`,
      ...nameTarget(),
    },
    body: toWire(input),
    signal,
  })
  if (!response.ok) throw new CallError((await response.text()).trim(), response.status)
  for await (const text of linesOf(response.body!)) {
    const line = parse(text) as Line<CallValue<Name>>
    if ('error' in line) throw new CallError(line.error, response.status, line.isOtherCluster)
    onValue(line.value)
  }
}

/** The single value of an answer. Abort an unwanted read, because a browser has six connections. */
export async function call<Name extends CallName<'read' | 'change'>>(
  name: Name,
  input: CallInput<Name>,
  signal: AbortSignal | null = null,
): Promise<CallValue<Name>> {
  let found: CallValue<Name> | undefined
  await stream(name, input, {
    signal,
    onValue: (value) => {
      found = value
    },
  })
  return found as CallValue<Name>
}

export const messageOf = (error: unknown): string =>
  error instanceof CallError
    ? error.message
    : error instanceof TypeError
      ? 'The server is unreachable. Check that "jackdaw ui" is still running.'
      : String(error)
