import { basename } from 'node:path'
import { commandNames } from '../../compat/command-names.ts'
import { ToolError } from '../../compat/tool-error.ts'
import { systemClock } from '../../host/clock.ts'
import { ignoreHangUpUnderNohup, listEndingSignals } from '../../host/ending-signals.ts'
import { requireNodeJs } from '../../host/runtime.ts'
import {
  type Output,
  readAnswer,
  standardError,
  standardInput,
  standardOutput,
} from '../../host/stdio.ts'
import { leaveTerminalModesAlone } from '../../host/terminal-modes.ts'
import { formerName } from '../options/former-names.ts'
import { isDestructive, refuseAllowWritesValue, refuseStrays } from '../options/strays.ts'
import { isSafeguard, listSwallowedByTool } from '../options/swallowed.ts'
import { expandDurations } from '../options/words.ts'
import { withHomeAdvice } from '../output/messages.ts'
import { guardTerminal } from '../output/terminal-guard.ts'
import {
  hideTerminalIfStandingIn,
  isForPerson,
  mayBeKafkaScript,
  revealTerminal,
} from './audience.ts'
import { exitCodeOf, type Machine, mute, type Signal, silent } from './machine.ts'
import { reportError } from './report-error.ts'
import { applies } from './terminal-rules.ts'
import type { Tool } from './tool.ts'

export interface Preparation {
  /** Rewrites the command line first. Its errors are reported like the tool's own. */
  readonly translate?: (() => Partial<Machine>) | undefined
  /** Returns a text that replaces what an error prints to stderr, or null. */
  readonly advise?: (error: unknown) => Promise<string | null>
}

/** Runs a tool and exits with its exit code, even if sockets are open. */
export async function runTool(
  tool: Tool,
  original: Machine = systemMachine(tool.declaration.name),
  { translate = () => ({}), advise }: Preparation = {},
): Promise<never> {
  ignoreHangUpUnderNohup()
  const machine = await withHomeAdvice(original)
  const run = async (given: Machine) => {
    let translated = given
    try {
      translated = { ...given, ...translate() }
      translated = await prepareWords(tool, translated)
      return await tool.run(translated)
    } catch (error) {
      const isSuccess = error instanceof ToolError && error.code === 0
      const advice = isSuccess
        ? null
        : ((await advise?.(error)) ?? (await adviseOnSwallowed(tool, translated)))
      if (advice === null) return reportError(error, { tool, machine: translated })
      given.stderr.write(advice)
      // The exit code and stdout stay those of the error.
      return reportError(error, { tool, machine: silent(revealTerminal(translated)) })
    }
  }
  if (tool.endsWithReader) process.exit(await run(machine))
  const { code, failure } = await runToEnd(machine, run)
  const isUnreported = code === 0 && failure !== null
  process.exit(isUnreported ? reportError(failure, { tool, machine }) : code)
}

/** Refuses the words that the tool's parser would misread, converts durations, and decides who reads. */
export async function prepareWords(tool: Tool, machine: Machine): Promise<Machine> {
  refuseAllowWritesValue(machine, tool.declaration)
  await tool.checkWords?.(machine)
  const expanded = applies('acceptMoreForms', machine)
    ? { ...machine, argv: expandDurations(machine.argv, tool.declaration.options) }
    : machine
  const prepared = hideTerminalIfStandingIn(expanded, () => tool.tryParse(mute(expanded)))
  const swallowed = listSwallowedByTool(prepared.argv, tool.declaration)
  if (swallowed.length > 0)
    await (await import('./missing-value.ts')).refuseLostSafeguard(swallowed, tool, prepared)
  try {
    if (applies('refuseDestructiveStrays', prepared)) refuseStrays(machine, tool.declaration)
  } catch (refusal) {
    if (applies('refuseStrays', prepared) || !(await mayIgnoreStrays(tool, prepared))) throw refusal
  }
  return prepared
}

/** Advice for a failed command line in which an option has swallowed the next one. */
export async function adviseOnSwallowed(tool: Tool, given: Machine): Promise<string | null> {
  const machine = revealTerminal(given)
  const all = listSwallowedByTool(machine.argv, tool.declaration)
  const swallowed = all.find(({ next }) => isSafeguard(next)) ?? all[0]
  if (swallowed === undefined) return null
  const isOwnLine =
    /^jackdaw (?!kafka-)/.test(machine.commands.own) && !mayBeKafkaScript(tool.declaration, machine)
  if (!isForPerson(machine) && !isOwnLine) return null
  const { explainMissingValue } = await import('./missing-value.ts')
  const check = async () => tool.check(mute(await prepareWords(tool, mute(machine))))
  return explainMissingValue(swallowed, tool, machine, check)
}

/** If the command line fails in any case, its stray word is the likely cause and the best hint. */
async function mayIgnoreStrays(tool: Tool, machine: Machine): Promise<boolean> {
  const { declaration } = tool
  if (isDestructive(machine.argv, declaration)) return false
  if (formerName(machine.argv, declaration.options) !== null) return false
  return tool.check(mute(machine)).then(
    () => true,
    () => false,
  )
}

/**
 * Runs a command that finishes its work even if its output cannot be written, as Kafka's tools do:
 * `| head` must not leave a change half done. `failure` is the first error of standard output.
 */
export async function runToEnd(
  machine: Machine,
  run: (machine: Machine) => Promise<number>,
): Promise<{ code: number; failure: unknown }> {
  const { stdout } = machine
  let failure: unknown = null
  const fail = (error: unknown) => {
    failure ??= error
  }
  const patient: Output = {
    ...stdout,
    write(text) {
      try {
        stdout.write(text)
      } catch (error) {
        fail(error)
      }
    },
    writeLater: (bytes) => stdout.writeLater(bytes).catch(fail),
  }
  const code = await run({ ...machine, stdout: patient })
  return { code, failure }
}

/**
 * `name` is the name of the tool. A script that starts it under another name sets JACKDAW_COMMAND.
 */
export function systemMachine(name: string): Machine {
  try {
    requireNodeJs()
  } catch (error) {
    standardError.write(`${(error as Error).message}\n`)
    process.exit(1)
  }
  leaveTerminalModesAlone()
  const called = process.env.JACKDAW_COMMAND ?? basename(process.argv[1] ?? '')
  return {
    argv: process.argv.slice(2),
    env: process.env,
    stdin: standardInput,
    ...guardTerminal(standardOutput, standardError),
    clock: systemClock,
    readAnswer,
    commands: commandNames(called, name),
    onSignal,
  }
}

function onSignal(take: (signal: Signal) => void, beforeExit?: () => void): void {
  let isEnding = false
  for (const signal of listEndingSignals()) {
    process.on(signal, () => {
      // A second signal ends the process without waiting for the cluster. SIGHUP does not count,
      // because it is often sent twice.
      if (isEnding && signal !== 'SIGHUP') {
        beforeExit?.()
        process.exit(exitCodeOf[signal])
      }
      if (isEnding) return
      isEnding = true
      take(signal)
    })
  }
}
