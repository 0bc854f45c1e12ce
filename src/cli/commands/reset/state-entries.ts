/** What a cluster leaves in the user's state directory, outside of its own. */
import { dirname, join } from 'node:path'
import { dataPath, type Home } from '../../../cluster/home.ts'
import { readText } from '../../../host/lock-mark.ts'
import { namesIn } from '../../../host/user.ts'

/** The paths of the cluster's port reservations, and of the notes about its brokers' processes. */
export function listStateEntries(home: Home, ids: readonly number[]): string[] {
  const list = (directory: string) => namesIn(directory).map((name) => join(directory, name))
  // A note is JSON that names the broker's data directory.
  const directories = ids.map((id) => JSON.stringify(dataPath(home, id)))
  return [
    ...list(home.ports).filter((path) => readText(path).trimEnd() === home.root),
    ...list(join(dirname(home.ports), 'brokers')).filter((path) =>
      directories.some((directory) => readText(path).includes(directory)),
    ),
  ]
}
