import { defineCommand } from '../../options/command.ts'
import { connectOptions, formatOptions } from '../../options/shared-options.ts'

export const uiCommand = defineCommand({
  name: 'ui',
  group: 'Monitoring',
  summary: 'Open the web UI',
  options: [
    {
      flags: '--port <number>',
      description: 'Port to listen on',
      default: '9900, or the next free port',
    },
    { flags: '--host <address>', description: 'Address to listen on', default: '127.0.0.1' },
    { flags: '--read-only', description: 'Reject all changes to the cluster' },
    { flags: '--no-open', description: 'Print the URL without opening a browser' },
    ...formatOptions,
    { flags: '--registry <url>', description: 'Schema registry to decode records with' },
  ],
  shared: connectOptions,
  main: {
    '--port': 'Port to listen on',
    '--host': 'Address to listen on',
    '--read-only': 'Reject all changes to the cluster',
    '--no-open': 'Print the URL without opening a browser',
    '--registry': 'Schema registry to decode records with',
  },
  sections: {
    Server: '--port --host --read-only --no-open',
    Decoding: '--key-format --value-format --message --key-message --registry',
  },
  examples: [
    { does: 'Open the local cluster in your browser', command: 'jackdaw ui' },
    {
      does: 'Browse another cluster without allowing changes',
      command: 'jackdaw ui --cluster staging --read-only',
    },
  ],
  run: async (context, values) => (await import('./ui.ts')).ui(context, values),
})
