/** A broker's round trip as it is now. The shortest ever is too short once the link has slowed down. */

/** One late turn may be a held request or a pause. Only a slow link or broker delays all of them. */
const turnCount = 3

export class RecentRoundTrip {
  /** The quickest response of each turn. A turn's first request was sent after the previous turn's first response. */
  readonly #turns: number[] = []
  #answeredAt = Number.NEGATIVE_INFINITY

  /** 0 before the first response. */
  get ms(): number {
    return this.#turns.length === 0 ? 0 : Math.min(...this.#turns)
  }

  note(sentAt: number, answeredAt: number): void {
    const turns = this.#turns
    const ms = answeredAt - sentAt
    if (sentAt < this.#answeredAt) turns.push(Math.min(turns.pop()!, ms))
    else {
      this.#answeredAt = answeredAt
      if (turns.push(ms) > turnCount) turns.shift()
    }
  }
}
