import { defineCommand } from '../../options/command.ts'
import {
  allowWritesOption,
  localOptions,
  noStartOption,
  timeRangeOptions,
} from '../../options/shared-options.ts'

export const copyCommand = defineCommand({
  name: 'copy',
  group: 'Migration',
  summary: 'Copy a topic or a whole cluster to another cluster',
  details: ['Run the same command again to resume a copy, or to copy new records.'],
  arguments: [{ syntax: '[topic]', description: 'Topic to copy' }],
  options: [
    {
      flags: '--all',
      description: 'Copy all topics, along with group offsets, ACLs, quotas and schemas',
    },
    {
      flags: '--from-cluster <name>',
      description: 'Profile of the source, from "jackdaw clusters"',
      default: 'the local cluster',
      completes: 'cluster',
    },
    { flags: '--from-bootstrap-server <addresses>', description: 'Brokers of the source' },
    {
      flags: '--to-cluster <name>',
      description: 'Profile of the target',
      default: 'the local cluster',
      completes: 'cluster',
    },
    { flags: '--to-bootstrap-server <addresses>', description: 'Brokers of the target' },
    {
      flags: '--last <time or count>',
      description: 'Only recent records: a duration such as 10m, or a count per partition',
    },
    ...timeRangeOptions,
    { flags: '--as <name>', description: 'Name of the topic in the target' },
    {
      flags: '--keep',
      description:
        'Turn off retention by time and size in the target, so that all records are kept',
    },
    {
      flags: '--no-config-check',
      description:
        "Only warn if the target's topic configs can delete or reject records that the source keeps",
    },
    { flags: '--again', description: 'Also copy records that an earlier run has already copied' },
    {
      flags: '--groups',
      description: 'Copy group offsets, even when copying one topic into the local cluster',
    },
    { flags: '--no-groups', description: 'Skip group offsets and group configs' },
    { flags: '--no-acls', description: 'Skip ACLs, even if more users can then read the copy' },
    { flags: '--no-quotas', description: 'Skip quotas' },
    {
      flags: '--from-registry <url>',
      description: 'Schema registry of the source',
      conflicts: ['--no-schemas'],
    },
    {
      flags: '--to-registry <url>',
      description: 'Schema registry of the target',
      conflicts: ['--no-schemas'],
    },
    {
      flags: '--translate-ids <subject>',
      description:
        'Rewrite the schema IDs in TOPIC-key or TOPIC-value if they differ in the target',
      repeatable: true,
      conflicts: ['--no-schemas'],
    },
    {
      flags: '--keep-ids <subject>',
      description:
        'Copy the bytes of TOPIC-key or TOPIC-value unchanged, whatever their schema IDs',
      repeatable: true,
      conflicts: ['--no-schemas'],
    },
    {
      flags: '--no-schemas',
      description: 'Skip schemas, and leave schema IDs in records unchanged',
    },
    {
      flags: '--no-transactions',
      description:
        'Write without transactions, for a target that rejects them. A failure can then cause duplicates.',
    },
    {
      flags: '--verify',
      description:
        'Compare the target with the source instead of copying. Exits with 1 if it differs.',
      conflicts: ['--again', '--dry-run'],
    },
    { flags: '--dry-run', description: 'Only print what would be copied', aliases: ['--plan'] },
    { flags: '--yes', description: "Don't ask for confirmation", aliases: ['-y'] },
  ],
  shared: [allowWritesOption, noStartOption, ...localOptions],
  main: {
    '--from-cluster': 'Source profile; omit it for the local cluster',
    '--to-cluster': 'Target profile; omit it for the local cluster',
    '--all': 'Copy all topics, offsets, ACLs and schemas',
    '--last': 'Only the last 10m, or a count per partition',
    '--as': 'Name of the topic in the target',
    '--keep': 'Turn off retention in the target',
    '--dry-run': 'Only print what would be copied',
    '--verify': 'Compare the target with the source instead',
    '--yes': "Don't ask for confirmation",
  },
  sections: {
    'Source and target':
      '--from-cluster --from-bootstrap-server --to-cluster --to-bootstrap-server --as',
    'What to copy': '--all --last --from --to --again --groups --no-groups --no-acls --no-quotas',
    Schemas: '--from-registry --to-registry --translate-ids --keep-ids --no-schemas',
    'Checks and safety': '--dry-run --verify --keep --no-config-check --no-transactions --yes',
  },
  examples: [
    {
      does: 'Copy the last 10 minutes of a topic into the local cluster',
      command: 'jackdaw copy orders --from-cluster staging --last 10m',
    },
    {
      does: 'Preview a copy of the whole local cluster',
      command: 'jackdaw copy --all --to-cluster production --dry-run',
    },
    {
      does: 'Check that a copy is complete before you switch over',
      command: 'jackdaw copy --all --to-cluster production --verify',
    },
  ],
  run: async (context, values) => (await import('./copy.ts')).copy(context, values.topic, values),
})
