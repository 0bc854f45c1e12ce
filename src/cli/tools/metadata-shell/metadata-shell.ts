import { dirname, join, resolve } from 'node:path'
import { terminalText } from '../../../base/terminal-text.ts'
import { exceptionText, javaError, textOf } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { DirectoryLocked, lockDirectory } from '../../../host/directory-lock.ts'
import { systemDisk } from '../../../host/disk.ts'
import { fileExists } from '../../../host/files.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { readMetadata } from '../../local/read-metadata.ts'
import type { Options } from '../../options/options.ts'
import { shows } from '../../output/display.ts'
import { logEvent } from '../../output/log.ts'
import { argparse4j } from '../../run/argparse4j.ts'
import { isKafkaScript } from '../../run/audience.ts'
import { defineTool } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { failureCode } from '../../run/invocation.ts'
import type { Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import { runCommand, type Shell } from './commands.ts'
import type { MetadataShellOption } from './declaration.ts'
import { metadataShellDeclaration as declaration } from './declaration.ts'
import { rootOf } from './nodes.ts'

export const tool = defineTool(declaration, {
  parser: (tool, machine) =>
    argparse4j()(applies('acceptMoreForms', machine) ? forPeople : tool, machine),
  run,
  failure,
})

const [{ required: _, ...optionalSnapshot }, ...otherOptions] = declaration.options
const forPeople = { ...declaration, options: [optionalSnapshot, ...otherOptions] }

async function run(invocation: LazyInvocation<MetadataShellOption>): Promise<number> {
  const { options, machine } = invocation
  const { stdout, stderr, clock } = machine
  const isPerson = applies('acceptMoreForms', machine)
  const path = options.text('snapshot') ?? (await localMetadataLog(options, machine))
  // Reading harms no running broker, so only scripts get Kafka's refusal.
  if (!isPerson) ensureUnused(dirname(dirname(resolve(path))))
  const loaded = readMetadata(path, (type, offset) => {
    if (!isKafkaScript(machine)) return
    const logger = 'org.apache.kafka.metadata.util.SnapshotFileReader'
    const text = `Ignoring control record with type ${type} at offset ${offset}`
    stderr.write(logEvent(clock, 'ERROR', text, { logger }))
  })
  const shell: Shell = {
    root: rootOf(loaded),
    directory: [],
    history: null,
    hasFailed: false,
    print: (line) => stdout.write(`${shows('escapes', machine) ? terminalText(line) : line}\n`),
    columns: () =>
      shows(options.operands.length > 0 ? 'layout' : 'prompts', machine) ? stdout.columns() : 0,
  }
  if (options.operands.length > 0) {
    runCommand(shell, options.operands)
    return shell.hasFailed ? failureCode({ options, machine }) : 0
  }
  const { runPrompt } = await import('./prompt.ts')
  await runPrompt(shell, machine)
  return 0
}

async function localMetadataLog(
  options: Options<MetadataShellOption>,
  { env }: Machine,
): Promise<string> {
  const [{ dataPath, findHome }, { brokerIds }] = await Promise.all([
    import('../../../cluster/home.ts'),
    import('../../../cluster/brokers.ts'),
  ])
  const home = findHome(options.text('home'), env)
  const found = brokerIds({ disk: systemDisk }, home)
    .map((id) => join(dataPath(home, id), '__cluster_metadata-0'))
    .find(fileExists)
  if (found !== undefined) return found
  throw new ToolError(`there is no local cluster in ${home.root}`, {
    hint: 'Specify a metadata log file or directory with --snapshot',
  })
}

function ensureUnused(directory: string): void {
  if (!fileExists(join(directory, '.lock'))) return
  try {
    lockDirectory(directory).release()
  } catch (error) {
    if (!(error instanceof DirectoryLocked)) throw error
    throw javaError(
      'java.lang.RuntimeException',
      `Unable to lock ${directory}. Please ensure that no broker or controller process is using this directory before proceeding.`,
    )
  }
}

function failure(cause: unknown): ToolError {
  const stderr = `Unexpected error: ${textOf(cause) ?? ''}\n${exceptionText(cause)}`
  return new ToolError(describeError(cause), { output: { stderr }, cause })
}
