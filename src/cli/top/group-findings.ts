/** Runs `jackdaw why` on a group for as long as its view is open. */
import { Cluster } from '../../client/cluster.ts'
import { chooseLifetimeMs, choosePauseMs, selectForGroup } from '../../inspect/why/finding-lines.ts'
import type { Console } from './view.ts'

/** Passing through the tabs starts no diagnosis. */
const firstMs = 500

export class GroupFindings {
  #texts: readonly string[] = []
  #expiresAt = 0
  readonly #console: Console
  readonly #group: string
  /** Its own connections, because a fetch of the console that waits would delay the diagnosis. */
  readonly #cluster: Cluster
  #cancel: () => void
  #isClosed = false

  constructor(console: Console, group: string) {
    this.#console = console
    this.#group = group
    this.#cluster = new Cluster({ ...console.cluster.settings, warn: () => {} })
    this.#cluster.details.doWithout()
    this.#cancel = console.clock.schedule(firstMs, () => void this.#diagnose())
  }

  /** The sentences of the latest findings, unless those are old. */
  get texts(): readonly string[] {
    return this.#console.clock.monotonic() < this.#expiresAt ? this.#texts : []
  }

  async #diagnose(): Promise<void> {
    const { where, clock, redraw, watch } = this.#console
    const { explain } = await import('../../inspect/why/explain.ts')
    // The head of the screen already reports a cluster that doesn't respond.
    const answer = await explain(this.#cluster, this.#group, where).catch(() => null)
    if (this.#isClosed) return
    const topics = watch.view.groups.find(({ id }) => id === this.#group)?.topics ?? []
    const {
      faults = [],
      causes = [],
      notes = [],
    } = answer === null ? {} : selectForGroup(answer, { id: this.#group, topics })
    this.#texts = [...faults, ...causes, ...notes].map(({ text }) => text)
    this.#expiresAt = clock.monotonic() + chooseLifetimeMs(answer, watch.view.isLocal)
    redraw()
    this.#cancel = clock.schedule(
      choosePauseMs(answer, watch.view.isLocal),
      () => void this.#diagnose(),
    )
  }

  close(): void {
    this.#isClosed = true
    this.#cancel()
    this.#cluster.close()
  }
}
