/**
 * Adds `--home` to the commands that messages suggest, so that following one acts on the same
 * cluster. The layers below can therefore write `Run "jackdaw stop" first.` for any cluster.
 */
import { plainWord } from '../../base/shell-word.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { findHome } from '../../cluster/home.ts'
import type { Output } from '../../host/stdio.ts'
import { findHomeOption } from '../local/local-command.ts'
import type { HomeAdvice, Machine } from '../run/machine.ts'

/** The declarations would be slow to load, so a test compares this list with them. */
const commandsWithHome = `start stop restart status logs reset broker produce consume find redrive
  apply export lag why top ui checkpoint revert rollback fail kill pause resume copy graduate user
  doctor topics configs acls cluster features transactions dump-log get-offsets client-metrics
  delete-records log-dirs broker-api-versions delegation-tokens metadata-quorum metadata-shell
  replica-verification leader-election reassign-partitions streams-application-reset
  e2e-latency`.split(/\s+/)
const toolFamilies = /(^|-)groups$|(^|-)console-|^verifiable-|-perf-test$/

const takesHome = ([name = '', next]: readonly string[]): boolean =>
  name === 'schemas' ? next === 'serve' : commandsWithHome.includes(name) || toolFamilies.test(name)

/** These name a cluster, or only print help. */
const needsNoHome = /^(-[bh]$|--(home|cluster|profile|bootstrap-\w+|broker-list|help)(=|$))/

/** A command in quotes, which may have shell quotes of its own. Some words precede users' text. */
const quotedCommand =
  /(?<!\\|\b(?:got|not|key|value|header|column|field) )"jackdaw ((?:'[^'\n]*'|\\'|[^"'\n])+)"/g

/** `command` has the words after `jackdaw`. */
function addHome(command: string, home: string): string {
  const words: string[] = command.match(/(?:'[^']*'|\S)+/g) ?? []
  const stop = words.findIndex((word) => /^(--|[|<>&;]+)$/.test(word))
  const own = stop < 0 ? words : words.slice(0, stop)
  const namesAddress = own[0] === 'doctor' && own.some((word) => word.includes(':'))
  if (!takesHome(own) || namesAddress || own.some((word) => needsNoHome.test(word))) return command
  // A last option may be waiting for the user's value, and would take --home instead.
  const end = /^--?[a-z]/i.test(own.at(-1)!) ? own.length - 1 : own.length
  return words.toSpliced(end, 0, '--home', terminalText(plainWord(home))).join(' ')
}

/** The same machine, with `--home` in the advice on stderr unless `given` is the default. */
export function adviseForHome(machine: Machine, given: string): Machine {
  const { home } = findHomeOption({ home: findHome(given, machine.env), machine })
  if (home === undefined) return machine
  const usersTexts = [...machine.argv]
  const homeAdvice: HomeAdvice = {
    complete: (text) =>
      text.replace(quotedCommand, (whole, command: string) =>
        usersTexts.some((users) => users.includes(`jackdaw ${command}`))
          ? whole
          : `"jackdaw ${addHome(command, home)}"`,
      ),
    keep: (text) => void usersTexts.push(text),
  }
  const complete = (output: Output): Output => ({
    ...output,
    write: (text) => output.write(typeof text === 'string' ? homeAdvice.complete(text) : text),
    ...(output.unwrapped && { unwrapped: complete(output.unwrapped) }),
  })
  return { ...machine, stderr: complete(machine.stderr), homeAdvice }
}
