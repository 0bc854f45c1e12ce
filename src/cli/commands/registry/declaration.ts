import { defineCommand } from '../../options/command.ts'
import { connectOptions, localOptions } from '../../options/shared-options.ts'

export const registryCommand = defineCommand({
  parent: 'schemas',
  name: 'serve',
  group: 'Cluster',
  summary: 'Run a schema registry for a cluster',
  details: [
    'The registry supports Avro, Protobuf and JSON Schema. If a cluster has several registries, they elect a leader and forward writes to it.',
  ],
  options: [
    {
      flags: '--port <number>',
      description: 'Port to listen on',
      default: '8081, or the next free port',
    },
    { flags: '--host <address>', description: 'Address to listen on', default: '127.0.0.1' },
    { flags: '--read-only', description: 'Reject all changes' },
  ],
  shared: connectOptions,
  examples: [
    { does: "Print the URL of the local cluster's registry", command: 'jackdaw schemas serve' },
    {
      does: 'Serve the schemas of another cluster until you press Ctrl-C',
      command: 'jackdaw schemas serve --cluster staging',
    },
  ],
  run: async (context, values) => (await import('./registry.ts')).registry(context, values),
})

export const serveSchemasCommand = defineCommand({
  name: 'serve-schemas',
  summary: 'Serve the registry connections that a broker accepts',
  shared: localOptions,
  examples: [],
  run: async (context) => (await import('./registry.ts')).serveSchemas(context),
})
