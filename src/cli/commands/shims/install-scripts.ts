/** Puts scripts into a directory that has other programs too, and loses none of those. */
import { basename, dirname, join, sep } from 'node:path'
import { joinSome } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { UserError } from '../../../base/user-error.ts'
import { bundle } from '../../../cluster/start.ts'
import { findKind, findRealPath, readStart } from '../../../host/files.ts'
import type { LauncherScript } from '../../../host/launcher-scripts.ts'
import { replaceWithBackup } from '../../../host/replace-with-backup.ts'
import { printProblem } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'
import { isOwnScript } from './own-scripts.ts'

/** A script has at most three paths. */
const scriptBytesMax = 16_384
const namesShownMax = 3

/** Returns the number of scripts that it has written. */
export function installScripts(
  { machine, host }: Pick<Context, 'machine' | 'host'>,
  directory: string,
  scripts: readonly LauncherScript[],
): number {
  const tell = (text: string) => printProblem(machine, 'jackdaw shims', terminalText(text))
  const blocked = scripts.find(
    ({ fileName }) => findKind(join(directory, fileName)) === 'directory',
  )
  if (blocked !== undefined) {
    throw new UserError(
      `${terminalText(join(directory, blocked.fileName))} is a directory, so nothing was written\nMove it, or specify another directory.`,
    )
  }
  host.disk.makeDirectory(directory)
  const installation = listInstallation(host)
  const kept: string[] = []
  for (const script of scripts) {
    const path = join(directory, script.fileName)
    const isForeign = findKind(path) !== null && !isReplaceable(path, script)
    if (isForeign && installation.some((root) => findRealPath(path).startsWith(root + sep))) {
      kept.push(script.fileName)
      continue
    }
    const options = { permissions: 0o755, keepsExisting: isForeign, warn: tell }
    replaceWithBackup(host, path, script.text, options)
  }
  if (kept.length > 0) {
    const which = kept.length === 1 ? 'which is' : 'which are'
    tell(`kept ${joinSome(kept, namesShownMax)}, ${which} part of this installation`)
  }
  return scripts.length - kept.length
}

function isReplaceable(path: string, { fileName, text }: LauncherScript): boolean {
  const existing = findKind(path) === 'file' ? readStart(path, scriptBytesMax) : null
  return existing !== null && (existing === text || isOwnScript(fileName, existing))
}

/** The package, and in a standalone archive, the launchers beside it. */
function listInstallation(host: Context['host']): string[] {
  const root = findRealPath(dirname(dirname(bundle(host, 'jackdaw'))))
  const isArchive = dirname(findRealPath(process.execPath)) === root && basename(root) === 'lib'
  return isArchive ? [root, join(dirname(root), 'bin')] : [root]
}
