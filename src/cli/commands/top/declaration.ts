import { defineCommand } from '../../options/command.ts'
import { connectOptions, formatOptions } from '../../options/shared-options.ts'

export const topCommand = defineCommand({
  name: 'top',
  group: 'Monitoring',
  summary: 'Monitor a cluster in the terminal',
  options: [
    ...formatOptions,
    { flags: '--registry <url>', description: 'Schema registry to decode records with' },
  ],
  shared: connectOptions,
  main: {
    '--key-format': 'Decode keys as long, hex and so on, or by a schema',
    '--value-format': 'The same for values',
    '--registry': 'Schema registry to decode records with',
  },
  examples: [
    { does: 'Monitor the local cluster', command: 'jackdaw top' },
    { does: 'Monitor another cluster', command: 'jackdaw top --cluster staging' },
  ],
  run: async (context, values) => (await import('./top.ts')).top(context, values),
})
