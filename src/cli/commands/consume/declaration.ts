import type { Shorthand } from '../../options/command.ts'
import { hasOption } from '../../options/words.ts'

export const consumeCommand: Shorthand = {
  name: 'consume',
  group: 'Data',
  summary: 'Read records from a topic',
  usage: '<topic> [options]',
  tool: 'console-consumer',
  load: async () => (await import('../../tools/console-consumer/console-consumer.ts')).tool,
  subject: 'topic',
  presets: (words, { stdout }) =>
    hasOption(words, 'output') ? [] : ['--output', stdout.isTerminal ? 'pretty' : 'jsonl'],
  featured: [
    ...['from-beginning', 'tail', 'from', 'to', 'follow', 'grep', 'where', 'max-messages'],
    ...['output', 'group', 'registry', 'cluster', 'bootstrap-server'],
  ],
  aliases: {
    '--limit': '--max-messages',
    '-n': '--max-messages',
    '-c': '--max-messages',
    '--last': '--tail',
    '--since': '--from',
    '--until': '--to',
    '--json': '--output=jsonl',
    '-g': '--group',
    '-p': '--partition',
    '-o': '--offset',
  },
  examples: [
    {
      does: 'Print all records, then wait for new ones',
      command: 'jackdaw consume orders --from-beginning',
    },
    { does: 'Print the last 10 records', command: 'jackdaw consume orders --tail 10' },
    { does: 'Filter by a JSON field', command: "jackdaw consume orders --where '$.total>=100'" },
  ],
}
