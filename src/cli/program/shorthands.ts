import type { Machine } from '../run/machine.ts'
import type { Tool } from '../run/tool.ts'

/** A verb that runs a tool with some options, such as `jackdaw consume orders`. */
export type Shorthand = {
  readonly tool: string
  readonly summary: string
  readonly load: () => Promise<Tool>
  /** The option whose value is the first word. */
  readonly subject: 'topic' | 'group'
  /** The options that the command line does not have, but needs. */
  readonly presets: (words: readonly string[], machine: Machine) => string[]
  /** What most people want. `options` are those of the tool. */
  readonly help: {
    readonly usage: string
    readonly options: readonly string[]
    readonly examples: readonly string[]
  }
}

const has = (words: readonly string[], option: string): boolean =>
  words.some((word) => new RegExp(`^--?${option}(=|$)`).test(word))

export const short: { readonly [verb: string]: Shorthand } = {
  consume: {
    tool: 'console-consumer',
    summary: 'print the records of a topic, for people or as JSON (--output)',
    load: async () => (await import('../tools/console-consumer/console-consumer.ts')).tool,
    subject: 'topic',
    presets: (words, { stdout }) =>
      has(words, 'output') ? [] : ['--output', stdout.isTerminal ? 'pretty' : 'jsonl'],
    help: {
      usage: 'TOPIC [options]',
      options: [
        ...['from-beginning', 'tail', 'from', 'to', 'follow', 'grep', 'where', 'max-messages'],
        ...['output', 'group', 'registry', 'cluster', 'bootstrap-server'],
      ],
      examples: [
        'jackdaw consume orders --from-beginning',
        'jackdaw consume orders --tail 10',
        "jackdaw consume orders --where '$.total>=100'",
      ],
    },
  },
  produce: {
    tool: 'console-producer',
    summary: 'write records: a value, or JSON from standard input (--input plain for text)',
    load: async () => (await import('../tools/console-producer/console-producer.ts')).tool,
    subject: 'topic',
    presets: (words, { stdin }) => {
      if (has(words, 'input')) return []
      // A person who types records does not think of JSON.
      const isTyped = stdin.isTerminal && words.length === 1 && beginsWithName(words)
      return ['--input', isTyped ? 'plain' : 'jsonl']
    },
    help: {
      usage: 'TOPIC [VALUE] [options]',
      options: [
        ...['key', 'header', 'no-value', 'schema', 'key-schema', 'message', 'key-message', 'input'],
        ...['registry', 'cluster', 'bootstrap-server'],
      ],
      examples: [
        'jackdaw produce orders hello',
        'jackdaw produce orders --key anna \'{"total": 7}\'',
        'jackdaw produce orders < records.jsonl',
        'jackdaw produce orders --input plain < access.log',
        'jackdaw consume old --from-beginning --timeout-ms 3000 | jackdaw produce new',
      ],
    },
  },
  lag: {
    tool: 'consumer-groups',
    summary: 'show how far a group is behind, or all groups',
    load: async () => (await import('../tools/consumer-groups/consumer-groups.ts')).tool,
    subject: 'group',
    presets: (words) => [
      '--describe',
      '--any-type',
      ...(beginsWithName(words) || has(words, 'group') ? [] : ['--all-groups']),
    ],
    help: {
      usage: '[GROUP] [options]',
      options: [
        ...['watch', 'until-lag', 'max-lag', 'since', 'members', 'topic'],
        ...['output', 'cluster', 'bootstrap-server'],
      ],
      examples: ['jackdaw lag', 'jackdaw lag billing --watch', 'jackdaw lag billing --until-lag 0'],
    },
  },
}

/** Whether the first word is the topic or the group, as in `jackdaw consume orders`. */
export function beginsWithName(words: readonly string[]): boolean {
  return /^[^-]/.test(words[0] ?? '')
}

/** Translates the words after the verb into the tool's command line. */
export function toolWords(
  { subject, presets }: Shorthand,
  words: readonly string[],
  machine: Machine,
): string[] {
  const name = beginsWithName(words) ? [`--${subject}`] : []
  return [...presets(words, machine), ...name, ...words]
}
