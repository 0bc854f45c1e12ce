import type { Command } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const addBrokerCommand: Command = {
  name: 'add-broker',
  group: 'Cluster',
  summary: 'Add a broker to the running cluster',
  shared: localOptions,
  examples: [{ does: 'Add a broker with the next free ID', command: 'jackdaw add-broker' }],
  run: async (context) => (await import('./add-remove-broker.ts')).addBroker(context),
}

export const removeBrokerCommand: Command = {
  name: 'remove-broker',
  group: 'Cluster',
  summary: 'Drain a broker and remove it permanently',
  arguments: [{ syntax: '<id>', description: 'Broker to remove', completes: 'broker' }],
  shared: localOptions,
  examples: [
    {
      does: "Move broker 3's partitions to the other brokers, then remove it",
      command: 'jackdaw remove-broker 3',
    },
  ],
  run: async (context, values) =>
    (await import('./add-remove-broker.ts')).removeBroker(context, values.id),
}
