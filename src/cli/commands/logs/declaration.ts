import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const logsCommand = defineCommand({
  name: 'logs',
  group: 'Cluster',
  summary: 'Print the broker logs',
  endsWithReader: true,
  arguments: [
    {
      syntax: '[ids...]',
      description: 'Brokers whose logs to print (default: all)',
      completes: 'broker',
    },
  ],
  options: [
    { flags: '-f, --follow', description: 'Keep printing new lines until you press Ctrl-C' },
    { flags: '--text', description: 'Print readable lines instead of JSON, as at a terminal' },
    { flags: '--json', description: 'Print JSON Lines, even at a terminal', conflicts: ['--text'] },
  ],
  shared: localOptions,
  examples: [
    { does: 'Follow the logs of all brokers', command: 'jackdaw logs --follow' },
    { does: 'Search the log of broker 2', command: 'jackdaw logs 2 --text | grep WARN' },
  ],
  run: async (context, values) => (await import('./logs.ts')).logs(context, values.ids, values),
})
