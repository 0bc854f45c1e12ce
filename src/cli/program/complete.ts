/** `jackdaw complete -- WORDS`, which the shell's completion script runs. */

import { orNull } from '../../base/or-null.ts'
import { lastWord } from '../../base/shell-word.ts'
import { listGroups } from '../../client/admin/list-groups.ts'
import { listTopics } from '../../client/admin/topics.ts'
import { parseBootstrap } from '../../client/bootstrap.ts'
import { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import { brokerIds } from '../../cluster/brokers.ts'
import { findOrStartLocal } from '../../cluster/local.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { connect } from '../connect/cluster.ts'
import { registryServers } from '../connect/find-registry.ts'
import { clusterNamed, readClusters } from '../connect/settings/named-clusters.ts'
import { loadDeclaration } from '../declarations.ts'
import {
  type Command,
  type Completion,
  isShorthand,
  optionName,
  type Shorthand,
} from '../options/command.ts'
import { beginsWithName, findProgramArguments } from '../options/words.ts'
import { context } from '../run/context.ts'
import { type Machine, silent } from '../run/machine.ts'
import { toolNames } from '../tools.ts'
import { type Candidate, candidatesOf, fitting } from './candidates.ts'
import { commands, documentedCommands, findToolCommands } from './commands.ts'
import { listOptions } from './parse-command.ts'
import { listActions } from './short-forms.ts'
import { findShorthand } from './shorthands.ts'
import { toolGroups } from './tool-summaries.ts'

// The user is waiting for the completion, so requests have a short timeout.
const timeoutMs = 1500

/**
 * Prints a line for each candidate: the word, a tab and its description. Errors are not reported.
 */
export async function complete(machine: Machine, words: readonly string[]): Promise<void> {
  const [command = '', ...rest] = words
  // An SSH login and a registry's Retry-After aren't covered by the timeout of a request.
  const asked = await within(
    machine.clock,
    3 * timeoutMs,
    candidates(machine, named(command, rest)),
  )
  const found = asked.ended ? asked.value : []
  if (found === 'file') {
    machine.stdout.write(':file\n')
    return
  }
  const lines = fitting(found, rest.at(-1) ?? '').map(({ text, description = '' }) => {
    return description === '' ? text : `${text}\t${description.replace(/\s+/g, ' ')}`
  })
  machine.stdout.write(lines.map((line) => `${line}\n`).join(''))
}

type Line = {
  readonly tool: string | null
  readonly words: readonly string[]
  /** Set if it runs the tool, with which it may not share all options. */
  readonly shorthand?: Shorthand
  /** The short forms and nested commands that may come next. */
  readonly actions?: readonly Candidate[]
}

/**
 * `jackdaw topics …`, `jackdaw-topics …`, `kafka-topics.sh …` and `topics …` are completed alike.
 */
function named(command: string, rest: readonly string[]): Line {
  const name = command.replace(/^.*\//, '').replace(/\.sh$/, '')
  if (name === 'jackdaw') {
    const [first = '', ...others] = rest
    const shorthand = findShorthand(first)
    if (shorthand !== undefined && others.length > 0) {
      const isNamed = others.length === 1 ? !others[0]!.startsWith('-') : beginsWithName(others)
      return {
        tool: shorthand.tool,
        shorthand,
        words: isNamed ? [`--${shorthand.subject}`, ...others] : others,
      }
    }
    const nested = findToolCommands(first)?.subcommands ?? []
    const isNested = others.length > 1 && nested.some(({ name }) => name === others[0])
    if (!toolNames.includes(first) || others.length === 0 || isNested)
      return { tool: null, words: rest }
    const actions = [
      ...listActions(first).map(({ name, summary }) => ({ text: name, description: summary })),
      ...nested.map(({ name, summary }) => ({ text: name, description: summary })),
    ]
    return { tool: first, words: others, actions: others.length === 1 ? actions : [] }
  }
  const tool = name.replace(/^(kafka|jackdaw)-/, '')
  return { tool: toolNames.includes(tool) ? tool : null, words: rest }
}

async function candidates(
  machine: Machine,
  { tool, words, shorthand, actions = [] }: Line,
): Promise<Found> {
  if (tool === null) return completeOwn(machine, words)
  const declaration = (await shorthand?.load())?.declaration ?? (await loadDeclaration(tool))
  if (findProgramArguments(words, {}, declaration.options) !== undefined) return 'file'
  const wanted = candidatesOf(declaration, words)
  switch (wanted.kind) {
    case 'words':
      return [...actions, ...wanted.words]
    case 'file':
      return 'file'
    case 'cluster':
      return clusterNames(machine, wanted.prefix)
    default:
      return names(machine, wanted.kind, { words, prefix: wanted.prefix ?? '' })
  }
}

type Found = readonly Candidate[] | 'file'

function completeOwn(machine: Machine, words: readonly string[]): Found | Promise<Found> {
  if (words.length <= 1 || (words.length === 2 && words[0] === 'help')) return listCommands()
  const command = commands.find(({ name }) => name === words[0]) ?? findToolCommands(words[0]!)
  if (command === undefined || isShorthand(command)) return []
  return completeCommand(machine, command, words.slice(1))
}

function listCommands(): Candidate[] {
  const tools = Object.values(toolGroups).flatMap((summaries) => Object.entries(summaries))
  return [
    ...documentedCommands.map(({ name, summary }) => ({ text: name, description: summary })),
    ...tools.map(([text, description]) => ({ text, description })),
    { text: 'help', description: 'Print the help of a command' },
  ]
}

/** `words` follow the command's name. The last one is being typed. */
async function completeCommand(
  machine: Machine,
  command: Command,
  words: readonly string[],
): Promise<Found> {
  const { subcommands = [], arguments: args = [] } = command
  const subcommand = subcommands.find(({ name }) => name === words[0])
  if (subcommand !== undefined && words.length > 1)
    return completeCommand(machine, subcommand, words.slice(1))
  const options = listOptions(command)
  const findOptionWithValue = (word = '') =>
    options.find(
      (option) =>
        option.flags.includes('<') &&
        [optionName(option), ...(option.aliases ?? [])].includes(word),
    )
  const pending = findOptionWithValue(words.at(-2))
  if (pending !== undefined) return completeValue(machine, pending.completes ?? [], words)
  const flags = options.map((option) => ({
    text: optionName(option),
    description: option.description,
  }))
  if (words.at(-1)!.startsWith('-')) return flags
  if (words.length === 1 && subcommands.length > 0) {
    return [
      ...subcommands.map(({ name, summary }) => ({ text: name, description: summary })),
      ...flags,
    ]
  }
  const given = words
    .slice(0, -1)
    .filter((word, at) => !word.startsWith('-') && !findOptionWithValue(words[at - 1]))
  const argument = args[given.length] ?? args.find(({ syntax }) => syntax.includes('...'))
  if (argument?.completes === undefined) return flags
  if (argument.completes === 'broker') return [...idsOf(machine, words), ...flags]
  return completeValue(machine, argument.completes, words)
}

function completeValue(
  machine: Machine,
  kind: Completion,
  words: readonly string[],
): Found | Promise<Found> {
  switch (kind) {
    case 'file':
      return 'file'
    case 'broker':
      return idsOf(machine, words)
    case 'cluster':
      return clusterNames(machine)
    case 'subject':
      return subjects(machine, words)
    case 'topic':
    case 'group':
      return names(machine, kind, { words, prefix: '' })
    case 'topic-or-group':
      return topicsAndGroups(machine, words)
    default:
      return kind.map((text) => ({ text }))
  }
}

async function topicsAndGroups(machine: Machine, words: readonly string[]): Promise<Candidate[]> {
  const at = { words, prefix: '' }
  return [...(await names(machine, 'topic', at)), ...(await names(machine, 'group', at))]
}

/** The ids of the local cluster's brokers. Empty if there is no cluster. */
function idsOf(machine: Machine, words: readonly string[]): Candidate[] {
  const home = words.includes('--home') ? words[words.indexOf('--home') + 1] : undefined
  const at = orNull(() => context(machine, { home }))
  const ids = at && orNull(() => brokerIds(at.host, at.home))
  return (ids ?? []).map((id) => ({ text: String(id) }))
}

function clusterNames(machine: Machine, prefix = ''): Candidate[] {
  return (
    orNull(() =>
      [...readClusters(silent(machine)).keys()].map((name) => ({ text: `${prefix}${name}` })),
    ) ?? []
  )
}

/**
 * Those of the schema registry that the words name. Others choose these names, so the command line
 * does not get one that means something to a shell or is like an option.
 */
async function subjects(machine: Machine, words: readonly string[]): Promise<Candidate[]> {
  const argumentTo = (option: string) =>
    words.includes(option) ? { [option.slice(2)]: words[words.indexOf(option) + 1] } : {}
  const options = { ...argumentTo('--registry'), ...argumentTo('--cluster') }
  try {
    const quiet = silent(machine)
    const still = { ...quiet, env: { ...quiet.env, JACKDAW_NO_START: '1' } }
    const registry = new SchemaRegistry(await registryServers(options, still), { timeoutMs })
    const found = await registry.listSubjects()
    return found.filter((text) => lastWord(text) === text).map((text) => ({ text }))
  } catch {
    return []
  }
}

async function names(
  machine: Machine,
  kind: 'topic' | 'group',
  { words, prefix }: { words: readonly string[]; prefix: string },
): Promise<Candidate[]> {
  const behind = (option: string) => words[words.indexOf(option) + 1]
  const argumentTo = (option: string) => (words.includes(option) ? behind(option) : undefined)
  const given = argumentTo('--bootstrap-server')
  const name = argumentTo('--cluster')
  const local = () =>
    findOrStartLocal({
      host: clusterHost,
      env: machine.env,
      home: argumentTo('--home'),
      autoStart: false,
      onStarting: () => {},
    })
  try {
    const cluster =
      name !== undefined
        ? await connect(clusterNamed(name, silent(machine)), silent(machine))
        : new Cluster({
            bootstrap: given === undefined ? await local() : parseBootstrap(given),
            requestTimeoutMs: timeoutMs,
          })
    const found =
      kind === 'topic'
        ? (await listTopics(cluster, { timeoutMs })).map(({ name }) => name)
        : (await listGroups(cluster, { timeoutMs })).groups.map(({ groupId }) => groupId)
    return found.map((text) => ({ text: `${prefix}${text}` }))
  } catch {
    // Without a cluster there is nothing to complete.
    return []
  }
}
