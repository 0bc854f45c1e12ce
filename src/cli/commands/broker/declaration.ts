import { defineCommand } from '../../options/command.ts'
import { localOptions, overrideOption } from '../../options/shared-options.ts'

export const brokerCommand = defineCommand({
  name: 'broker',
  group: 'Cluster',
  summary: 'Run one broker in the foreground, or add or remove one',
  options: [
    {
      flags: '--config <file>',
      description: "Broker config file, in the format of Kafka's server.properties",
      completes: 'file',
    },
    overrideOption,
    {
      flags: '--container',
      description:
        'Listen on all interfaces: Kafka clients on port 9092, the schema registry on 8081 and the web UI on 9900',
    },
  ],
  shared: localOptions,
  main: {
    '--config': "Config file, like Kafka's server.properties",
    '--override': 'Override a broker config until it stops',
    '--container': 'Listen on all interfaces, with the web UI',
  },
  examples: [
    {
      does: 'Use an Apache Kafka config file',
      command: 'jackdaw broker --config server.properties',
    },
  ],
  run: async (context, values) => (await import('./broker.ts')).broker(context, values),
})
