import type { Reporter } from '../reporter.ts'

/** A migration polls the cluster and may repeat a step, so this suppresses repeated messages. */
export class Report {
  readonly reporter: Reporter
  readonly #printed = new Set<string>()
  #obstacle = ''

  constructor(reporter: Reporter) {
    this.reporter = reporter
  }

  say(text: string): void {
    if (this.#printed.has(text)) return
    this.#printed.add(text)
    this.reporter.info(...text.split('\n'))
  }

  warnOnce(text: string): void {
    if (this.#printed.has(text)) return
    this.#printed.add(text)
    this.reporter.warn(text)
  }

  obstacle(text: string): void {
    if (text === this.#obstacle) return
    this.#obstacle = text
    this.reporter.warn(text)
  }
}
