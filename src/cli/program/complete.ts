/** `jackdaw complete -- WORDS`, which the shell's completion script runs. */

import { lastWord } from '../../base/shell-word.ts'
import { listGroups } from '../../client/admin/list-groups.ts'
import { listTopics } from '../../client/admin/topics.ts'
import { parseBootstrap } from '../../client/bootstrap.ts'
import { Cluster } from '../../client/cluster.ts'
import { brokerIds } from '../../cluster/brokers.ts'
import { findOrStartLocal } from '../../cluster/local.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { connect } from '../connect/cluster.ts'
import { registryServers } from '../connect/find-registry.ts'
import { clusterNamed, readClusters } from '../connect/settings/named-clusters.ts'
import { loadDeclaration } from '../declarations.ts'
import { beginsWithName, short } from './shorthands.ts'
import { context } from '../run/context.ts'
import { type Machine, silent } from '../run/machine.ts'
import { toolNames } from '../tools.ts'
import { type Candidate, candidatesOf, fitting } from './candidates.ts'
import { shells } from '../commands/completion/scripts.ts'

// The user is waiting for the completion, so requests have a short timeout.
const timeoutMs = 1500

/** A verb of `jackdaw`, as far as completion needs it. */
export type Verb = {
  readonly name: string
  readonly description: string
  readonly options: readonly Candidate[]
  /** The name of the first argument. Null if there is none. */
  readonly argument: string | null
  /** Those of a verb such as `jackdaw clusters add`. */
  readonly commands: readonly Verb[]
}

/**
 * Prints a line for each candidate: the word, a tab and its description. Errors are not reported.
 */
export async function complete(
  machine: Machine,
  words: readonly string[],
  verbs: readonly Verb[],
): Promise<void> {
  const [command = '', ...rest] = words
  const found = await candidates(machine, named(command, rest), verbs)
  if (found === 'file') {
    machine.stdout.write(':file\n')
    return
  }
  const lines = fitting(found, rest.at(-1) ?? '').map(({ text, description = '' }) => {
    return description === '' ? text : `${text}\t${description.replace(/\s+/g, ' ')}`
  })
  machine.stdout.write(lines.map((line) => `${line}\n`).join(''))
}

type Line = { readonly tool: string | null; readonly words: readonly string[] }

/**
 * `jackdaw topics …`, `jackdaw-topics …`, `kafka-topics.sh …` and `topics …` are completed alike.
 */
function named(command: string, rest: readonly string[]): Line {
  const name = command.replace(/^.*\//, '').replace(/\.sh$/, '')
  if (name === 'jackdaw') {
    const [first = '', ...others] = rest
    const shorthand = Object.hasOwn(short, first) ? short[first] : undefined
    if (shorthand !== undefined && others.length > 0) {
      const isNamed = others.length === 1 ? !others[0]!.startsWith('-') : beginsWithName(others)
      return {
        tool: shorthand.tool,
        words: isNamed ? [`--${shorthand.subject}`, ...others] : others,
      }
    }
    return toolNames.includes(first) && others.length > 0
      ? { tool: first, words: others }
      : { tool: null, words: rest }
  }
  const tool = name.replace(/^(kafka|jackdaw)-/, '')
  return { tool: toolNames.includes(tool) ? tool : null, words: rest }
}

async function candidates(
  machine: Machine,
  { tool, words }: Line,
  verbs: readonly Verb[],
): Promise<readonly Candidate[] | 'file'> {
  if (tool === null) return verbCandidates(machine, words, verbs)
  const wanted = candidatesOf(await loadDeclaration(tool), words)
  switch (wanted.kind) {
    case 'words':
      return wanted.words
    case 'file':
      return 'file'
    case 'cluster':
      return clusterNames(machine, wanted.prefix)
    default:
      return names(machine, wanted.kind, { words, prefix: wanted.prefix ?? '' })
  }
}

const fileOptions = ['--home', '--config', '--command-config', '--apply', '--password-file']

function verbCandidates(
  machine: Machine,
  words: readonly string[],
  verbs: readonly Verb[],
): readonly Candidate[] | 'file' | Promise<readonly Candidate[]> {
  if (words.length <= 1) return namesOf(verbs)
  const verb = verbs.find(({ name }) => name === words[0])
  if (verb === undefined) return []
  const option = words.at(-2)!
  if (fileOptions.includes(option)) return 'file'
  if (['--cluster', '--from-cluster', '--to-cluster'].includes(option)) return clusterNames(machine)
  if (option === '--subject') return subjects(machine, words)
  if (verb.commands.length > 0) {
    if (words.length === 2) return [...namesOf(verb.commands), ...verb.options]
    if (verb.name === 'clusters' && words[1] === 'remove') return clusterNames(machine)
    return verbCandidates(machine, words.slice(1), verb.commands)
  }
  if (words.at(-1)!.startsWith('-')) return verb.options
  switch (verb.argument) {
    case 'shell':
      return shells.map((text) => ({ text }))
    case 'folder':
    case 'file':
      return 'file'
    case 'id':
    case 'ids':
      return [...idsOf(machine, words), ...verb.options]
    case 'subject':
      return words.length === 2 ? subjects(machine, words) : verb.options
    case 'topic':
      // The topics of "jackdaw copy" are those of another cluster.
      return verb.name === 'find' && words.length === 2
        ? names(machine, 'topic', { words, prefix: '' })
        : verb.options
    case 'group':
      return words.length === 2 ? names(machine, 'group', { words, prefix: '' }) : verb.options
    case 'topic-or-group':
      return words.length === 2 ? topicsAndGroups(machine, words) : verb.options
    default:
      return verb.options
  }
}

async function topicsAndGroups(machine: Machine, words: readonly string[]): Promise<Candidate[]> {
  const at = { words, prefix: '' }
  return [...(await names(machine, 'topic', at)), ...(await names(machine, 'group', at))]
}

const namesOf = (verbs: readonly Verb[]): Candidate[] =>
  verbs.map(({ name, description }) => ({ text: name, description }))

/** The ids of the local cluster's brokers. Empty if there is no cluster. */
function idsOf(machine: Machine, words: readonly string[]): Candidate[] {
  try {
    const home = words.includes('--home') ? words[words.indexOf('--home') + 1] : undefined
    const at = context(machine, { home })
    return brokerIds(at.host, at.home).map((id) => ({ text: String(id) }))
  } catch {
    return []
  }
}

function clusterNames(machine: Machine, prefix = ''): Candidate[] {
  try {
    return [...readClusters(silent(machine)).keys()].map((name) => ({ text: `${prefix}${name}` }))
  } catch {
    return []
  }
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
