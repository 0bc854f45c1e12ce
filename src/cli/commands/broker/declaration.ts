import { defineCommand } from '../../options/command.ts'
import { localOptions, overrideOption } from '../../options/shared-options.ts'

const balanceCommand = defineCommand({
  name: 'balance',
  summary: 'Spread replicas and leaders evenly over the brokers',
  details: [
    'This keeps every replication factor, and first waits for any running reassignments. For another cluster than the local one, use "jackdaw reassign-partitions".',
  ],
  options: [{ flags: '--dry-run', description: 'Show the result without changing anything' }],
  shared: localOptions,
  examples: [
    { does: 'Put a new broker to work', command: 'jackdaw broker balance' },
    { does: 'Preview the result', command: 'jackdaw broker balance --dry-run' },
  ],
  run: async (context, values) =>
    (await import('./balance.ts')).balanceBrokers(context, values.dryRun === true),
})

export const brokerCommand = defineCommand({
  name: 'broker',
  keepsHangUp: true,
  group: 'Cluster',
  summary: 'Run a broker in the foreground, or manage the local ones',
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
  subcommands: [balanceCommand],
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
