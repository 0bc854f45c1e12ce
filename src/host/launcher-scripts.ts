import { plainWord } from '../base/shell-word.ts'
import { isWindows } from './platform.ts'

export interface LauncherScript {
  readonly fileName: string
  readonly text: string
}

type Variables = { readonly [name: string]: string }

export const canRunShellScripts = !isWindows

/** The extension of Apache Kafka's scripts on this system. */
export const scriptExtension = isWindows ? '.bat' : '.sh'

/**
 * A script that runs `words`, which begin with the path of Node.js, with its own arguments. A shell
 * script falls back to the PATH if an upgrade has removed it. `variables` have plain values.
 */
export const createLauncherScript = isWindows ? createBatchFile : createShellScript

const listAssignments = (variables: Variables): string[] =>
  Object.entries(variables).map(([name, value]) => `${name}=${value}`)

function createShellScript(
  name: string,
  words: readonly string[],
  variables: Variables,
): LauncherScript {
  const exports = listAssignments(variables).map((assignment) => `export ${assignment}\n`)
  const [node, ...rest] = words.map(plainWord)
  const findNode = `jackdaw_node=${node}\n[ -x "$jackdaw_node" ] || jackdaw_node=node\n`
  return {
    fileName: name,
    text: `#!/bin/sh\n${exports.join('')}${findNode}exec "$jackdaw_node" ${rest.join(' ')} "$@"\n`,
  }
}

export function createBatchFile(
  name: string,
  words: readonly string[],
  variables: Variables,
): LauncherScript {
  const assignments = listAssignments(variables)
  const command = words.map((word) => `"${word.replaceAll('%', '%%')}"`).join(' ')
  // cmd.exe reads batch files in the console's code page. chcp would swallow the command's input.
  const utf8 = /[^ -~]/.test(command) ? ['chcp 65001 >nul <nul'] : []
  const lines = [...utf8, 'setlocal', ...assignments.map((text) => `set ${text}`), `${command} %*`]
  return {
    fileName: name.endsWith('.bat') ? name : `${name}.cmd`,
    text: lines.map((line) => `@${line}\r\n`).join(''),
  }
}
