import { resolve } from 'node:path'
import { thisCommand } from '../../../base/shell-word.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { generalNames } from '../../../compat/command-names.ts'
import { createLauncherScript, scriptExtension } from '../../../host/launcher-scripts.ts'
import type { Context } from '../../run/context.ts'
import { toolNames } from '../../tools.ts'
import { installScripts } from './install-scripts.ts'

/**
 * Writes scripts that start the tools, under Apache's names (`kafka-topics`), or `jackdaw` and the
 * short names (`topics`).
 */
export function shims(
  context: Context,
  folder: string,
  { short = false }: { short?: boolean } = {},
): void {
  const target = resolve(folder)
  const create = (name: string, ...words: string[]) => {
    // Hints and help texts name the tool by the name of its script.
    const variables = name === 'jackdaw' ? {} : { JACKDAW_COMMAND: name }
    return createLauncherScript(name, [...thisCommand(), ...words], variables)
  }
  const scripts = short
    ? [
        create('jackdaw'),
        ...toolNames
          .filter((tool) => !generalNames.includes(tool))
          .map((tool) => create(tool, tool)),
      ]
    : toolNames.flatMap((tool) =>
        ['', scriptExtension].map((extension) => create(`kafka-${tool}${extension}`, tool)),
      )
  const count = installScripts(context, target, scripts)
  context.machine.stdout.write(
    `wrote ${count} commands to ${terminalText(target)}; add it to the front of your PATH\n`,
  )
}
