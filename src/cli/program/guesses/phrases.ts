/**
 * What people type for a task, and Jackdaw's command for it. The words come from kcat, rpk,
 * kafkactl, kaf, kcl, Confluent's CLI and plain English. `flags.ts` has their options.
 */

/** Words that mean the same. A pattern refers to them by the first one. */
const nouns = [
  'topic topics',
  'group groups cg consumers consumergroup consumergroups',
  'record records message messages msgs',
  'offset offsets cgo watermarks',
  'partition partitions',
  'replica replicas replication rf',
  'config configs configuration setting settings properties',
  'broker brokers node nodes',
  'cluster clusters server container',
  'schema schemas subject subjects sr',
  'acl acls',
  'user users',
  'profile profiles context contexts ctx',
  'retention',
  'segment segments batches',
]
const verbLists = [
  'list ls get show',
  'describe show get info inspect view details status desc stats',
  'create new add make mk',
  'delete remove rm del drop destroy',
  'alter update edit modify change set configure',
  'grow add increase resize scale expand alter update set',
  'purge truncate empty clear wipe trim',
  'count length',
  'size sizes du usage',
  'consume read cat sub subscribe listen dump print receive fetch consumer',
  'produce send write publish pub put push post emit producer',
  'seek reset commit move set',
  'balance rebalance',
  'elect election',
]

export const synonyms: ReadonlyMap<string, readonly string[]> = new Map(
  [...nouns, ...verbLists].map((list) => [list.split(' ')[0]!, list.split(' ')]),
)

export const isNoun = (word: string): boolean => nouns.some((list) => list.split(' ')[0] === word)

/** Every word for a kind of thing, with those that patterns spell out. */
export const commonNouns: ReadonlySet<string> = new Set([
  ...nouns.flatMap((list) => list.split(' ')),
  ...'member members instance instances client clients consumer producer producers'.split(' '),
  ...'lag leader leaders isr key keys log logs'.split(' '),
])

export const commonVerbs: ReadonlySet<string> = new Set(
  verbLists.flatMap((list) => list.split(' ')),
)

/** What other CLIs' command lines begin with. */
export const programNames: readonly string[] = 'kafka kcat kafkacat rpk admin'.split(' ')

/** `roles.ts` checks the word that follows one of these. */
export const prepositions: readonly string[] = 'from to in of for on'.split(' ')

/** Words that add nothing to a phrase, unless its pattern has them or they stand for an argument. */
export const fillers: readonly string[] = [
  ...programNames,
  ...prepositions,
  ...'local prefix factor all the'.split(' '),
]

/**
 * `typed` has patterns separated by commas. A pattern's words may be typed in any order, or joined
 * by hyphens. `a|b` is either word, and `+--flag` is an option that stays on the command line.
 *
 * In `ours`, words in capitals take the user's arguments, and parts in brackets are optional. What
 * follows `<<` is piped into the command, and `<` and `|` are the shell's.
 * If no command means the same, `ours` is null, and the note says how Jackdaw differs.
 * `carry-options.ts` decides which of the user's options join it.
 */
export type Phrase = readonly [typed: string, ours: string | null, note?: string]

/** Options that stand for a topic config, and that config. */
export const configFlags: readonly (readonly [flags: string, config: string])[] = [
  ['--compact|--compacted', 'cleanup.policy=compact'],
  ['--cleanup-policy|--cleanup.policy TEXT', 'cleanup.policy=TEXT'],
  ['--retention|--retention-ms|--retention.ms|--ttl DURATION', 'retention.ms=DURATION'],
  ['--retention-ms|--retention.ms N', 'retention.ms=N'],
  ['--retention-bytes|--retention.bytes N', 'retention.bytes=N'],
  ['--min-isr|--min-insync-replicas N', 'min.insync.replicas=N'],
  ['--max-message-bytes N', 'max.message.bytes=N'],
]

const setsConfig = [
  '+--config|-c|--set|-s|--kv|--add-config|--topic-config',
  ...configFlags.map(([flags]) => flags.split(' ')[0]),
].join('|')
const removesConfig = '+--delete|-d|--delete-config|--unset'
export const addExecute = 'That is a preview. Add --execute to apply it.'
export const timeOrOffset =
  'That number looks like a time. Pass seconds or milliseconds to --to-datetime, or an offset to --to-offset.'
const figures = 'In a terminal, that shows the records and the size.'
const copying =
  'Create the new topic with the partitions and configs that "jackdaw topics describe" shows, because a pipe ' +
  'only copies records. Then pipe "jackdaw consume OLD --to end" into "jackdaw produce NEW".'
const perPartition = 'That prints the last records of each partition.'
const onlyNew = 'Unless you name a start, such as --from-beginning, that only prints new records.'
const somePartitions = '+--topic|--partition'
const remote = '+--cluster|-b|--bootstrap-server|--brokers'
const before = '+--offset|-o|--before|--before-offset'
const kcatKeys =
  "To put keys into kcat's partitions, add --command-property partitioner=consistent_random."

const topics: readonly Phrase[] = [
  ['topic, topic list, list, metadata, -L, topic --list|--ls', 'topics list'],
  [
    'topic, topic describe, describe, topic exists, metadata, -L +-t, topic --describe|--info, ' +
      'partition, partition list, topic partition, topic partition list, partition describe, isr|leaders',
    'topics describe TOPIC',
  ],
  ['topic describe', 'topics describe TOPIC,...'],
  [
    'partition, topic partition, partition key, which partition',
    'topics describe TOPIC --key TEXT',
    'That names the partition of a key.',
  ],
  [
    'segment, topic segment, segment list, segment describe, segment dump, dump log',
    'dump-log --topic TOPIC [--partition PARTITION]',
  ],
  [
    `segment ${remote}, topic segment ${remote}, segment list|describe|dump ${remote}, dump log ${remote}`,
    null,
    '"jackdaw dump-log" only reads local files. For another cluster, copy the segments from a broker, and name them with --files.',
  ],
  ['topic list', 'topics list TOPIC'],
  ['count, size, topic count, topic size, count record', 'topics list', figures],
  [
    'count, topic count, count record, topic count record, consume --count, topic --count, topic describe --count',
    'consume TOPIC --to end --output jsonl | wc -l',
  ],
  [
    'size, topic size, topic describe storage, topic --size, topic describe --size',
    'topics describe TOPIC',
    figures,
  ],
  [
    'topic create, create, topic --create',
    'topics create TOPIC... [--partitions N] [--replication-factor M] [--config CONFIG]',
  ],
  ['topic delete, topic --delete', 'topics delete TOPIC...'],
  ['delete', 'topics delete TOPIC'],
  [
    'topic delete --dry-run',
    null,
    'There is no preview. A name deletes only that topic, and a pattern lists its matches and needs a confirmation.',
  ],
  ['delete all topic, topic delete --all', 'topics delete .*'],
  [
    'grow partition, topic grow partition, topic grow, repartition, topic repartition, ' +
      'topic alter, alter, topic --alter, create partition',
    'topics alter TOPIC --partitions N',
    'The number is the new total of partitions.',
  ],
  [
    'grow partition +--num|-n|--count, topic grow partition +--num|-n|--count',
    'topics alter TOPIC --partitions TOTAL',
    'TOTAL is the current number of partitions plus N.',
  ],
  [
    'grow replica, topic grow replica, topic replicate, replicate, ' +
      'topic alter +--replication-factor|-r|--replicas|--rf, alter +--replication-factor|-r|--replicas|--rf',
    'topics alter TOPIC --replication-factor N',
  ],
  [
    'purge, topic purge, purge record, topic purge record, delete record, topic delete record, ' +
      'topic --purge|--truncate|--empty|--clear',
    'delete-records --topic TOPIC',
  ],
  [
    // Only with Kafka's own word, `records`, is an offset certain to be the first one that stays.
    `purge ${before}, topic purge ${before}, delete records ${before}, topic delete records ${before}, ` +
      'delete record +--before|--before-offset, topic delete record +--before|--before-offset',
    'delete-records --offset-json-file /dev/stdin << {"partitions":[{"topic":"TOPIC","partition":PARTITION,"offset":N}]}',
  ],
  [
    'delete|purge record +--offset|-o, topic delete|purge record +--offset|-o',
    null,
    `Kafka can't delete a single record, only all records before an offset: see "jackdaw delete-records -h". On a compacted topic, a tombstone deletes a key.`,
  ],
  [
    'config, topic config, config describe, topic config describe, config list, topic config list, ' +
      'retention, topic retention, topic describe +--all-configs',
    'configs --describe --topic TOPIC',
    'Add --all to include the defaults.',
  ],
  [
    `config alter, topic config alter, config create, topic config create, topic config, config, topic alter, alter, ` +
      `topic alter ${setsConfig}, alter ${setsConfig}, topic --alter ${setsConfig}, topic config ${setsConfig}`,
    'topics alter TOPIC --config TOPIC_CONFIG',
  ],
  [
    'config alter, config create',
    null,
    'Set a broker config in broker-1.properties in the cluster directory, or with "jackdaw start --override". For a topic, use "jackdaw topics alter --config".',
  ],
  [
    'alter retention, topic alter retention, topic retention, retention',
    'topics alter TOPIC --config retention.ms=DURATION',
  ],
  [
    'config delete, topic config delete, config unset, topic config unset, ' +
      `topic config alter ${removesConfig}, topic alter ${removesConfig}`,
    'topics alter TOPIC --delete-config NAME',
  ],
  ['offset, offset list, topic offset, topic offset list, -Q', 'get-offsets --topic TOPIC'],
  [
    'cp|clone|duplicate, topic copy|cp|clone|duplicate, copy',
    null,
    `"jackdaw copy" copies between clusters. Within one cluster, do it in two steps. ${copying}`,
  ],
  ['mirror|migrate|sync, topic mirror', 'copy --help'],
  ['topic rename|mv, rename|mv', null, `Kafka can't rename a topic. ${copying}`],
  ['import, topic import|apply', 'apply FILE'],
  ['topic export', 'export'],
]

const records: readonly Phrase[] = [
  [
    'dump, topic dump',
    'consume TOPIC...',
    `${onlyNew} To look into the segments on disk, use "jackdaw dump-log --topic TOPIC".`,
  ],
  ['-C, -C +-t', 'consume TOPIC --from-beginning --output plain'],
  ['topic consume, +-G, +-t, consume', 'consume TOPIC...', onlyNew],
  [
    'record, record list, consume record, topic record, topic record list, get',
    'consume TOPIC --to end',
  ],
  ['tail|last|latest, topic tail, tail|last record', 'consume TOPIC --tail N=10', perPartition],
  [
    'tail +-f|--follow, topic tail +-f|--follow',
    'consume TOPIC --tail N=10 --follow',
    perPartition,
  ],
  ['head|peek|first, topic head|peek', 'consume TOPIC --to end --max-messages N=10'],
  ['follow|watch, topic follow|watch', 'consume TOPIC'],
  [
    'backup|export, topic backup|export',
    'consume TOPIC --to end --output jsonl',
    'Redirect that to a file.',
  ],
  ['produce, topic produce, produce record', 'produce TOPIC [TEXT]'],
  ['-P', 'produce TOPIC --input plain', `Unlike kcat, that also writes blank lines. ${kcatKeys}`],
  ['-P', 'produce TOPIC --file FILE', kcatKeys],
  [
    '-P +-k +-Z',
    null,
    'Unlike kcat, "jackdaw produce" writes blank lines, so with -k and -Z each would be a tombstone that deletes the key. Leave out -Z, or write one tombstone with --no-value.',
  ],
  ['console consume', 'console-consumer --topic TOPIC'],
  ['console produce', 'console-producer --topic TOPIC'],
  ['restore|import|load, topic restore|import|load', 'produce TOPIC < FILE'],
  ['tombstone', 'produce TOPIC --key TEXT --no-value'],
  [
    'search, topic search|find, search|find record',
    'find TOPIC [TEXT]',
    'The topic comes first, then the text.',
  ],
  [
    'grep, topic grep',
    'consume TOPIC --to end --grep WORDS',
    'The topic comes first, then the text.',
  ],
  [
    'grep, topic grep',
    null,
    'Pass a regular expression in JavaScript’s syntax to "jackdaw consume --grep".',
  ],
  ['dlq', 'redrive TOPIC'],
]

const groups: readonly Phrase[] = [
  ['group, group list', 'groups list'],
  [
    'group, group describe, group lag, group lag list|summarize, lag list|describe, group --describe, ' +
      'group offset, group offset list, consumer lag, behind, offset +--group|-g',
    'lag [GROUP]',
  ],
  ['lag', 'lag GROUP --topic TOPIC'],
  ['topic lag, topic group, group list +--topic|-t', 'lag TOPIC'],
  ['members, group members, consumer list', 'lag GROUP --members'],
  ['group watch, watch lag', 'lag [GROUP] --watch'],
  ['wait, group wait', 'lag GROUP --until-lag 0'],
  [
    'group seek, seek offset, group seek offset, seek, group --reset-offsets|--reset',
    'groups reset GROUP [--topic TOPIC] --to-offset N',
    addExecute,
  ],
  ['rewind, group rewind|replay', 'groups reset GROUP --to-earliest', addExecute],
  ['group delete, group --delete', 'groups delete GROUP...'],
  [
    'offset delete, group offset delete, group --delete-offsets',
    'consumer-groups --delete-offsets --group GROUP --topic TOPIC',
  ],
]

const cluster: readonly Phrase[] = [
  ['up|serve|server|init|launch|dev, cluster start|up|create, start all', 'start'],
  ['broker start', 'start [N]'],
  ['down|shutdown|quit|exit, cluster stop|down, stop all', 'stop'],
  ['broker stop', 'stop [N]'],
  ['broker kill', 'kill N'],
  ['broker restart, cluster restart', 'restart'],
  [
    'broker restart, restart',
    null,
    'To restart one broker, run "jackdaw stop" with its ID, and then "jackdaw start".',
  ],
  ['broker pause', 'pause N'],
  ['broker resume', 'resume N'],
  [
    'cluster purge|delete|reset, nuke|wipe|destroy, reset all',
    'reset',
    'That deletes the local cluster and its data.',
  ],
  [
    'ps|health|info|brokers|nodes|address, cluster describe, cluster health|metadata|broker, broker list, broker describe',
    'status',
  ],
  [
    `status ${remote}, brokers|nodes ${remote}, broker list ${remote}, cluster describe ${remote}`,
    'cluster list-endpoints',
  ],
  ['cluster id', 'cluster cluster-id'],
  ['broker create', 'broker add'],
  [
    `balance ${remote}, broker|cluster|partition|replica balance ${remote}`,
    null,
    '"jackdaw broker balance" only works with the local cluster. For another one, use "jackdaw reassign-partitions".',
  ],
  [
    'balance, broker|cluster|partition|replica|topic balance',
    'broker balance',
    'That moves replicas and leaders between the local brokers. To preview it, add --dry-run.',
  ],
  [
    'balance, topic balance, reassign, partition|replica reassign',
    null,
    '"jackdaw broker balance" spreads all topics over the local brokers, and "jackdaw reassign-partitions" moves the partitions that you choose.',
  ],
  [
    'elect, elect leader|leaders, broker elect',
    'leader-election --election-type preferred --all-topic-partitions',
    'That lets the first replica of every partition lead it again.',
  ],
  [
    'elect, elect leader|leaders, topic elect, ' +
      `elect ${somePartitions}, elect leader|leaders ${somePartitions}, broker elect ${somePartitions}`,
    'leader-election --election-type preferred --topic TOPIC --partition PARTITION',
  ],
  [
    'broker config, broker config describe, broker describe',
    'configs --describe --broker N=1 --all',
  ],
  ['broker config alter, broker alter', 'configs --alter --broker N --add-config CONFIG'],
  ['cluster config, cluster config describe', 'configs --describe --broker N=1 --all'],
  ['cluster config alter', 'configs --alter --broker-defaults --add-config CONFIG'],
  ['log, broker|cluster logs|log, list logs', 'logs [N]'],
  [
    'docker|container|containers|listeners|compose, ' +
      'start --docker|--advertised-host|--advertised-listeners|--advertise-kafka-addr|--host|--listen|--bind',
    'start --help',
    'Its last example lets a container connect.',
  ],
  ['profile, profile list, cluster list, config list profile', 'clusters'],
  ['profile create, connect|login, config create cluster', 'clusters add NAME ADDRESS'],
  ['profile delete', 'clusters remove NAME'],
  [
    'profile use, config use profile',
    null,
    'There is no current profile. Pass --cluster and its name to each command.',
  ],
  ['schema, schema list, registry schema list', 'schemas'],
  ['schema describe, registry schema describe', 'schemas show NAME'],
  ['schema create|register, registry schema create', 'schemas register SCHEMA --subject NAME'],
  ['acl, acl list', 'acls --list'],
  [
    'acl create',
    null,
    'Use "jackdaw acls --add" with a principal, an operation and a resource. "jackdaw help acls" has examples.',
  ],
  ['user, user list, acl|security user list', 'user list'],
  ['user create, acl|security user create', 'user add NAME'],
  ['test|exec', 'run --help'],
  ['watch|monitor|tui', 'top'],
  ['web|console|dashboard|gui|open|browse', 'ui'],
  ['debug|diagnose|explain|troubleshoot', 'why [NAME]'],
  ['check|ping', 'doctor [ADDRESS]'],
  ['snapshot|save', 'checkpoint'],
  [
    'perf|bench|benchmark',
    'producer-perf-test --topic TOPIC --num-records N=100000 --record-size 100 --throughput -1',
  ],
  ['version, -V', '--version'],
]

export const phrases: readonly Phrase[] = [...topics, ...records, ...groups, ...cluster]
