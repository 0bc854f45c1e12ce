import { useEffect, useState } from 'preact/hooks'
import type { CallInput, CallName, CallValue } from '../calls.ts'
import { toWire } from '../wire.ts'
import { call, messageOf } from './server.ts'

interface State<Value> {
  /** Undefined until the first answer, and after an error. */
  readonly value: Value | undefined
  readonly error: string | null
  /** The time of the answer. */
  readonly at: number
  readonly isAsking: boolean
}

/** Sends a call, and again when its input changes. The last answer stays until the next one. */
export function useAnswer<Name extends CallName<'read'>>(name: Name, input: CallInput<Name>) {
  type Value = CallValue<Name>
  const nothing = { value: undefined, error: null, at: 0, isAsking: true }
  const [state, setState] = useState<State<Value>>(nothing)
  const [round, setRound] = useState(0)
  useEffect(() => {
    let isCurrent = true
    const take = (value: Value | undefined, error: string | null) => {
      if (isCurrent) setState({ value, error, at: Date.now(), isAsking: false })
    }
    setState((before) => ({ ...before, isAsking: true }))
    call(name, input).then(
      (value) => take(value, null),
      (cause) => take(undefined, messageOf(cause)),
    )
    return () => {
      isCurrent = false
    }
  }, [name, toWire(input), round])
  return { ...state, askAgain: () => setRound((before) => before + 1) }
}

/**
 * The answer for exactly this input, which a confirmation can carry. It is null while the call runs
 * or the input is null.
 */
export function usePreview<Name extends CallName<'read'>>(
  name: Name,
  input: CallInput<Name> | null,
  { delayMs = 0 } = {},
) {
  type Found = { readonly value?: CallValue<Name>; readonly error?: string }
  const [state, setState] = useState<Found & { readonly asked: string }>()
  const [round, setRound] = useState(0)
  const asked = toWire([input, round])
  useEffect(() => {
    if (input === null) return
    let isCurrent = true
    const take = (found: Found) => isCurrent && setState({ asked, ...found })
    const ask = () =>
      call(name, input).then(
        (value) => take({ value }),
        (cause) => take({ error: messageOf(cause) }),
      )
    const timer = setTimeout(ask, delayMs)
    return () => {
      isCurrent = false
      clearTimeout(timer)
      setState(undefined)
    }
  }, [asked])
  const { value = null, error = null } = state?.asked === asked ? state : {}
  return { value, error, askAgain: () => setRound((before) => before + 1) }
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
