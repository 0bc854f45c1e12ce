import type { Clock } from '../host/clock.ts'

/**
 * Starts one attempt after the other, each when the last has failed or has run for `staggerMs`
 * (RFC 8305), and resolves with the first that succeeds. Rejects with the error that `choose`
 * picks from all, or at once with one that `isFinal`.
 */
export function firstSuccess<T>(
  attempts: readonly (() => Promise<T>)[],
  {
    clock,
    staggerMs,
    isFinal,
    choose,
  }: {
    clock: Clock
    staggerMs: number
    isFinal: (error: unknown) => boolean
    choose: (errors: readonly unknown[]) => unknown
  },
): Promise<T> {
  const errors: unknown[] = []
  let [started, isSettled] = [0, false]
  let cancel = () => {}
  return new Promise<T>((resolve, reject) => {
    const startNext = () => {
      cancel()
      if (isSettled || started === attempts.length) return
      cancel = clock.schedule(staggerMs, startNext)
      attempts[started++]!().then(resolve, (error) => {
        if (isFinal(error)) reject(error)
        else if (errors.push(error) === attempts.length) reject(choose(errors))
        else startNext()
      })
    }
    startNext()
  }).finally(() => {
    isSettled = true
    cancel()
  })
}
