/** Calls of the server that has sent this page. */

import { fromWire, toWire } from '../wire.ts'
import { clusterId } from './address.ts'
import { linesOf } from './lines.ts'
import { loadSession } from './session.ts'

/** The server did not answer, or refused the call. */
export class CallError extends Error {
  readonly status: number

  constructor(message: string, status: number) {
    super(message)
    this.status = status
  }
}

const callsPath = clusterId === '' ? '/call/' : `/call/${encodeURIComponent(clusterId)}/`

type Line<Value> = { readonly value: Value } | { readonly error: string }

/** Passes each value of the answer on, until the answer ends. */
export async function stream<Value>(
  name: string,
  input: unknown,
  {
    onValue,
    signal = null,
    parse = fromWire,
  }: {
    onValue: (value: Value) => void
    signal?: AbortSignal | null
    parse?: (text: string) => unknown
  },
): Promise<void> {
  const response = await fetch(`${callsPath}${name}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${loadSession()}` },
    body: toWire(input),
    signal,
  })
  if (!response.ok) throw new CallError((await response.text()).trim(), response.status)
  for await (const text of linesOf(response.body!)) {
    const line = parse(text) as Line<Value>
    if ('error' in line) throw new CallError(line.error, response.status)
    onValue(line.value)
  }
}

/** The single value of an answer. */
export async function call<Value = void>(name: string, input: unknown = null): Promise<Value> {
  let found: Value | undefined
  await stream<Value>(name, input, {
    onValue: (value) => {
      found = value
    },
  })
  return found as Value
}

export const messageOf = (error: unknown): string =>
  error instanceof CallError
    ? error.message
    : error instanceof TypeError
      ? 'The server is unreachable. Check that "jackdaw ui" is still running.'
      : String(error)
