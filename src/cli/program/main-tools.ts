/** The screen that `-h` prints for each of the four main tools, in Kafka's own spelling. */
import type { CommandNames } from '../../compat/command-names.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import { nameExamples } from '../options/examples.ts'
import { findHelpOption } from '../options/words.ts'
import type { Machine } from '../run/machine.ts'

interface Screen {
  /** What each task does, and its command. With `jackdaw ` before it, that must fit 78 columns. */
  readonly tasks: readonly (readonly [does: string, command: string])[]
  /** Each option with one short line. */
  readonly main: { readonly [option: string]: string }
  /** Jackdaw's shorter way to do the same. */
  readonly related: string
}

const otherCluster = { '--bootstrap-server': 'Use this cluster instead of the local one' }

export const mainTools: { readonly [tool: string]: Screen } = {
  topics: {
    tasks: [
      ['Create a topic', 'topics --create --topic orders --partitions 3 --replication-factor 1'],
      ['List all topics', 'topics --list'],
      ['Show its partitions', 'topics --describe --topic orders'],
      ['Add partitions', 'topics --alter --topic orders --partitions 6'],
      ['Delete it', 'topics --delete --topic orders'],
    ],
    main: {
      '--topic': 'Name, or a pattern except with --create',
      '--partitions': 'Number of partitions, which can only grow',
      '--replication-factor': 'Number of replicas per partition',
      '--config': 'Topic config, such as cleanup.policy=compact',
      '--if-not-exists': 'With --create, succeed if the topic exists',
      '--under-replicated-partitions': 'With --describe, only those out of sync',
      '--exclude-internal': 'Leave out internal topics',
      '--output': "table, plain (Kafka's text) or json",
      ...otherCluster,
    },
    related: 'Short forms: jackdaw topics create, list, describe, alter and delete',
  },
  'console-producer': {
    tasks: [
      ['Type one record a line', 'console-producer --topic orders'],
      ['Send each line of a file', 'console-producer --topic orders < orders.txt'],
      ['Split keys at a tab', 'console-producer --topic orders --reader-property parse.key=true'],
      ['Compress the batches', 'console-producer --topic orders --compression-codec zstd'],
    ],
    main: {
      '--topic': 'Topic to write to',
      '--reader-property': 'parse.key=true, key.separator=: and others',
      '--compression-codec': 'gzip, snappy, lz4 or zstd',
      '--request-required-acks': '0, 1 or all (the default)',
      '--sync': 'Wait for each record before the next',
      '--command-property': 'Producer setting, such as linger.ms=0',
      '--command-config': 'File with producer settings',
      '--input': 'plain (lines), values (JSON), csv or jsonl',
      ...otherCluster,
    },
    related: 'Short form: jackdaw produce orders hello',
  },
  'console-consumer': {
    tasks: [
      ['Print new records', 'console-consumer --topic orders'],
      ['Print the first five', 'console-consumer --topic orders --from-beginning --max-messages 5'],
      ['Read in a group', 'console-consumer --topic orders --group billing'],
      ['Print keys too', 'console-consumer --topic orders --formatter-property print.key=true'],
      ['Start at an offset', 'console-consumer --topic orders --partition 0 --offset 42'],
    ],
    main: {
      '--topic': 'Topic to read',
      '--from-beginning': 'Start at the oldest record, unless resuming',
      '--group': 'Join this group, and commit offsets',
      '--max-messages': 'Exit after this many records',
      '--timeout-ms': 'Exit if no record arrives for this long',
      '--formatter-property': 'print.key=true, print.offset=true and more',
      '--command-config': 'File with consumer settings',
      '--output': 'plain (the default), pretty or jsonl',
      ...otherCluster,
    },
    related: 'Short form: jackdaw consume orders --to end',
  },
  'consumer-groups': {
    tasks: [
      ['List all groups', 'consumer-groups --list'],
      ['Show the lag', 'consumer-groups --describe --group app'],
      ['Show the members', 'consumer-groups --describe --group app --members'],
      [
        'Preview a replay',
        'consumer-groups --reset-offsets --group app --all-topics --to-earliest',
      ],
      ['Delete the group', 'consumer-groups --delete --group app'],
    ],
    main: {
      '--all-groups': 'Every group, instead of --group',
      '--watch': 'With --describe, keep updating the lag',
      '--topic': 'Reset only this topic, not --all-topics',
      '--to-latest': 'Reset to the end, which skips the backlog',
      '--to-datetime': 'Reset to a time',
      '--shift-by': 'Move the offsets, such as by -10',
      '--execute': 'Apply the reset instead of previewing it',
      '--output': "table, plain (Kafka's text) or json",
      ...otherCluster,
    },
    related: 'Short forms: jackdaw lag, and jackdaw groups list, describe, reset and delete',
  },
}

/** Kafka's launchers keep their answer to `-h`, and so does a line that also has `--help`. */
export const asksForMainScreen = (
  { name, options }: ToolDeclaration,
  { argv, env, commands }: Pick<Machine, 'argv' | 'env' | 'commands'>,
): boolean =>
  Object.hasOwn(mainTools, name) &&
  !commands.own.startsWith('kafka-') &&
  env.JACKDAW_KAFKA_LAUNCHER !== '1' &&
  !argv.includes('--help') &&
  findHelpOption(argv, {}, options) === '-h'

/** The tasks, with the tool named the way the user calls it. */
export const listTasks = (tool: ToolDeclaration, { of }: CommandNames) =>
  nameExamples(
    {
      ...tool,
      examples: mainTools[tool.name]!.tasks.map(([does, command]) => ({ does, command })),
    },
    of,
  )
