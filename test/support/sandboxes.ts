/** Prefixes that run a command as restricted Linux sandboxes do. Null where that can't be done. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { projectRoot } from './project.ts'

const ifUsable = (prefix: string): string | null =>
  spawnSync('sh', ['-c', `${prefix} true`]).status === 0 ? prefix : null

const unshare = process.getuid?.() === 0 ? 'unshare' : 'unshare --map-root-user'

/** Creating a Unix socket fails with EPERM. TCP and `socketpair` work. */
export const withoutUnixSockets = ifUsable(
  `python3 "${join(projectRoot, 'test/support/no-unix-sockets.py')}"`,
)

/** /proc is empty, so `ps` fails too. */
export const withoutProc = ifUsable(
  `${unshare} --mount sh -c 'mount -t tmpfs none /proc && exec "$@"' sh`,
)

/** The command has its own process IDs, but /proc describes the outer ones. */
export const withOuterProc = ifUsable(`${unshare} --pid --fork --kill-child`)

/** The command shares the files, but sees no other process and has its own network. */
export const withOwnProcesses = ifUsable(`${unshare} --pid --net --fork --kill-child --mount-proc`)
