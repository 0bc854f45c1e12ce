/** Limits how fast a client can guess the access token, which users may choose themselves. */

const guessesMax = 20
const windowMs = 60_000

export class GuessLimit {
  readonly #now: () => number
  /**
   * The wrong tokens in the current window, by client address. A stale tab repeats the same one.
   */
  readonly #guesses = new Map<string, Set<string>>()
  #windowStart = Number.NEGATIVE_INFINITY

  constructor(now: () => number) {
    this.#now = now
  }

  /** A blocked client must not learn whether its guess was right. */
  isBlocked(client: string): boolean {
    // The clock may have been set back.
    if (Math.abs(this.#now() - this.#windowStart) > windowMs) {
      this.#guesses.clear()
      this.#windowStart = this.#now()
    }
    return (this.#guesses.get(client)?.size ?? 0) >= guessesMax
  }

  addWrongGuess(client: string, token: string): void {
    this.#guesses.set(client, (this.#guesses.get(client) ?? new Set()).add(token))
  }
}
