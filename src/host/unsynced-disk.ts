import fs from 'node:fs'
import type { Disk, File } from './disk.ts'
import { timers } from './timers.ts'

/**
 * A disk that never waits for the medium, for data that is deleted when its owner exits. Writes
 * still survive a killed process, because they are in the page cache.
 */
export function withoutSyncs(disk: Disk): Disk {
  return {
    ...disk,
    open: (path, mode): File =>
      Object.assign(disk.open(path, mode), { sync: yieldToEventLoop, syncNow: doNothing }),
    replaceFile(path, bytes, permissions = fs.statSync(path, { throwIfNoEntry: false })?.mode) {
      const temporary = `${path}.tmp`
      disk.remove(temporary)
      fs.writeFileSync(temporary, bytes, { mode: permissions ?? 0o644 })
      disk.rename(temporary, path)
    },
    async replaceFileLater(path, bytes, isWanted) {
      disk.writeFile(`${path}.tmp`, bytes)
      await yieldToEventLoop()
      if (isWanted()) disk.rename(`${path}.tmp`, path)
    },
    syncDirectory: doNothing,
    syncDirectoryLater: yieldToEventLoop,
  }
}

/** Like `withoutSyncs` while the condition holds, also for the files that are open by then. */
export function withoutSyncsWhile(disk: Disk, skips: () => boolean): Disk {
  const unsynced = withoutSyncs(disk)
  const choose = () => (skips() ? unsynced : disk)
  return {
    ...disk,
    open(path, mode): File {
      const file = disk.open(path, mode)
      const [sync, syncNow] = [file.sync.bind(file), file.syncNow.bind(file)]
      return Object.assign(file, {
        sync: () => (skips() ? yieldToEventLoop() : sync()),
        syncNow: () => (skips() ? doNothing() : syncNow()),
      })
    },
    replaceFile: (...args) => choose().replaceFile(...args),
    replaceFileLater: (...args) => choose().replaceFileLater(...args),
    syncDirectory: (path) => choose().syncDirectory(path),
    syncDirectoryLater: (path) => choose().syncDirectoryLater(path),
  }
}

const doNothing = (): void => {}

/** A caller that syncs in a loop must let other work run, as it does during a real sync. */
const yieldToEventLoop = (): Promise<void> => new Promise((resolve) => timers.runAfterIo(resolve))
