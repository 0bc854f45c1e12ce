import { commandConfigOption, helpAndVersion, ownOptions } from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

export const streamsApplicationResetDeclaration = {
  name: 'streams-application-reset',
  kafkaName: 'kafka-streams-application-reset',
  summary:
    'This tool helps to quickly reset an application in order to reprocess its data from scratch.',
  options: [
    {
      name: 'application-id',
      description:
        'The application.id of a stopped Kafka Streams application. Its offsets are moved and its internal topics are deleted. Its output topics and its state.dir stay.',
      argument: { type: 'String', name: 'id', completes: 'group' },
      required: true,
    },
    {
      name: 'bootstrap-server',
      description:
        'Addresses of brokers, separated by commas. The default counts only if there is no local cluster and none may be started.',
      argument: { type: 'String', name: 'server to connect to' },
      default: 'localhost:9092',
    },
    {
      name: 'input-topics',
      description:
        'The topics to read again, separated by commas. Their offsets move to the oldest record, unless another option names a place.',
      argument: { type: 'String', name: 'list', completes: 'topic' },
    },
    {
      name: 'intermediate-topics',
      description: 'Topics that the application writes and reads. Their offsets move to the end.',
      argument: { type: 'String', name: 'list', completes: 'topic' },
      deprecated: true,
    },
    {
      name: 'internal-topics',
      description:
        'Delete only these internal topics. Otherwise the tool deletes all that begin with the id and end as Kafka Streams names them, such as -changelog.',
      argument: { type: 'String', name: 'list', completes: 'topic' },
    },
    { name: 'dry-run', description: 'Only show what would be done.' },
    { name: 'force', description: 'Remove the members that the group still has.' },
    { name: 'to-offset', description: 'Move to this offset.', argument: { type: 'Long' } },
    {
      name: 'to-datetime',
      description: 'Move to the first record at or after this time: YYYY-MM-DDThh:mm:ss.sss.',
      argument: { type: 'String' },
    },
    {
      name: 'by-duration',
      description: 'Move to the first record that is at most this old: PnDTnHnMnS.',
      argument: { type: 'String' },
    },
    { name: 'to-earliest', description: 'Move to the oldest record.' },
    { name: 'to-latest', description: 'Move behind the last record.' },
    {
      name: 'shift-by',
      description: 'Move by this number of offsets, which may be negative.',
      argument: { type: 'Long', name: 'number-of-offsets' },
    },
    {
      name: 'from-file',
      description: 'Move to the offsets in this file, whose lines are topic,partition,offset.',
      argument: { type: 'String', completes: 'file' },
    },
    ...commandConfigOption('file name'),
    {
      name: 'config-file',
      description: 'The old name.',
      argument: { type: 'String', name: 'file name', completes: 'file' },
      deprecated: 'command-config',
    },
    ...helpAndVersion,
    ...ownOptions,
  ],
  examples: [
    {
      does: 'see what a reset would do; deleted topics cannot be restored',
      command: 'streams-application-reset --application-id counter --input-topics orders --dry-run',
    },
    {
      does: 'process the last day again',
      command:
        'streams-application-reset --application-id counter --input-topics orders --by-duration P1D',
    },
  ],
} as const satisfies ToolDeclaration
