import { drillIds } from '../../../drill/drill-ids.ts'
import { defineCommand } from '../../options/command.ts'
import {
  debugOption,
  envOption,
  jsonOptions,
  overrideOption,
} from '../../options/shared-options.ts'

export const drillCommand = defineCommand({
  name: 'drill',
  keepsHangUp: true,
  group: 'Testing',
  summary: 'Find out whether your service loses records',
  details: [
    "Runs your service against a temporary cluster, first without faults and then with each fault, and compares its output. The service's other side effects, such as database writes and HTTP calls, are real.",
    "The exit code is 1 if records were lost, reordered or stuck, 2 if there is no repeatable baseline or a loss wouldn't show, and 125 if the cluster can't start. With --compare, it is 1 if the output has changed.",
  ],
  usage: '--reads <topic=file> [options] -- <command> [arguments...]',
  errorExitCode: () => 2,
  passesThrough: true,
  arguments: [
    { syntax: '<command>', description: 'Program that runs your service' },
    { syntax: '[arguments...]', description: 'Its arguments' },
  ],
  options: [
    {
      flags: '--reads <topic=file>',
      description: 'Input topic, and a file with its records',
      repeatable: true,
      required: true,
    },
    {
      flags: '--vary <path>',
      description: "With fewer than 10 records, a field to make unique, such as '$.order.id'",
      repeatable: true,
    },
    { flags: '--writes <topic>', description: 'Output topic to check', repeatable: true },
    {
      flags: '--check <command>',
      description: "Shell command that prints the service's other results, one per line",
    },
    {
      flags: '--reset <command>',
      description: "Shell command that clears the service's other state before each run",
    },
    { flags: '--exactly-once', description: 'Fail on duplicates too' },
    {
      flags: '--only <drills>',
      description: `Run only these drills: ${drillIds.join(', ')}`,
      repeatable: true,
      completes: drillIds,
    },
    {
      flags: '--seed <number>',
      description: 'Place the faults as in an earlier run',
      default: 'random',
    },
    {
      flags: '--start-timeout <duration>',
      description: 'How long the service may take to start reading',
      default: '60s',
    },
    {
      flags: '--patience <duration>',
      description: 'How long the service may make no progress, or delay a retry',
      default: '60s',
    },
    {
      flags: '--apply <file>',
      description: 'Create the topics and schemas in this file first',
      completes: 'file',
    },
    {
      flags: '--save <file>',
      description: "Run no drills, and save the service's output as a snapshot",
      completes: 'file',
    },
    {
      flags: '--compare <file>',
      description: 'Run no drills, and show how the output differs from this snapshot',
      completes: 'file',
    },
    {
      flags: '--ignore <path>',
      description: "Leave a field out of the snapshot or comparison, such as '$.version'",
      repeatable: true,
    },
    envOption,
    {
      flags: '--template <file[=target]>',
      description: "Fill in {address} and {instance} in the service's configuration file",
      repeatable: true,
      completes: 'file',
    },
    overrideOption,
    { flags: '--junit <file>', description: 'Write a JUnit XML report', completes: 'file' },
    {
      flags: '--html <file>',
      description: 'Write an HTML report with the timeline of each failed drill',
      completes: 'file',
    },
    ...jsonOptions,
  ],
  shared: [debugOption],
  main: {
    '--reads': 'Input topic, and a file with its records',
    '--writes': 'Output topic to check',
    '--check': 'Shell command that prints the other results',
    '--reset': "Shell command that clears the service's state",
    '--exactly-once': 'Fail on duplicates too',
    '--only': 'Run only these drills, such as kill,leader',
    '--seed': 'Place the faults as in an earlier run',
    '--save': "Only save the service's output as a snapshot",
    '--compare': 'Only compare the output with a snapshot',
    '--html': 'Write an HTML report',
  },
  sections: {
    'Input and results': '--reads --vary --writes --check --reset --exactly-once',
    Drills: '--only --seed --start-timeout --patience',
    'Set-up': '--apply --env --template --override',
    Snapshots: '--save --compare --ignore',
    Reports: '--junit --html --json --output',
  },
  examples: [
    {
      does: 'Test a service that reads orders and writes invoices',
      command: 'jackdaw drill --reads orders=orders.jsonl --writes invoices -- ./billing',
    },
    {
      does: 'Test a service that writes to a database',
      command:
        'jackdaw drill --reads orders=orders.jsonl --check ./rows.sh --reset ./truncate.sh -- ./gradlew bootRun',
    },
    {
      does: 'Show what a new version changes, after --save with the old one',
      command:
        'jackdaw drill --reads orders=orders.jsonl --writes invoices --compare invoices.snap -- python billing.py',
    },
  ],
  run: async (context, values) =>
    (await import('./drill.ts')).drill(context, [values.command, ...values.arguments], values),
})
