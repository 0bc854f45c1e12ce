import { commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const reassignPartitionsDeclaration = {
  name: 'reassign-partitions',
  kafkaName: 'kafka-reassign-partitions',
  summary: 'This tool helps to move topic partitions between replicas.',
  actions: ['generate', 'execute', 'verify', 'cancel', 'list'],
  options: [
    {
      name: 'bootstrap-server',
      description: 'Comma-separated broker addresses: host:port, or the path of a Unix socket.',
      actions: 'all',
      argument: {
        type: 'String',
        name: 'Server(s) to use for bootstrapping',
        isList: true,
        optional: true,
      },
    },
    {
      name: 'bootstrap-controller',
      description: 'Comma-separated controller addresses, for --cancel and --list.',
      actions: ['cancel', 'list'],
      argument: {
        type: 'String',
        name: 'bootstrap controller to connect to',
        isList: true,
        optional: true,
      },
    },
    ...commandConfigOption('Admin client property file'),
    {
      name: 'generate',
      description:
        'Generate a reassignment plan without executing it. Save the plan, because each run proposes a different one.',
    },
    { name: 'execute', description: 'Start the reassignments in a plan.' },
    {
      name: 'verify',
      description: "Show a plan’s progress, and remove its throttles once it's complete.",
    },
    { name: 'cancel', description: 'Cancel the reassignments in a plan.' },
    { name: 'list', description: 'List the reassignments in progress.' },
    {
      name: 'reassignment-json-file',
      description:
        'JSON file with the plan: {"version": 1, "partitions": [{"topic": "orders", "partition": 0, "replicas": [1, 2]}]}.',
      actions: ['execute', 'verify', 'cancel'],
      argument: { type: 'String', name: 'manual assignment json file path', completes: 'file' },
    },
    {
      name: 'topics-to-move-json-file',
      description:
        'JSON file with the topics for --generate: {"version": 1, "topics": [{"topic": "orders"}]}.',
      actions: ['generate'],
      argument: { type: 'String', name: 'topics to reassign json file path', completes: 'file' },
    },
    {
      name: 'broker-list',
      description: 'Comma-separated IDs of the brokers to assign replicas to.',
      actions: ['generate'],
      argument: { type: 'String', name: 'brokerlist', isList: true },
    },
    {
      name: 'disable-rack-aware',
      description: 'Ignore racks when assigning replicas.',
      actions: ['generate'],
    },
    {
      name: 'throttle',
      description: 'Throttle for moves between brokers, in bytes per second.',
      actions: ['execute'],
      argument: { type: 'Long', name: 'throttle' },
      default: '-1',
    },
    {
      name: 'replica-alter-log-dirs-throttle',
      description: 'Throttle for moves between log directories, in bytes per second.',
      actions: ['execute'],
      argument: { type: 'Long', name: 'replicaAlterLogDirsThrottle' },
      default: '-1',
    },
    {
      name: 'timeout',
      description: 'How long to wait for moves between log directories to start, in milliseconds.',
      actions: ['execute', 'cancel'],
      argument: { type: 'Long', name: 'timeout' },
      default: '10000',
    },
    {
      name: 'additional',
      description: 'Execute the plan even if other reassignments are in progress.',
      actions: ['execute'],
    },
    {
      name: 'preserve-throttles',
      description: 'Keep the throttles in place.',
      actions: ['verify', 'cancel'],
    },
    {
      name: 'disallow-replication-factor-change',
      description: 'Reject a plan that changes a partition’s replication factor.',
      actions: ['execute'],
    },
    ...usualOptions,
  ],
  main: {
    '--generate': 'Propose a plan, on the last line',
    '--topics-to-move-json-file': '{"topics": [{"topic": "orders"}]}',
    '--broker-list': 'Brokers for --generate, such as 1,2,3',
    '--execute': 'Start the moves of a plan',
    '--verify': 'Show their progress, and end throttles',
    '--cancel': 'Cancel them',
    '--reassignment-json-file': 'The plan',
    '--throttle': 'Limit the moves, in bytes per second',
    '--list': 'List the moves in progress',
  },
  examples: [
    {
      does: 'Generate a plan',
      command:
        'reassign-partitions --generate --topics-to-move-json-file topics.json --broker-list 1,2',
    },
    {
      does: 'Execute a plan and show its progress',
      command: 'reassign-partitions --execute --reassignment-json-file plan.json',
    },
    { does: 'List the reassignments in progress', command: 'reassign-partitions --list' },
  ],
} as const satisfies ToolDeclaration

export type ReassignPartitionsOption = OptionName<typeof reassignPartitionsDeclaration>
