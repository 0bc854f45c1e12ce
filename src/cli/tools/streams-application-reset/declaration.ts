import { commandConfigOption, helpAndVersion, ownOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const streamsApplicationResetDeclaration = {
  name: 'streams-application-reset',
  kafkaName: 'kafka-streams-application-reset',
  summary:
    'This tool helps to quickly reset an application in order to reprocess its data from scratch.',
  options: [
    {
      name: 'application-id',
      description:
        'The application.id of a stopped Kafka Streams application. The tool resets its offsets and deletes its internal topics, but leaves its output topics and state.dir alone.',
      argument: { type: 'String', name: 'id', completes: 'group' },
      required: true,
    },
    {
      name: 'bootstrap-server',
      description:
        'Comma-separated broker addresses. The default applies only if no local cluster exists and none may be started.',
      argument: { type: 'String', name: 'server to connect to', isList: true },
      default: 'localhost:9092',
    },
    {
      name: 'input-topics',
      description:
        'Comma-separated input topics. They are reset to the earliest offset unless you choose another position.',
      argument: { type: 'String', name: 'list', isList: true, completes: 'topic' },
    },
    {
      name: 'intermediate-topics',
      description:
        'Comma-separated topics that the application both writes and reads. They are reset to the latest offset.',
      argument: { type: 'String', name: 'list', isList: true, completes: 'topic' },
      deprecated: true,
    },
    {
      name: 'internal-topics',
      description:
        'Delete only these internal topics. By default, the tool deletes all topics that start with the application ID and have a Kafka Streams suffix, such as -changelog.',
      argument: { type: 'String', name: 'list', completes: 'topic' },
    },
    { name: 'dry-run', description: 'Print the changes without applying them.' },
    { name: 'force', description: 'Remove the group’s remaining members.' },
    { name: 'to-offset', description: 'Reset to this offset.', argument: { type: 'Long' } },
    {
      name: 'to-datetime',
      description:
        'Reset to the first record at or after this time, such as 2026-11-25T09:00:00.000.',
      argument: { type: 'String' },
    },
    {
      name: 'by-duration',
      description: 'Reset to the first record of this period, such as PT15M.',
      argument: { type: 'String' },
    },
    { name: 'to-earliest', description: 'Reset to the earliest offset.' },
    { name: 'to-latest', description: 'Reset to the latest offset.' },
    {
      name: 'shift-by',
      description:
        'Move the offset forward by this many records, or back if the number is negative.',
      argument: { type: 'Long', name: 'number-of-offsets' },
    },
    {
      name: 'from-file',
      description: 'Reset to the offsets in this CSV file (topic,partition,offset).',
      argument: { type: 'String', completes: 'file' },
    },
    ...commandConfigOption('file name'),
    {
      name: 'config-file',
      description: 'Properties file for the admin client.',
      argument: { type: 'String', name: 'file name', completes: 'file' },
      deprecated: 'command-config',
    },
    ...helpAndVersion,
    ...ownOptions,
  ],
  examples: [
    {
      does: "Preview a reset, because deleted topics can't be restored",
      command: 'streams-application-reset --application-id counter --input-topics orders --dry-run',
    },
    {
      does: 'Reprocess the last day',
      command:
        'streams-application-reset --application-id counter --input-topics orders --by-duration P1D',
    },
  ],
} as const satisfies ToolDeclaration

export type StreamsApplicationResetOption = OptionName<typeof streamsApplicationResetDeclaration>
