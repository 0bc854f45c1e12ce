/**
 * Brokers whose cluster directory was deleted or replaced. They hold its ports until they notice,
 * and nothing in the new directory names them. So each start leaves a note outside of it:
 *
 *   <state>/brokers/<hash of the directory>-<process id>    a copy of the status file
 */
import { createHash } from 'node:crypto'
import { dirname, join } from 'node:path'
import { type BrokerProcess, formatStatus, parseStatus } from '../broker/status-file.ts'
import { type Clock, pollUntil } from '../host/clock.ts'
import type { Disk } from '../host/disk.ts'
import { readText } from '../host/lock-mark.ts'
import { exists, type Processes } from '../host/processes.ts'
import { namesIn } from '../host/user.ts'
import { checkBroker, findByLock, isConfirmed, isDisplaced } from './broker-identity.ts'
import { dataPath, type Home, statusFilePath } from './home.ts'

interface Host {
  readonly clock: Clock
  readonly disk: Disk
  readonly processes: Processes
}

const confirmedWaitMs = 30_000
/** A process whose identity is unknown may be another program, which never ends. */
const unconfirmedWaitMs = 3000
const pollMs = 10

const notesPath = (home: Home): string => join(dirname(home.ports), 'brokers')
const notePrefix = (home: Home): string =>
  `${createHash('sha256').update(home.root).digest('hex').slice(0, 16)}-`

/** Also removes the notes of processes that have ended. */
export function noteBroker({ disk }: Host, home: Home, broker: BrokerProcess): void {
  const directory = notesPath(home)
  try {
    disk.makeDirectory(directory, 0o700)
    for (const name of disk.names(directory)) {
      if (!exists(Number(name.split('-')[1]))) disk.remove(join(directory, name))
    }
    const path = join(directory, `${notePrefix(home)}${broker.pid}`)
    disk.writeFile(path, Buffer.from(formatStatus(broker)))
  } catch {
    // Without the note, a new cluster at this path may get other ports.
  }
}

/** The brokers of all of the user's lasting clusters, including some that have ended. */
export const listNotedBrokers = (home: Home): BrokerProcess[] =>
  namesIn(notesPath(home)).flatMap(
    (name) => parseStatus(readText(join(notesPath(home), name))) ?? [],
  )

/** Waits until the previous brokers of this path have exited, and resumes those that are paused. */
export async function awaitPreviousBrokers(
  host: Host,
  home: Home,
  ids: readonly number[],
): Promise<void> {
  const prefix = notePrefix(home)
  const notes = namesIn(notesPath(home))
    .filter((name) => name.startsWith(prefix))
    .map((name) => join(notesPath(home), name))
  // A directory that was moved here has brought its status files along.
  const paths = [...notes, ...ids.map((id) => statusFilePath(home, id))]
  await Promise.all(
    paths.map(async (path) => {
      const recorded = parseStatus(readText(path))
      if (recorded === null || !isDisplaced(recorded)) return
      const holder = findByLock(recorded.id, dataPath(home, recorded.id))
      await awaitExit(host, holder?.identity === recorded.identity ? holder : recorded)
      if (notes.includes(path)) host.disk.remove(path)
    }),
  )
}

async function awaitExit(host: Host, broker: BrokerProcess): Promise<void> {
  const isKnown = isConfirmed(host, broker)
  if (isKnown) await host.processes.signal(broker.pid, 'SIGCONT')
  await pollUntil(host.clock, () => checkBroker(host, broker) === 'ended', {
    timeoutMs: isKnown ? confirmedWaitMs : unconfirmedWaitMs,
    intervalMs: pollMs,
  })
}
