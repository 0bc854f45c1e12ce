/** Says whom a starting node waits for, once the other nodes over TCP have kept it waiting. */
import { joinWords } from '../../base/format.ts'
import type { Cancel, Clock } from '../../host/clock.ts'
import { bootstrapServers, remoteVoters } from '../configs/quorum-configs.ts'
import type { Settings } from '../configs/settings.ts'
import type { Logger } from '../logger.ts'
import { hostAndPort } from '../network/listener-addresses.ts'

export interface WaitNoticeOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly nodeId: number
  readonly settings: Settings
  readonly hasLeader: () => boolean
  /** A sentence on why the node doesn't lead by itself, or empty. */
  readonly getReason: () => string
  readonly onChange: () => void
}

/** Nodes that start together have usually found each other by then. */
const quietMs = 3000
const recheckMs = 1000

export class WaitNotice {
  /** Null while there is nothing to say. */
  text: string | null = null
  readonly #options: WaitNoticeOptions
  readonly #addresses: readonly string[]
  #cancel: Cancel = () => {}

  constructor(options: WaitNoticeOptions) {
    const { clock, nodeId, settings } = options
    this.#options = options
    const voters = [...remoteVoters(settings)].flatMap(([id, at]) => (id === nodeId ? [] : at))
    this.#addresses = (voters.length > 0 ? voters : bootstrapServers(settings)).map(hostAndPort)
    if (this.#addresses.length > 0) this.#cancel = clock.schedule(quietMs, () => this.#check())
  }

  close(): void {
    this.#cancel()
    this.text = null
  }

  #check(): void {
    const { clock, logger, hasLeader, getReason, onChange } = this.#options
    const waiting = `waiting for a leader of the metadata quorum at ${joinWords(this.#addresses)}`
    const text = hasLeader() ? null : [waiting, getReason()].filter(Boolean).join('. ')
    this.#cancel = clock.schedule(recheckMs, () => this.#check())
    if (text === this.text) return
    this.text = text
    if (text !== null) logger.warn({}, text)
    onChange()
  }
}
