import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const clientConfigCommand = defineCommand({
  parent: 'user',
  name: 'config',
  group: 'Setup',
  summary: 'Print client settings for a user',
  arguments: [{ syntax: '<user>', description: 'User to authenticate as' }],
  options: [
    {
      flags: '--for <client>',
      description:
        'Format: java, librdkafka, kafkajs, python, confluent-kafka, go, env or registry',
      completes: [
        'java',
        'librdkafka',
        'kafkajs',
        'python',
        'confluent-kafka',
        'go',
        'env',
        'registry',
      ],
    },
  ],
  shared: localOptions,
  main: {
    '--for': 'Client, such as java, librdkafka, kafkajs or env',
  },
  examples: [
    {
      does: 'Write a properties file for a Java client',
      command: 'jackdaw user config alice --for java > client.properties',
    },
  ],
  run: async (context, values) =>
    (await import('./client-config.ts')).clientConfig(context, values.user, values),
})
