import { useEffect, useRef, useState } from 'preact/hooks'
import type { CallInput, CallName, CallValue } from '../calls.ts'
import { toWire } from '../wire.ts'
import { refusals } from './actions.ts'
import { call, messageOf } from './server.ts'
import { recoveries } from './state.ts'

interface State<Value> {
  /** Undefined until the first answer, and after an error. */
  readonly value: Value | undefined
  readonly error: string | null
  /** The time of the answer. */
  readonly at: number
  readonly isAsking: boolean
}

/** Repeats a failed read when the cluster has come back, even if that was before the failure. */
export function useRecovery(hasFailed: boolean, askAgain: () => void): void {
  const count = recoveries.value
  const used = useRef(count)
  useEffect(() => {
    if (!hasFailed || used.current === count) return
    used.current = count
    askAgain()
  }, [hasFailed, count])
}

/** Aborts a component's own reads once it's gone. */
export function useUnmountSignal(): AbortSignal {
  const [reading] = useState(() => new AbortController())
  useEffect(() => () => reading.abort(), [])
  return reading.signal
}

/** Sends a call, and again when its input changes. The last answer stays until the next one. */
export function useAnswer<Name extends CallName<'read'>>(name: Name, input: CallInput<Name>) {
  type Value = CallValue<Name>
  const nothing = { value: undefined, error: null, at: 0, isAsking: true }
  const [state, setState] = useState<State<Value>>(nothing)
  const [round, setRound] = useState(0)
  useEffect(() => {
    const reading = new AbortController()
    const take = (value: Value | undefined, error: string | null) => {
      if (!reading.signal.aborted) setState({ value, error, at: Date.now(), isAsking: false })
    }
    setState((before) => ({ ...before, isAsking: true }))
    call(name, input, reading.signal).then(
      (value) => take(value, null),
      (cause) => take(undefined, messageOf(cause)),
    )
    return () => reading.abort()
  }, [name, toWire(input), round])
  const askAgain = () => setRound((before) => before + 1)
  useRecovery(state.error !== null, askAgain)
  return { ...state, askAgain }
}

interface PreviewOptions {
  readonly delayMs?: number
  /** What else the answer depends on. */
  readonly basis?: unknown
  /** Set if the input could mean something else after a refusal, unseen by the user. */
  readonly isFinal?: boolean
}

/**
 * The answer for exactly this input, which a confirmation can carry. It is null while the call runs
 * or the input is null, and is renewed after a refusal.
 */
export function usePreview<Name extends CallName<'read'>>(
  name: Name,
  input: CallInput<Name> | null,
  { delayMs = 0, basis = null, isFinal = false }: PreviewOptions = {},
) {
  type Found = { readonly value?: CallValue<Name>; readonly error?: string }
  const [state, setState] = useState<Found & { readonly asked: string }>()
  const [round, setRound] = useState(0)
  const asked = toWire([input, round, basis, isFinal ? 0 : refusals.value])
  useEffect(() => {
    if (input === null) return
    const reading = new AbortController()
    const take = (found: Found) => reading.signal.aborted || setState({ asked, ...found })
    const ask = () =>
      call(name, input, reading.signal).then(
        (value) => take({ value }),
        (cause) => take({ error: messageOf(cause) }),
      )
    const timer = setTimeout(ask, delayMs)
    return () => {
      reading.abort()
      clearTimeout(timer)
      setState(undefined)
    }
  }, [asked])
  const { value = null, error = null } = state?.asked === asked ? state : {}
  const askAgain = () => setRound((before) => before + 1)
  useRecovery(error !== null, askAgain)
  return { value, error, askAgain }
}

/** Sends the call again after each answer. Give its component a `key` for each input. */
export function useRepeatedAnswer<Name extends CallName<'read'>>(
  name: Name,
  input: CallInput<Name>,
  choosePauseMs: (value: CallValue<Name> | undefined) => number,
) {
  const answer = useAnswer(name, input)
  useEffect(() => {
    if (answer.isAsking) return
    const timer = setInterval(
      () => document.hidden || answer.askAgain(),
      choosePauseMs(answer.value),
    )
    return () => clearInterval(timer)
  }, [answer.isAsking, answer.at])
  return answer
}
