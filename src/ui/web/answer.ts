import { useEffect, useState } from 'preact/hooks'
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
export function useAnswer<Value>(name: string, input: unknown = null) {
  const nothing = { value: undefined, error: null, at: 0, isAsking: true }
  const [state, setState] = useState<State<Value>>(nothing)
  const [round, setRound] = useState(0)
  useEffect(() => {
    let isCurrent = true
    const take = (value: Value | undefined, error: string | null) => {
      if (isCurrent) setState({ value, error, at: Date.now(), isAsking: false })
    }
    setState((before) => ({ ...before, isAsking: true }))
    call<Value>(name, input).then(
      (value) => take(value, null),
      (cause) => take(undefined, messageOf(cause)),
    )
    return () => {
      isCurrent = false
    }
  }, [name, toWire(input), round])
  return { ...state, askAgain: () => setRound((before) => before + 1) }
}

/** Sends the call again after each answer. Give its component a `key` for each input. */
export function useRepeatedAnswer<Value>(
  name: string,
  input: unknown,
  choosePauseMs: (value: Value | undefined) => number,
) {
  const answer = useAnswer<Value>(name, input)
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
