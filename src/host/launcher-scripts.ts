import { plainWord } from '../base/shell-word.ts'
import { isWindows } from './platform.ts'

export interface LauncherScript {
  readonly fileName: string
  readonly text: string
}

/**
 * A script for the PATH that runs `words` with its own arguments. `variables` have plain values. On
 * Windows it's a batch file, and a name that ends in .sh ends in .bat, like Apache Kafka's scripts.
 */
export function createLauncherScript(
  name: string,
  words: readonly string[],
  variables: { readonly [name: string]: string },
): LauncherScript {
  const assignments = Object.entries(variables).map(([variable, value]) => `${variable}=${value}`)
  if (!isWindows) {
    const exports = assignments.map((assignment) => `export ${assignment}\n`).join('')
    return {
      fileName: name,
      text: `#!/bin/sh\n${exports}exec ${words.map(plainWord).join(' ')} "$@"\n`,
    }
  }
  const command = words.map((word) => `"${word.replaceAll('%', '%%')}"`).join(' ')
  // cmd.exe reads batch files in the console's code page.
  const utf8 = /[^ -~]/.test(command) ? ['chcp 65001 >nul'] : []
  const lines = [...utf8, 'setlocal', ...assignments.map((text) => `set ${text}`), `${command} %*`]
  return {
    fileName: name.endsWith('.sh') ? name.replace(/sh$/, 'bat') : `${name}.cmd`,
    text: lines.map((line) => `@${line}\r\n`).join(''),
  }
}
