import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const addBrokerCommand = defineCommand({
  parent: 'broker',
  name: 'add',
  group: 'Cluster',
  summary: 'Add a broker to the running cluster',
  shared: localOptions,
  examples: [{ does: 'Add a broker with the next free ID', command: 'jackdaw broker add' }],
  run: async (context) => (await import('./add-remove-broker.ts')).addBroker(context),
})

export const removeBrokerCommand = defineCommand({
  parent: 'broker',
  name: 'remove',
  group: 'Cluster',
  summary: 'Drain a broker and remove it permanently',
  arguments: [{ syntax: '<id>', description: 'Broker to remove', completes: 'broker' }],
  shared: localOptions,
  examples: [
    {
      does: "Move broker 3's partitions to the other brokers, then remove it",
      command: 'jackdaw broker remove 3',
    },
  ],
  run: async (context, values) =>
    (await import('./add-remove-broker.ts')).removeBroker(context, values.id),
})
