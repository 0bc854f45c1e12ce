import { defineCommand } from '../../options/command.ts'
import { debugOption, envOption, overrideOption } from '../../options/shared-options.ts'

export const runCommand = defineCommand({
  name: 'run',
  keepsHangUp: true,
  group: 'Testing',
  summary: 'Run a command against a temporary cluster',
  details: [
    "The command finds the cluster's address in KAFKA_BOOTSTRAP_SERVERS, and the cluster is deleted when the command exits. The exit code is the command's, or 125 if the cluster can't start.",
  ],
  usage: '[options] -- <command> [arguments...]',
  passesThrough: true,
  arguments: [
    { syntax: '<command>', description: 'Program to run' },
    { syntax: '[arguments...]', description: 'Its arguments' },
  ],
  options: [
    {
      flags: '--brokers <count>',
      description: 'Number of brokers',
      default: '1, or as many as --port lists or --apply needs',
    },
    {
      flags: '--port <number>',
      description:
        'Port of the first broker, which further brokers follow, or a list with one port for each broker, such as 9092,9192',
      default: 'free ports',
    },
    {
      flags: '--registry-port <number>',
      description: 'Port of the schema registry',
      default: 'a free port',
    },
    overrideOption,
    envOption,
    {
      flags: '--apply <file>',
      description: 'Create the topics in this file before the command starts',
      completes: 'file',
    },
    {
      flags: '--secure',
      description: 'Require TLS and SASL, and pass the credentials in environment variables',
    },
    { flags: '--no-registry', description: 'Disable the schema registry' },
  ],
  shared: [debugOption],
  main: {
    '--brokers': 'Number of brokers',
    '--port': 'Fixed port, or a list with one for each broker',
    '--apply': 'Create the topics in this file first',
    '--env': 'Another environment variable for the address',
    '--override': 'Override a broker config',
    '--secure': 'Require TLS and SASL',
    '--no-registry': 'Disable the schema registry',
  },
  examples: [
    { does: 'Run your tests', command: 'jackdaw run -- npm test' },
    {
      does: 'Listen on localhost:9092, and create topics first',
      command: 'jackdaw run --port 9092 --apply topics.yaml -- ./gradlew test',
    },
  ],
  run: async (context, values) =>
    (await import('./run.ts')).run(context, [values.command, ...values.arguments], values),
})
