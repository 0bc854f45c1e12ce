import { UserError } from '../../../base/user-error.ts'
import { defineCommand } from '../../options/command.ts'
import { debugOption } from '../../options/shared-options.ts'

export const shimsCommand = defineCommand({
  name: 'shims',
  group: 'Setup',
  summary: "Install the tools under Kafka's script names",
  arguments: [
    { syntax: '[directory]', description: 'Directory to write the scripts to', completes: 'file' },
  ],
  options: [
    { flags: '--short', description: "Use short names such as topics, instead of Kafka's" },
    {
      flags: '--kafka-home <directory>',
      description: 'Create a directory that looks like a Kafka installation',
      completes: 'file',
      conflicts: ['--short', 'directory'],
    },
  ],
  shared: [debugOption],
  main: {
    '--short': "Use names such as topics, instead of Kafka's",
    '--kafka-home': 'Create what looks like a Kafka installation',
  },
  examples: [
    { does: 'Create kafka-topics, kafka-topics.sh and so on', command: 'jackdaw shims ~/bin' },
    {
      does: 'Create jackdaw, topics, console-producer and so on',
      command: 'jackdaw shims --short ~/bin',
    },
  ],
  async run(context, { directory, kafkaHome, ...options }) {
    if (kafkaHome !== undefined)
      return (await import('./kafka-home/write-home.ts')).writeKafkaHome(context, kafkaHome)
    if (directory === undefined) throw new UserError('missing argument <directory>')
    return (await import('./shims.ts')).shims(context, directory, options)
  },
})

export const kafkaRunClassCommand = defineCommand({
  name: 'kafka-run-class',
  summary: "Stand in for Kafka's kafka-run-class.sh",
  passesThrough: true,
  arguments: [{ syntax: '[words...]', description: 'The Java class and its arguments' }],
  options: [
    {
      flags: '--kafka-home <directory>',
      description: 'Directory of the installation',
      required: true,
    },
  ],
  examples: [],
  run: async (context, values) =>
    (await import('./kafka-home/run-class.ts')).runClass(
      { ...context, folder: values.kafkaHome },
      values.words,
    ),
})
