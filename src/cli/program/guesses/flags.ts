/** The options that people type, and Jackdaw's spelling. `phrases.ts` has the commands. */
import { configFlags, timeOrOffset } from './phrases.ts'

/**
 * `typed` is an option's names and, if it has a value, the forms of that value. Words in capitals
 * carry the user's text over to `ours`, which is empty if the option isn't needed. An option in
 * brackets is left out if the user has one that replaces it. The first row that matches counts.
 *
 * `ours` must mean the same for every value of the form. If no option does, it's null, and the note
 * says how Jackdaw differs.
 *
 * A row that begins with `!` also applies to an option that the command has, so it must only match
 * values that the command rejects. Any other row does so only if that option lacks its value.
 */
export type Flag = readonly [typed: string, ours: string | null, note?: string]

const print = (property: string) => `--formatter-property print.${property}=true`

const decoding = 'Records with a schema are decoded in a terminal. In a pipe, pass --registry URL.'
const regex = 'takes a regular expression that must match the whole name.'

const pacing: readonly Flag[] = [
  ['--throughput 0|-1', '', 'Without --rate, there is no limit.'],
  ['--throughput N', '--rate N'],
  [
    '--delay|--sleep|--interval TEXT',
    null,
    'To slow down, pass the records per second to --rate: --rate 5 is a record every 200ms, and --rate 0.5 one every 2s.',
  ],
  ['--throughput|--delay', null, 'To slow down, pass the records per second to --rate.'],
]

const consume: readonly Flag[] = [
  ...pacing,
  ['!-b LONE_TOPIC', 'LONE_TOPIC --from-beginning'],
  [
    '-b|--begin|--beginning|--earliest|--oldest|--from-start|--from-earliest|--all',
    '--from-beginning',
  ],
  ['--latest|--newest|--from-end|--from-latest', '--offset latest'],
  ['--exit|--exit-on-eof|--eof|--no-follow|--no-wait|--until-end|--to-end|--once', '--to end'],
  ['!-o|--offset json', '--json'],
  ['!-o|--offset|--output|-f|--format raw|text|value', '--output plain'],
  ['!-o|--offset stored', null, 'To start at committed offsets, pass --group instead.'],
  ['!-o|--offset @START:end', '--from START --to end'],
  ['!-o|--offset s@START|@START', '--from START [--follow]'],
  ['!-o|--offset e@START|@:START', '--to START'],
  ['!-o|--offset @START:END', '--from START --to END'],
  [
    '!-o|--offset @TEXT',
    null,
    'Use --from and --to, which read a date in your time zone, and a duration as that long ago.',
  ],
  ['!-o|--offset N:M', '--offset N --to end --where offset<M'],
  [
    '--to-offset|--end-offset|--until-offset N',
    null,
    'Pass --to end with a condition, such as --where "offset<100".',
  ],
  ['--no-commit', '--command-property enable.auto.commit=false'],
  ['!-o|--offset PARTITION=N', '--partition PARTITION --offset N'],
  ['--start|--from-offset earliest|beginning|oldest', '--from-beginning'],
  ['--from-offset|--start-offset N', '--offset N'],
  ['--timestamp|--from-timestamp START', '--from START [--follow]'],
  [
    '--timestamp|--from-timestamp|--from-time|--from-datetime|--start|--start-time|--after TIME',
    '--from TIME',
    'That stops at the current end, and reads a time without a zone as local time.',
  ],
  ['--to-timestamp|--to-time|--to-datetime|--end|--end-time|--before TIME', '--to TIME'],
  ['!--last|--tail DURATION', '--from DURATION'],
  ['--num|--count|--max|--messages|--max-records|--max-count N', '--max-messages N'],
  ['--limit-messages|-l N', null, '--max-messages limits the total, not each partition.'],
  ['--head|--first N', '--max-messages N [--to end]'],
  ['--commit', '', 'With --group, offsets are committed.'],
  ['!-f|--format json|jsonl', '--json'],
  ['!-f LONE_TOPIC', 'LONE_TOPIC --follow'],
  ['-f|--watch|-w', '--follow'],
  ['-J', '--json', 'Its fields are named value and timestamp, where kcat has payload and ts.'],
  ['--print-all', '--json'],
  ['--raw|--value-only|--values-only|--plain', '--output plain'],
  ['--pretty', '--output pretty'],
  ['--key-only|--keys-only', '--format %k\\n'],
  ['--jq TEXT', null, 'Pipe --output objects into jq. Each record has its value in .value.'],
  ['!--value-format|--decode json', '--output objects'],
  ['--meta-only', '--json | jq -c del(.value)'],
  ['-k|--print-key|--print-keys|--keys|--show-key|--show-keys|--with-key', print('key')],
  ['-t|--print-timestamp|--print-timestamps|--timestamp|--timestamps', print('timestamp')],
  ['--print-headers|--print-header|--headers|--show-headers|--full-header', print('headers')],
  ['-O|--print-offset|--print-offsets', print('offset')],
  ['--print-partition|--print-partitions', print('partition')],
  ['-s key=KIND', '--key-format KIND'],
  ['-s value=KIND|KIND', '--value-format KIND'],
  ['-s avro|value=avro|key=avro', '[--output objects]', decoding],
  ['!--value-format avro|protobuf|jsonschema', null, decoding],
  ['--use-schema-registry|--avro', null, decoding],
  ['-K SEPARATOR', '--format %kSEPARATOR%s\\n'],
  ['-D|--delimiter SEPARATOR', '--format %sSEPARATOR'],
  [
    '-K|-D|--delimiter TEXT',
    null,
    'Put the separator into a format string for --format, where % is written as %%.',
  ],
  ['--separator|--key-separator TEXT', `${print('key')} --formatter-property key.separator=TEXT`],
  ['--key-encoding hex', '--key-format hex'],
  ['--value-encoding hex', '--value-format hex'],
  ['--hex', '--value-format hex'],
  ['--proto-file FILE', '--value-format FILE'],
  ['--proto-type|--value-proto-type|--proto-message NAME', '--message NAME'],
  ['--key-proto-type NAME', '--key-message NAME'],
  ['-r URL', '--registry URL'],
  ['-r|--regex', null, `--include ${regex}`],
  ['--filter-key WORDS', '--key WORDS'],
  ['--search|--contains TEXT', '--grep ESCAPED'],
  ['--filter|--match WORDS', '--grep WORDS'],
  ['--header|-H HEADER=TEXT|HEADER:TEXT', '--where header.HEADER=QUOTED'],
  [
    '--filter-key|--filter-value|--filter-header|--filter|--match TEXT',
    null,
    '--key takes an exact key, --grep a regular expression, and --where a condition. None takes a glob.',
  ],
  ['--silent', '--quiet'],
  ['--read-committed', '--isolation-level read_committed'],
  ['--read-uncommitted', '--isolation-level read_uncommitted'],
  ['!-i|--isolation-level ReadCommitted', '--isolation-level read_committed'],
  ['!-i|--isolation-level ReadUncommitted', '--isolation-level read_uncommitted'],
  ['--idle-timeout TEXT', '--timeout-ms TEXT', 'A number without a unit is in milliseconds.'],
  ['--config CONFIG', '--command-property CONFIG'],
  ['--pretty-print false', '--json'],
  ['-C|-u|--print-value|--print-values|--pretty-print', ''],
]

const sending: readonly Flag[] = [
  ...pacing,
  [
    '--round-robin|--roundrobin',
    '--command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
    'That partitioner also spreads the records of one key.',
  ],
  ['--compression|--compression-type|--compression.type|--codec TEXT', '--compression-codec TEXT'],
  [
    '--compression|--compress',
    '--compression-codec gzip',
    'The other codecs are snappy, lz4 and zstd.',
  ],
  ['--linger-ms|--linger.ms|--linger N', '--timeout N', 'That option sets linger.ms.'],
  [
    '--linger-ms|--linger.ms|--linger',
    null,
    'To set linger.ms, pass the milliseconds to --timeout.',
  ],
]

const produce: readonly Flag[] = [
  ['-l|--lines PATH', '< PATH [--input plain]'],
  ['-l|--lines', '< PATH [--input plain]'],
  [
    '--from-file|--input-file|-f PATH',
    null,
    'Redirect the file for a record per line, or pass --file for one record.',
  ],
  ['-q|--stdin|--allow-auto-topic-creation', ''],
  ['-f|--format %kSIGN%v\\n', '--key-separator SIGN'],
  ['-f|--format %v\\n', '--input plain'],
  ['-v|--msg|--data|--body|--payload TEXT', '--value TEXT'],
  ['-S|--separator|--key-delimiter TEXT', '--key-separator TEXT'],
  ['!--delimiter TEXT', '--key-separator TEXT'],
  ['--parse-key', '--key-separator :'],
  [
    '--null-value|--null|--tombstone',
    '--no-value',
    'That writes one tombstone, and reads no input. To turn empty values of the input into tombstones, use -Z instead.',
  ],
  ['!-H|--header HEADER:VALUE', '--header HEADER=VALUE'],
  ['--headers HEADERS', '--header HEADERS'],
  ['--headers TEXT', null, 'Repeat --header NAME=VALUE for each header.'],
  ...sending,
  ['--acks|--required-acks N', '--request-required-acks N'],
  ['--acks|--required-acks all|WaitForAll', '--request-required-acks all'],
  ['--retries N', '--message-send-max-retries N'],
  ['--max-message-bytes N', '--command-property max.request.size=N'],
  ['--input-format json', '--input jsonl'],
  [
    '--format json|jsonl',
    null,
    '--input values reads each object as a value, and --input jsonl as a record with a key and a value.',
  ],
  [
    '--input-format csv',
    null,
    '--key-separator splits each line into a key and a value, and --input csv turns rows into JSON.',
  ],
  ['--format csv', '--input csv'],
  [
    '-f|--format TEXT',
    null,
    'There are no format strings. --key-separator splits each line, and --key-format and --value-format convert its parts.',
  ],
  ['--csv', '--input csv'],
  ['--key-column|--key-from|--key-path NAME', '--key-field NAME'],
  ['--key-encoding hex', '--key-format hex'],
  ['--value-encoding hex', '--value-format hex'],
  [
    '!--value-format avro|protobuf|jsonschema',
    '[--schema latest]',
    'The schema decides the format.',
  ],
  ['--json|--jsonl|-J', '', 'JSON input is detected.'],
  ['--input-mode full', '--input file'],
  ['--input-mode line', '--input plain'],
  [
    '--proto-file FILE',
    null,
    "--schema takes a .proto file, but also registers it and adds Confluent's prefix to each value.",
  ],
  ['--value-schema|--avro-schema|--schema-file FILE', '--schema FILE'],
  ['--schema-id topic', '--schema latest'],
  ['--proto-type|--value-proto-type|--schema-type NAME', '--message NAME'],
  ['--key-proto-type NAME', '--key-message NAME'],
  ['--config CONFIG', '--command-property CONFIG'],
]

const reset: readonly Flag[] = [
  ['--to|--offset|-o start|beginning|earliest|oldest', '--to-earliest'],
  ['--to|--offset|-o end|latest|newest', '--to-latest'],
  [
    '--oldest|--earliest|--beginning|--from-beginning|--to-start|--to-beginning|--to-oldest',
    '--to-earliest',
  ],
  ['--newest|--latest|--to-end|--to-newest', '--to-latest'],
  ['--to|--since|--by|--to-duration -DURATION|@-DURATION|DURATION', '--by-duration DURATION'],
  ['--offset|-o N', '--to-offset N'],
  [
    '--to|--offset|-o|--to-timestamp|--timestamp|--to-time|--since TIME|@TIME',
    '--to-datetime TIME',
  ],
  ['--to SHIFT', '--shift-by SHIFT'],
  ['--to NANOS', null, timeOrOffset],
  ['--to N', '--to-offset N'],
  [
    '--to TEXT',
    null,
    'For a time, use --to-datetime with 2026-11-25T09:00, "2026-11-25 09:00" or yesterday. For a time ago, use --by-duration, such as 6h.',
  ],
  ['--shift|--by TEXT', '--shift-by TEXT'],
  ['--topics TOPICS', '--topic TOPICS'],
  ['-p|--partition|--partitions PARTITION', '--topic :PARTITION'],
  ['-e|--noconfirm|--no-confirm', '--execute'],
  ['--all-partitions|--allow-new-topics', ''],
]

const topics: readonly Flag[] = [
  ['-p|--num-partitions|--partition|--partition-count N', '--partitions N'],
  ['-r|--replicas|--rf|--replication N', '--replication-factor N'],
  ['--partition-assignments TEXT', '--replica-assignment TEXT'],
  ['-c|-k|--kv|--topic-config|--set CONFIG', '--config CONFIG'],
  ...configFlags.map(([typed, config]): Flag => [typed, `--config ${config}`]),
  ['--name TOPIC', '--topic TOPIC'],
  [
    '-r|--regex',
    null,
    'Leave it out. A name may be a regular expression, unless a topic has exactly that name.',
  ],
]

const describeTopics: readonly Flag[] = [
  ['--under-replicated', '--under-replicated-partitions'],
  ['--unavailable', '--unavailable-partitions'],
  ['--under-min-isr', '--under-min-isr-partitions'],
  ['--at-min-isr', '--at-min-isr-partitions'],
  ['--with-overrides', '--topics-with-overrides'],
  ['-p|--print-partitions|--partitions|-s|--print-summary', ''],
  ['--offsets', null, '"jackdaw get-offsets" prints the offsets of a topic.'],
  [
    '-a|--all|--print-all|-c|--print-configs|--configs|--config',
    null,
    'This only shows the configs that are set. "jackdaw configs --describe --all --topic NAME" includes the defaults.',
  ],
]

const lag: readonly Flag[] = [
  ['--wait|--until-zero|--until-caught-up', '--until-lag 0'],
  ['-w|-f|--follow', '--watch'],
  ['-m|--print-members', '--members'],
  ['-s|--print-summary|--summary', '--state'],
  ['--max|--threshold N', '--max-lag N'],
  ['--all|-a|--lag|-c|--print-commits|--print-topics|--no-members|--committed', ''],
]

/** By how the command begins. The rows of `*` apply to every command that lacks the option. */
export const flags: { readonly [command: string]: readonly Flag[] } = {
  'consume TOPIC --tail': [['!-n|--lines N', '--tail N']],
  consume,
  produce,
  // Like Kafka's tool, it overrides that property.
  'console-producer': [...sending, ['-X compression.type=TEXT', '--compression-codec TEXT']],
  'console-consumer': pacing,
  'dump-log': [['-p PARTITION', '--partition PARTITION']],
  find: [
    ['--grep|--text|--contains WORDS', 'WORDS'],
    [
      '--grep|--text|--contains TEXT',
      null,
      'The argument after the topic is a literal text or a condition. For a regular expression, pass --where "value~PATTERN".',
    ],
    ['--value TEXT', '--where value=QUOTED'],
    ['--header|-H HEADER=TEXT|HEADER:TEXT', '--where header.HEADER=QUOTED'],
  ],
  lag,
  'groups reset': reset,
  'consumer-groups --delete-offsets': [
    ['-p|--partition|--partitions PARTITION', '--topic :PARTITION'],
  ],
  'groups delete': [['-y|--yes|-f|--force', '']],
  'topics alter TOPIC --partitions TOTAL': [['--num|-n|--count N', '']],
  'topics list': [
    ['-i|--internal|-a|--all|-d|--detailed|-l|--long|--size', ''],
    ['--no-internal|--hide-internal', '--exclude-internal'],
    ['--regex|--filter|--grep TEXT', null, `--topic ${regex}`],
  ],
  'topics alter': [
    ['-s|--add-config CONFIG', '--config CONFIG'],
    ['!--delete|-d|--unset NAME', '--delete-config NAME'],
    ['--no-confirm', ''],
  ],
  'topics describe': describeTopics,
  topics,
  'configs --alter': [['--set|-s|--config|-c|--kv CONFIG', '--add-config CONFIG']],
  'configs --describe': [['--all-configs|-a', '--all']],
  'delete-records --offset-json-file /dev/stdin': [
    ['--offset|-o|--before|--before-offset PARTITION=N|N', ''],
    ['-p|--partition|--partitions PARTITION', ''],
  ],
  'delete-records': [['--all', '']],
  'get-offsets': [
    ['-t TOPIC:PARTITION:TEXT', '--topic TOPIC --partitions PARTITION --time TEXT'],
    ['--earliest|--oldest', '--time earliest'],
    ['--latest|--newest', '--time latest'],
    ['-p|--partition PARTITION', '--partitions PARTITION'],
  ],
  'clusters add': [['-b|--brokers|--broker|--bootstrap-server|--bootstrap ADDRESS', 'ADDRESS']],
  'schemas register': [['--schema SCHEMA', 'SCHEMA']],
  start: [
    ['-n|--nodes|--size N', '--brokers N'],
    ['-p|--kafka-port|--plaintext-ports N', '--port N'],
    ['--set|--config|-c CONFIG', '--override CONFIG'],
    ['--partitions N', '--override num.partitions=N'],
    ['--data-dir|--dir TEXT', '--home TEXT'],
    ['-d|--detach|--daemon|--background', ''],
  ],
  stop: [['-a|--all', '']],
  'user add': [['-p TEXT', '--password TEXT']],
  'producer-perf-test': [
    ['-n|--count|--repeat|--num|--messages N', '--num-records N'],
    ['--size N', '--record-size N'],
    ['--rate N', '--throughput N'],
  ],
  status: [['-w', '--watch']],
  '*': [
    ['!-b|--brokers|--broker|--bootstrap-server HOST', '--bootstrap-server HOST:9092'],
    [
      '-b|--brokers|--broker|--bootstrap|--bootstrap-servers|--broker-list|-B|--server ADDRESS',
      '--bootstrap-server ADDRESS',
    ],
    [
      '-X brokers=ADDRESS|bootstrap.servers=ADDRESS|seed_brokers=ADDRESS',
      '--bootstrap-server ADDRESS',
    ],
    ['-X CONFIG', '--command-property CONFIG'],
    ['-F|--config-file FILE', '--command-config FILE'],
    ['--profile|--context NAME', '--cluster NAME'],
    ['--schema-registry|--schema-registry-url|--schema-registry-endpoint URL', '--registry URL'],
    ['-t|--topics TOPIC', '--topic TOPIC'],
    ['-g|-G|--group-id|--consumer-group GROUP', '--group GROUP'],
    ['-o|--format|--output json', '--json'],
    ['-o|--format wide|table|text|human', ''],
    ['-J', '--json'],
    ['-y|--force|--no-confirm|--noconfirm|--confirm', '--yes'],
  ],
}
