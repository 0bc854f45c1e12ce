/**
 * Keeps Node.js from overwriting terminal modes that another program has set.
 *
 * Node.js records the modes of descriptors 0 to 2 at start-up, and sets them again when the process
 * ends, even from the background (`ResetStdio` in src/node.cc). By then they may belong to a pager
 * or a password prompt. If the terminal was closed, the attempt aborts the process.
 */
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import tty from 'node:tty'
import { watchSignals } from './ending-signals.ts'
import { isWindows } from './platform.ts'

/** The standard descriptors that were a terminal at start-up. Always empty in the library. */
let terminals: readonly number[] = []
/** For each program that was lent the terminal, whether its changes must be undone. */
const loans: (() => boolean)[] = []

/** For Jackdaw's own processes only. libuv still undoes this process's `setRawMode` at exit. */
export function leaveTerminalModesAlone(): void {
  terminals = isWindows ? [] : [0, 1, 2].filter((descriptor) => tty.isatty(descriptor))
  if (terminals.length === 0) return
  // Node's own handlers for these signals reset the modes too. Removing the last listener replaces
  // them with the system's default.
  const ignore = () => {}
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, ignore).off(signal, ignore)
  let isCrashing = false
  process.on('uncaughtExceptionMonitor', () => {
    isCrashing = true
  })
  process.once('exit', () => {
    const isResetWanted = loans.some((mustUndo) => mustUndo())
    for (const descriptor of terminals) {
      const isOpen = tty.isatty(descriptor)
      if (isOpen && isResetWanted) continue
      hideFromNode(descriptor, { mustStayVisible: isOpen && isCrashing && descriptor === 2 })
    }
  })
}

/**
 * `ResetStdio` skips a descriptor that refers to another inode by now. Through /dev/tty, a crash's
 * error and the output of later `exit` listeners still reach the screen.
 */
function hideFromNode(descriptor: number, { mustStayVisible }: { mustStayVisible: boolean }): void {
  try {
    const path = canUseDevTty(descriptor) ? '/dev/tty' : '/dev/null'
    if (path === '/dev/null' && mustStayVisible) return
    fs.closeSync(descriptor)
    // The lowest free descriptor is the one that was just closed.
    fs.openSync(path, 'r+')
  } catch {
    // Node.js also skips a descriptor that is closed.
  }
}

/** False without a controlling terminal, or if the descriptor is /dev/tty already. */
function canUseDevTty(descriptor: number): boolean {
  try {
    // This descriptor stays open. A driver such as `expect` sees the end of file as soon as the
    // terminal's last one is closed, and its hang-up would kill the process before it has exited.
    fs.openSync('/dev/tty', 'r+')
    return fs.statSync('/dev/tty').rdev !== fs.fstatSync(descriptor).rdev
  } catch {
    return false
  }
}

/**
 * Call it before starting a user's program that may change the modes and then die. If it leaves
 * them changed, Node.js resets them at exit. Returns a function to call when the program has ended.
 */
export function lendTerminal(isInForeground: () => boolean): () => void {
  if (terminals.length === 0) return () => {}
  const before = readModes(terminals[0]!)
  // A pager or `watch` has the terminal, and restores the modes itself.
  if (before !== null && !isCanonical(before)) return () => {}
  let isChanged: boolean | undefined
  const check = () => {
    isChanged ??= before === null || readModes(terminals[0]!) !== before
    return isChanged
  }
  loans.push(() => check() && isInForeground())
  return () => void check()
}

/** The output of `stty -a` without the window's size, or null. Node.js can't read the modes. */
export function readModes(descriptor: number): string | null {
  const { status, stdout } = spawnSync('stty', ['-a'], {
    stdio: [descriptor, 'pipe', 'ignore'],
    encoding: 'utf8',
  })
  return status === 0 ? stdout.replace(/^.*\n/, '') : null
}

export const isCanonical = (modes: string): boolean => !/-icanon\b/.test(modes)

/**
 * Does what Node's signal handlers would if `leaveTerminalModesAlone` hadn't removed them: when a
 * signal is about to kill the process, it calls `restore` and makes the pipes blocking again.
 * Returns a function that cancels this.
 */
export function restoreAtSignal(restore?: () => void): () => void {
  if (terminals.length === 0) return () => {}
  return watchSignals((isFatal) => {
    if (!isFatal) return
    // After SIGHUP, the terminal may be gone.
    if (terminals.every((descriptor) => tty.isatty(descriptor))) restore?.()
    // Node.js has no public call for it, but libuv makes a child's standard streams blocking, and
    // the flag is shared (uv__process_child_init).
    spawnSync('/bin/sh', ['-c', ':'], { stdio: 'inherit' })
  })
}
