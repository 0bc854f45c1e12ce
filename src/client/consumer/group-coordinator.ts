/** Finds the coordinator of a group, and finds it again after it has moved or failed. */
import { isErrorIn, type KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { coordinatorOf } from '../coordinators.ts'

export class GroupCoordinator {
  readonly #cluster: Cluster
  readonly #groupId: string
  #brokerId: number | null = null

  constructor(cluster: Cluster, groupId: string) {
    this.#cluster = cluster
    this.#groupId = groupId
  }

  /** Without retries. Pass every error to `handleError` before the next attempt. */
  async connection(): Promise<Connection> {
    if (this.#brokerId === null) {
      this.#brokerId = (await coordinatorOf(this.#cluster, 'group', this.#groupId)).id
    }
    return this.#cluster.broker(this.#brokerId, 'coordinator')
  }

  /** Returns whether the request may be sent again. */
  handleError(error: KafkaError): boolean {
    if (isErrorIn(error.error, 'coordinatorMove', 'noResponse')) this.#brokerId = null
    return isErrorIn(error.error, 'coordinatorChange', 'noResponse')
  }
}
