/** Suggests what the user meant by an unknown command. */
import { nearest } from '../../base/nearest.ts'
import { toolNames } from '../tools.ts'
import { commands, findNestedName } from './commands.ts'

/** Words that other tools use, by the command that does the same job. */
const synonyms: { readonly [command: string]: readonly string[] } = {
  'topics create': ['create', 'new', 'add', 'make', 'mk', 'create-topic'],
  'topics list': ['list', 'ls', 'list-topics', 'metadata'],
  'topics describe': ['describe', 'show', 'inspect'],
  'topics --help': [
    'topic',
    'delete',
    'remove',
    'rm',
    'drop',
    'alter',
    'purge',
    'truncate',
    'empty',
  ],
  'groups list': ['group', 'consumers'],
  produce: ['send', 'write', 'publish', 'pub', 'put', 'push', 'post', 'producer'],
  consume: ['tail', 'read', 'cat', 'get', 'sub', 'subscribe', 'listen', 'head', 'peek', 'consumer'],
  find: ['search', 'grep', 'query'],
  lag: ['offsets'],
  start: ['up', 'serve', 'server', 'init', 'launch', 'dev'],
  stop: ['down', 'shutdown', 'quit', 'exit'],
  status: ['ps', 'health', 'info', 'brokers'],
  run: ['test', 'exec'],
  top: ['watch', 'monitor', 'tui'],
  ui: ['web', 'console', 'dashboard', 'gui', 'open', 'browse'],
  why: ['debug', 'diagnose', 'explain', 'troubleshoot'],
  doctor: ['check', 'ping'],
  clusters: ['profile', 'profiles', 'context', 'contexts'],
  copy: ['cp', 'mirror', 'clone', 'migrate', 'sync'],
  apply: ['import'],
  checkpoint: ['snapshot', 'save'],
  '--version': ['version'],
}

/** These can delete data or break a running cluster, so a guess never leads to one. */
export const destructiveCommands = [
  ...['reset', 'revert', 'rollback', 'remove-broker', 'kill', 'pause', 'fail', 'graduate'],
  ...['delete-records', 'streams-application-reset'],
]

/** Returns the words after `jackdaw`, or null if nothing is close enough. */
export function suggestCommand(typed: string): string | null {
  const word = typed.toLowerCase()
  const byMeaning = Object.keys(synonyms).find((command) => synonyms[command]!.includes(word))
  if (byMeaning !== undefined) return byMeaning
  const own = commands.flatMap(({ name, group }) => (group === undefined ? [] : [name]))
  const bySpelling = nearest(word, [...own, ...toolNames, 'help'])
  if (bySpelling === null || destructiveCommands.includes(bySpelling)) return null
  const command = commands.find(({ name }) => name === bySpelling)
  return (command && findNestedName(command)) ?? bySpelling
}
