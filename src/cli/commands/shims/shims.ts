import { join, resolve } from 'node:path'
import { thisCommand } from '../../../base/shell-word.ts'
import { generalNames } from '../../../compat/command-names.ts'
import { createLauncherScript, scriptExtension } from '../../../host/launcher-scripts.ts'
import type { Context } from '../../run/context.ts'
import { toolNames } from '../../tools.ts'

/**
 * Writes scripts that start the tools, under Apache's names (`kafka-topics`), or `jackdaw` and the
 * short names (`topics`).
 */
export function shims(
  { machine, host }: Context,
  folder: string,
  { short = false }: { short?: boolean } = {},
): void {
  const target = resolve(folder)
  host.disk.makeDirectory(target)
  const write = (name: string, ...words: string[]) => {
    // Hints and help texts name the tool by the name of its script.
    const variables = name === 'jackdaw' ? {} : { JACKDAW_COMMAND: name }
    const { fileName, text } = createLauncherScript(name, [...thisCommand(), ...words], variables)
    host.disk.replaceFile(join(target, fileName), Buffer.from(text), 0o755)
    return name
  }
  const names = short
    ? [
        write('jackdaw'),
        ...toolNames
          .filter((tool) => !generalNames.includes(tool))
          .map((tool) => write(tool, tool)),
      ]
    : toolNames.flatMap((tool) =>
        ['', scriptExtension].map((extension) => write(`kafka-${tool}${extension}`, tool)),
      )
  machine.stdout.write(
    `wrote ${names.length} commands to ${target}; add it to the front of your PATH\n`,
  )
}
