/**
 * Windows' file rules, on top of another disk. They are those of the least forgiving setup that
 * Node.js supports: FAT, or libuv before 1.49, where a deleted file keeps its name while it's open.
 */
import type { Disk, File, OpenMode } from '../../src/host/disk.ts'

/** The virus scanner opens every third new file, and makes this many attempts on it fail. */
const scannedEvery = 3
const scannedAttemptsMax = 4

const device = /^(CON|PRN|AUX|NUL|COM[0-9]|LPT[0-9])$/

export function enforceWindowsRules(disk: Disk): Disk {
  const openFiles = new Set<{ path: string }>()
  /** The attempts that will still fail, by path. */
  const scanned = new Map<string, number>()
  let created = 0

  /** The existing spelling of a path. */
  function resolve(path: string): string {
    if (path === '' || disk.stat(path) !== null) return path
    const slash = path.lastIndexOf('/')
    const parent = resolve(path.slice(0, Math.max(slash, 0)))
    const name = path.slice(slash + 1).replace(/[. ]+$/, '')
    const siblings = disk.stat(parent)?.isDirectory ? disk.names(parent) : []
    const upperCase = name.toUpperCase()
    return `${parent}/${siblings.find((other) => other.toUpperCase() === upperCase) ?? name}`
  }

  function resolveNew(path: string): string {
    const stems = path
      .toUpperCase()
      .split('/')
      .map((name) => name.split('.')[0]!)
    if (stems.some((stem) => device.test(stem))) throw failure('EINVAL', path, 'it is a device')
    return resolve(path)
  }

  const isWithin = (path: string, root: string) => path === root || path.startsWith(`${root}/`)

  function refuseIfOpen(root: string): void {
    const file = [...openFiles].find(({ path }) => isWithin(path, root))
    if (file !== undefined) throw failure('EPERM', root, `${file.path} is open`)
  }

  function refuseIfScanned(root: string): void {
    const held = [...scanned].filter(([path]) => isWithin(path, root))
    for (const [path, attempts] of held) {
      if (attempts > 1) scanned.set(path, attempts - 1)
      else scanned.delete(path)
    }
    const [path] = held[0] ?? []
    if (path === undefined) return
    throw failure(path === root ? 'EBUSY' : 'EPERM', root, `a virus scanner reads ${path}`)
  }

  function scan(path: string): void {
    if (++created % scannedEvery === 0) scanned.set(path, 1 + (created % scannedAttemptsMax))
  }

  function open(given: string, mode: OpenMode): File {
    const path = resolveNew(given)
    const isNew = disk.stat(path) === null
    const file = disk.open(path, mode)
    const entry = { path }
    openFiles.add(entry)
    if (isNew) scan(path)
    const writable = () => {
      if (mode === 'read') throw failure('EPERM', path, 'it is open for reading only')
      return file
    }
    return {
      read: (into, position) => file.read(into, position),
      size: () => file.size(),
      write: (bytes, position) => writable().write(bytes, position),
      truncate: (size) => writable().truncate(size),
      sync: async () => writable().sync(),
      syncNow: () => writable().syncNow(),
      close() {
        openFiles.delete(entry)
        file.close()
      },
    }
  }

  function rename(givenFrom: string, givenTo: string): void {
    const [from, to] = [resolve(givenFrom), resolveNew(givenTo)]
    if (disk.stat(from)?.isDirectory) refuseIfOpen(from)
    const isEmptyDirectory = disk.stat(to)?.isDirectory && disk.names(to).length === 0
    if (isEmptyDirectory) throw failure('EPERM', to, 'only POSIX replaces an empty directory')
    refuseIfOpen(to)
    refuseIfScanned(from)
    refuseIfScanned(to)
    disk.rename(from, to)
    for (const file of openFiles) if (file.path === from) file.path = to
  }

  function resolveUnused(given: string): string {
    const path = resolve(given)
    refuseIfOpen(path)
    refuseIfScanned(path)
    return path
  }

  return {
    open,
    rename,
    stat: (path) => disk.stat(resolve(path)),
    isLink: (path) => disk.isLink(resolve(path)),
    list: (path) => disk.list(resolve(path)),
    names: (path) => disk.names(resolve(path)),
    readFile: (path) => disk.readFile(resolve(path)),
    writeFile: (path, bytes) => disk.writeFile(resolveNew(path), bytes),
    replaceFile: (path, bytes) => disk.replaceFile(resolveUnused(path), bytes),
    replaceFileLater: async (path, bytes, isWanted) =>
      disk.replaceFileLater(resolveUnused(path), bytes, isWanted),
    remove: (path) => disk.remove(resolveUnused(path)),
    removeTree: (path) => disk.removeTree(resolveUnused(path)),
    removeTreeLater: async (path) => disk.removeTreeLater(resolveUnused(path)),
    makeDirectory: (path) => disk.makeDirectory(resolveNew(path)),
    syncDirectory: (path) => disk.syncDirectory(resolve(path)),
    syncDirectoryLater: (path) => disk.syncDirectoryLater(resolve(path)),
    setModified: (path, timeMs) => disk.setModified(resolve(path), timeMs),
    space: (path) => disk.space(path),
    lock: (directory, onLost) => disk.lock(resolve(directory), onLost),
  }
}

const failure = (code: string, path: string, reason: string): Error =>
  Object.assign(new Error(`${code}: ${path}: ${reason}`), { code })
