/** The environment of all tests, and of the programs that they start. */
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { runAsMacOs } from '../macos/simulation.ts'
import { scratchFolder, setCertificatesAside } from './project.ts'
import { startWatchdog } from './watchdog.ts'

export function setup(): void {
  startWatchdog()
  // Clusters reserve their ports there.
  process.env.XDG_STATE_HOME = join(scratchFolder(), 'state')
  setCertificatesAside()
  // Each project repeats this setup.
  if (process.env.JACKDAW_MACOS === '1') simulateMacOs()
  delete process.env.JACKDAW_MACOS
}

/** A Mac's TMPDIR is behind a link. */
function simulateMacOs(): void {
  const folder = scratchFolder()
  mkdirSync(join(folder, 'private'))
  symlinkSync('private', join(folder, 'var'))
  process.env.TMPDIR = join(folder, 'var')
  runAsMacOs({ folder, env: process.env as Record<string, string> })
}
