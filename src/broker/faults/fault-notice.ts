/**
 * Lists the active faults in the broker's status file. No request could be relied on for that,
 * because a fault can hit any of them.
 */
import type { FaultAction } from '../../protocol/apis/alter-faults.ts'
import { apiByKey } from '../../protocol/apis/index.ts'
import { errorName } from '../../protocol/errors.ts'
import type { Faults } from './faults.ts'
import type { FaultyNet, NetworkFault } from './faulty-net.ts'

export interface RequestFault {
  readonly id: string
  readonly api: string
  readonly action: FaultAction
  readonly error: string | null
  readonly delayMs: number
  readonly times: number
  readonly topic: string | null
  readonly clientId: string | null
  readonly followers: boolean
}

export interface ActiveFaults {
  readonly requests: readonly RequestFault[]
  readonly network: readonly NetworkFault[]
}

interface FaultNoticeOptions {
  readonly faults: Faults
  readonly network: FaultyNet
  readonly onChange: () => void
}

export class FaultNotice {
  readonly #options: FaultNoticeOptions
  #published = JSON.stringify(null)
  #isClosed = false

  constructor(options: FaultNoticeOptions) {
    this.#options = options
    options.faults.onChange = () => this.#publish()
    options.network.onChange = () => this.#publish()
  }

  /** Null if there is none. */
  get active(): ActiveFaults | null {
    const network = this.#options.network.list()
    const requests = this.#options.faults
      .listActive()
      .map(({ id, apiKey, action, errorCode, delayMs, times, topic, clientId, followers }) => ({
        ...{ id, action, delayMs, times, topic, clientId, followers },
        api: apiByKey.get(apiKey)?.name ?? `API ${apiKey}`,
        error: errorCode === 0 ? null : errorName(errorCode),
      }))
    return requests.length + network.length === 0 ? null : { requests, network }
  }

  close(): void {
    this.#isClosed = true
  }

  #publish(): void {
    const text = JSON.stringify(this.active)
    if (this.#isClosed || text === this.#published) return
    this.#published = text
    this.#options.onChange()
  }
}
