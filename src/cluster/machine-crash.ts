/** The note that a start prints after the machine has crashed under local brokers. */
import { nameBrokers } from '../base/format.ts'
import { BootFile, lastWritesNote } from '../broker/recovery/boot-file.ts'
import type { Disk } from '../host/disk.ts'
import { type Home, historyPath } from './home.ts'

/** Only one call gets the note. */
export function takeMachineCrashNote(
  disk: Disk,
  home: Home,
  ids: readonly number[],
): string | null {
  const crashed = ids.filter((id) => new BootFile(disk, historyPath(home, id)).takeUntoldCrash())
  if (crashed.length === 0) return null
  return `the machine has restarted and ${nameBrokers(crashed)} didn't stop cleanly, so ${lastWritesNote}`
}

/** A later broker with this ID must not take the file for its own. */
export function removeBootFile(disk: Disk, home: Home, id: number): void {
  new BootFile(disk, historyPath(home, id)).remove()
}
