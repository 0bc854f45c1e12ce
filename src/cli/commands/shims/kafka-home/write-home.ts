/** `jackdaw shims --kafka-home`: writes a folder that looks like an installed Kafka. */

import { dirname, join, resolve } from 'node:path'
import { shellWord, thisCommand } from '../../../../base/shell-word.ts'
import { terminalText } from '../../../../base/terminal-text.ts'
import { ClusterError } from '../../../../cluster/brokers.ts'
import { findKind } from '../../../../host/files.ts'
import { canRunShellScripts, type LauncherScript } from '../../../../host/launcher-scripts.ts'
import type { Context } from '../../../run/context.ts'
import { toolNames } from '../../../tools.ts'
import { installScripts } from '../install-scripts.ts'
import { configFiles } from './config-files.ts'
import { stopClass } from './run-class.ts'

/** Keeps existing files in `config` and `libs`, because the user may have changed them. */
export function writeKafkaHome({ machine, host }: Context, folder: string): void {
  const { disk } = host
  if (!canRunShellScripts)
    throw new ClusterError(
      "--kafka-home isn't supported on Windows, because it writes shell scripts\nUse `jackdaw shims <directory>` for the tools, or run it in WSL 2.",
    )
  const home = resolve(folder)
  const libraries = join(home, 'libs')
  const isKafka =
    disk.stat(libraries) !== null && disk.names(libraries).some((name) => name.endsWith('.jar'))
  if (isKafka)
    throw new ClusterError(
      `${terminalText(home)} contains an Apache Kafka installation\nSpecify another directory.`,
    )

  const command = thisCommand().map(shellWord).join(' ')
  // JACKDAW_COMMAND would also turn the short forms off.
  const toolScripts = toolNames.flatMap((tool) =>
    listScripts(`kafka-${tool}`, `JACKDAW_KAFKA_LAUNCHER=1 exec ${command} ${tool}`),
  )
  const scripts = [...toolScripts, ...listServerScripts(command, home)]
  installScripts({ machine, host }, join(home, 'bin'), scripts)
  const files = [
    ...Object.entries(configFiles).map(
      ([name, text]) => [join(home, 'config', name), text] as const,
    ),
    [join(libraries, 'README'), 'Jackdaw has no Java libraries.\n'] as const,
  ]
  for (const [path, text] of files) {
    disk.makeDirectory(dirname(path))
    if (findKind(path) === null) disk.writeFile(path, Buffer.from(text))
  }
  machine.stdout.write(
    `wrote ${terminalText(home)} with the scripts and config files of a Kafka installation\n`,
  )
}

/** The scripts that aren't tools, which the container image has too. `command` runs `jackdaw`. */
export function listServerScripts(command: string, home: string): LauncherScript[] {
  const runClass = `exec ${command} kafka-run-class --kafka-home ${shellWord(home)}`
  return [
    ...listScripts('kafka-run-class', runClass),
    ...listScripts('kafka-server-start', `${runClass} kafka.Kafka`),
    ...listScripts('kafka-server-stop', `${runClass} ${stopClass}`),
    ...listScripts('kafka-storage', `${runClass} kafka.tools.StorageTool`),
  ]
}

const listScripts = (name: string, line: string): LauncherScript[] =>
  [name, `${name}.sh`].map((fileName) => ({ fileName, text: `#!/bin/sh\n${line} "$@"\n` }))
