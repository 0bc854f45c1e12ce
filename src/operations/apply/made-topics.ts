/**
 * Remembers the ids of the topics that `jackdaw apply` has created, and the last file that named
 * each of them. `--prune` deletes only these topics. Kafka cannot store such a mark with a topic,
 * so it is in a file: in the home of a local cluster, otherwise in the user's state folder. Without
 * the file, nothing is deleted.
 */
import { dirname, join } from 'node:path'
import { type ClusterHost, statusOf } from '../../cluster/brokers.ts'
import { type Home, madeTopicsPath } from '../../cluster/home.ts'

export class MadeTopics {
  readonly #host: ClusterHost
  readonly #path: string
  readonly #fileOf: Map<string, string>

  constructor(host: ClusterHost, home: Home, clusterId: string) {
    const isOfHome = statusOf(host, home).some(
      ({ brokerProcess }) => brokerProcess?.clusterId === clusterId,
    )
    const elsewhere = join(dirname(home.ports), 'applied', `${encodeURIComponent(clusterId)}.json`)
    this.#host = host
    this.#path = isOfHome ? madeTopicsPath(home) : elsewhere
    this.#fileOf = new Map(Object.entries(read(host, this.#path)))
  }

  has(topicId: string): boolean {
    return this.#fileOf.has(topicId)
  }

  isOf(topicId: string, file: string): boolean {
    return this.#fileOf.get(topicId) === file
  }

  /** Assigns these topics to this file. Forgets topics that no longer exist. */
  update(topicIds: readonly string[], file: string, existing: ReadonlySet<string>): void {
    const before = JSON.stringify([...this.#fileOf])
    for (const id of topicIds) this.#fileOf.set(id, file)
    for (const id of [...this.#fileOf.keys()]) {
      if (!existing.has(id) && !topicIds.includes(id)) this.#fileOf.delete(id)
    }
    if (JSON.stringify([...this.#fileOf]) === before) return
    const { disk } = this.#host
    disk.makeDirectory(dirname(this.#path))
    disk.replaceFile(
      this.#path,
      Buffer.from(`${JSON.stringify(Object.fromEntries(this.#fileOf))}\n`),
    )
  }
}

function read({ disk }: ClusterHost, path: string): { [topicId: string]: string } {
  if (disk.stat(path) === null) return {}
  return JSON.parse(Buffer.from(disk.readFile(path)).toString())
}
