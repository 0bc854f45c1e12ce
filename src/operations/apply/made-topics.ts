/**
 * Remembers the ids of the topics that `jackdaw apply` has created, and the last file that named
 * each of them. `--prune` deletes only these topics. Kafka cannot store such a mark with a topic,
 * so it is in a file: in the home of a local cluster, otherwise in the user's state folder. Without
 * the file, nothing is deleted.
 */
import { dirname, join } from 'node:path'
import { type ClusterHost, statusOf } from '../../cluster/brokers.ts'
import { type Home, madeTopicsPath } from '../../cluster/home.ts'
import { updateFile } from '../../host/update-file.ts'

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

  /**
   * Assigns these topics to this file, and forgets those that no longer exist. What another run has
   * added meanwhile stays, because `existing` may be older than its topics.
   */
  async update(
    topicIds: readonly string[],
    file: string,
    existing: ReadonlySet<string>,
  ): Promise<void> {
    const gone = [...this.#fileOf.keys()].filter(
      (id) => !existing.has(id) && !topicIds.includes(id),
    )
    const assigned = topicIds.filter((id) => !this.isOf(id, file))
    if (gone.length + assigned.length === 0) return
    await updateFile(this.#host.disk, this.#path, () => {
      const stored = new Map(Object.entries(read(this.#host, this.#path)))
      for (const fileOf of [stored, this.#fileOf]) {
        for (const id of gone) fileOf.delete(id)
        for (const id of assigned) fileOf.set(id, file)
      }
      return `${JSON.stringify(Object.fromEntries(stored))}\n`
    })
  }
}

function read({ disk }: ClusterHost, path: string): { [topicId: string]: string } {
  if (disk.stat(path) === null) return {}
  return JSON.parse(Buffer.from(disk.readFile(path)).toString())
}
