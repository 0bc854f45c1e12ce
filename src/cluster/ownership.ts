import { dirname } from 'node:path'
import { plainWord } from '../base/shell-word.ts'
import { fileExists } from '../host/files.ts'
import { findForeignFile, foreignOwnerText } from '../host/ownership.ts'
import { makePrivateFolder } from '../host/private-folder.ts'
import { userId } from '../host/user.ts'
import { ClusterError } from './brokers.ts'
import type { Home } from './home.ts'

/** Fails as a start would, for a command that changes something before it starts a broker. */
export function assertOwner({ run }: Home): void {
  if (fileExists(run)) makePrivateFolder(run)
}

/**
 * Explains a read-only cluster directory, or a permission error that a start with `sudo` has left
 * behind. Returns any other error as it is.
 */
export function explainOwnership(error: unknown, { root, run, sockets, ports }: Home): unknown {
  if (!(error instanceof Error)) return error
  const { code, syscall, path } = error as NodeJS.ErrnoException
  // Node's recursive mkdir reports ENOENT on a read-only file system.
  const isReadOnly = code === 'EROFS' || (code === 'ENOENT' && syscall === 'mkdir')
  if (isReadOnly && (path === root || path?.startsWith(`${root}/`))) {
    return new ClusterError(
      `can't write to the cluster directory ${root} (${code})\nMount a writable file system there, or set JACKDAW_HOME to another directory.`,
      { cause: error },
    )
  }
  if (!['EACCES', 'EPERM', foreignOwnerText].some((mark) => error.message.includes(mark)))
    return error
  const directories = [...new Set([root, run, sockets, dirname(ports)])].filter(
    (path, index) => index === 0 || !path.startsWith(`${root}/`),
  )
  const foreign = directories.flatMap((directory) => {
    const file = findForeignFile(directory)
    return file === null ? [] : [{ directory, ...file }]
  })
  const [first] = foreign
  if (first === undefined) return error
  // Root may use every file, so only the owner of the sockets' directory stands in its way.
  if (userId() === 0 && error.message.includes(foreignOwnerText)) {
    return new ClusterError(
      `${first.path} belongs to ${first.owner}, so root can't start this cluster's brokers\nRun the command as that user, without sudo.`,
      { cause: error },
    )
  }
  const paths = foreign.map(({ directory }) => plainWord(directory)).join(' ')
  return new ClusterError(
    `${first.path} belongs to ${first.owner}, so you can't use this cluster\nStop it as that user if it is running, then run: sudo chown -R "$(id -un)" ${paths}`,
    { cause: error },
  )
}
