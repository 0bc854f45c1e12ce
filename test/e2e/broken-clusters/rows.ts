/**
 * Every command that talks to a cluster, with the answer that `site.ts` makes true.
 *
 * In a line, `$NEW` is a topic like `orders` and a group like `$NEAR`, which only this run uses.
 */
export interface Row {
  /** The declared command. It's also how the line starts, unless the line has `jackdaw` in it. */
  readonly command: string
  readonly line: string
  /** What the output of a complete answer contains. */
  readonly answer: readonly (string | RegExp)[]
  /** The same if broker 2 has stopped, where that changes the truth. */
  readonly offlineAnswer?: readonly (string | RegExp)[]
  /** The same while leaders are moving, where that changes the truth. */
  readonly failoverAnswer?: readonly (string | RegExp)[]
  /** A refusal by the cluster that is right while a broker is shutting down. */
  readonly failoverRefusal?: RegExp
  /** It reports on each broker, so it may name an absent one instead of waiting for it. */
  readonly isPerBroker?: true
  /** What stdout must contain even if broker 2 is out, because the other brokers have it. */
  readonly rest?: readonly (string | RegExp)[]
  /** After exit code 0, this line prints this on the cluster itself. */
  readonly effect?: readonly [line: string, output: RegExp]
  /** The exit code of a complete answer. */
  readonly code?: number
  /** The command needs nothing from broker 2. */
  readonly isUnaffected?: true
  /** It may warn and keep waiting. */
  readonly keepsTrying?: true
  /** On a healthy cluster, without ApiVersions, Metadata and Fetch. */
  readonly requestsMax?: number
}

const all = ['p0-r2', 'p1-r2', 'p2-r2']
const rest = ['p0-r2', 'p2-r2']
const reads = { answer: all, rest }
const ends = (...offsets: number[]) =>
  new RegExp(offsets.map((offset, partition) => `:${partition}:${offset}\n`).join('.*'), 's')
const readEnds = 'get-offsets --topic $NEW'
const readCommits = 'consumer-groups --describe --group $NEW'
const lagOf = (partition: number) => new RegExp(`orders +${partition} +1 +3 +2 `)
const lags = { answer: [0, 1, 2].map(lagOf), rest: [0, 2].map(lagOf) }
/** In a rolling restart, any one of the three may be fenced. */
const twoBrokers = (label: string) => [new RegExp(`${label}(\\d) .*${label}(?!\\1)\\d `, 'ms')]
const perBroker = { isPerBroker: true } as const
const unaffected = { isUnaffected: true } as const

// biome-ignore format: one row per line
export const rows: readonly Row[] = [
  { command: 'topics', line: '--list', answer: ['orders', 'letters'], ...unaffected, requestsMax: 1 },
  { command: 'topics', line: '--describe --topic orders', answer: ['PartitionCount: 3', 'retention.ms=-1', /Partition: 1\sLeader: 2/], offlineAnswer: [/Partition: 1\sLeader: none/], failoverAnswer: ['PartitionCount: 3', /Partition: 1\sLeader: \d/], ...unaffected, requestsMax: 5 },
  { command: 'topics', line: '--describe --topic orders --json', answer: ['"retention.ms":"-1"', '"partition":2'], ...unaffected },
  { command: 'topics', line: '--create --topic $NEW-2 --replica-assignment 1', answer: ['Created'], effect: ['topics --describe --topic $NEW-2', /Leader: 1/], ...unaffected },
  { command: 'topics', line: '--alter --topic $NEW --partitions 4', answer: [], failoverRefusal: /replication factor of 3 cannot be reached/, effect: ['topics --describe --topic $NEW', /PartitionCount: 4/], ...unaffected },
  { command: 'topics', line: '--delete --topic $NEW', answer: [], effect: ['topics --list --topic $NEW', /^\s*$/], ...unaffected },
  { command: 'get-offsets', line: '--topic orders', answer: [ends(3, 3, 3)], rest: ['orders:0:3', 'orders:2:3'], requestsMax: 5 },
  { command: 'delete-records', line: '--offset-json-file deletion.json', answer: [/-1\s+low_watermark: 2/], effect: [`${readEnds} --time -2`, ends(2, 2, 2)] },
  { command: 'produce', line: '$NEW a --partition 1', answer: [], effect: [readEnds, ends(3, 4, 3)], keepsTrying: true },
  { command: 'produce', line: '$NEW a --partition 0', answer: [], effect: [`${readEnds} --partitions 0`, ends(4)], ...unaffected, requestsMax: 4 },
  { command: 'console-producer', line: '--topic $NEW --reader-property parse.key=true < keyed.txt', answer: [], effect: [readEnds, ends(3, 4, 3)], keepsTrying: true },
  { command: 'consume', line: 'orders --from-beginning -n 9', ...reads, keepsTrying: true },
  { command: 'consume', line: 'orders --to end', ...reads },
  { command: 'consume', line: 'orders --tail 2', ...reads, requestsMax: 14 },
  { command: 'consume', line: 'orders --from 1d --to end', ...reads },
  { command: 'consume', line: '$NEW --group $NEW --to end', ...reads, effect: [readCommits, /( 3 +3 +0 .*){3}/s] },
  { command: 'console-consumer', line: '--topic orders --from-beginning --max-messages 9 --group $NEW', ...reads, keepsTrying: true },
  { command: 'console-share-consumer', line: '--topic $NEW --group $NEW-share --max-messages 6', ...reads, keepsTrying: true },
  { command: 'find', line: 'orders r2', ...reads, requestsMax: 13 },
  { command: 'find', line: 'orders p1-r2', answer: ['p1-r2'] },
  { command: 'consumer-groups', line: '--list', answer: ['$NEAR', '$FAR'], rest: ['$NEAR'], requestsMax: 7 },
  { command: 'consumer-groups', line: '--describe --group $NEAR', ...lags, requestsMax: 9 },
  { command: 'consumer-groups', line: '--describe --group $NEAR --json', answer: [/("lag":2\b.*){3}/s], rest: [/("lag":2\b.*){2}/s, '"missing"'] },
  { command: 'consumer-groups', line: '--describe --group $NEAR --group $FAR --state', answer: [/\$NEAR .*Empty/, /\$FAR .*Empty/], rest: [/\$NEAR .*Empty/] },
  { command: 'consumer-groups', line: '--reset-offsets --group $NEW --all-topics --to-latest --execute', answer: [], effect: [readCommits, /( 3 +3 +0 .*){3}/s] },
  { command: 'consumer-groups', line: '--delete-offsets --group $NEW --topic $NEW:0', answer: ['Successful'], effect: [readCommits, /^(?!.* 0 +1 +3 )/s], ...unaffected },
  { command: 'consumer-groups', line: '--delete --group $NEW', answer: ['successful'], effect: [`${readCommits} 2>&1`, /not exist|not found/], ...unaffected },
  { command: 'groups', line: '--list', answer: ['$NEAR', '$FAR'], rest: ['$NEAR'] },
  { command: 'share-groups', line: '--list', answer: ['$NEAR-share'] },
  { command: 'share-groups', line: '--describe --group $NEAR-share', answer: [0, 1, 2].map((partition) => new RegExp(`orders +${partition} +1 +2\\b`)) },
  { command: 'streams-groups', line: '--list', answer: [] },
  { command: 'streams-application-reset', line: '--application-id $NEW --input-topics $NEW', answer: ['Done'], effect: [readCommits, /( 0 +3 +3 .*){3}/s] },
  { command: 'lag', line: '$NEAR', ...lags, requestsMax: 17 },
  { command: 'lag', line: '$NEAR --json', answer: ['"totalLag":6'], rest: ['"missing"'] },
  { command: 'lag', line: 'orders', answer: [/\$NEAR +orders +1 +1 +3 +2 /, /\$FAR +orders +1 +1 +3 +2 /] },
  { command: 'why', line: '$NEAR', answer: ['has no active members'], code: 1, ...perBroker },
  { command: 'top', line: '', answer: [/\$NEAR\s.*\b6\b/, /\$FAR\s.*\b6\b/], rest: ['$NEAR'], ...perBroker },
  { command: 'doctor', line: '', answer: ['ok ', /^(?!.*NO )/s], offlineAnswer: ['unreachable by construction'], ...perBroker },
  { command: 'clusters', line: 'jackdaw clusters', answer: ['remote'] },
  { command: 'export', line: '', answer: [/orders:\s+partitions: 3/, 'retention.ms'], ...unaffected },
  { command: 'apply', line: 'same.yaml --plan', answer: [/no changes|nothing to/i], ...unaffected, requestsMax: 5 },
  { command: 'apply', line: 'more.yaml', answer: [], effect: ['topics --describe --topic $NEW', /retention.ms=123456789/], ...unaffected },
  { command: 'copy', line: 'jackdaw copy orders --as $NEW-copy --from-cluster remote --to-cluster target --no-acls --yes', answer: [/\b9 records/] },
  { command: 'redrive', line: 'letters', answer: [/\b3 (dead letters|records)/] },
  { command: 'redrive', line: '$NEW --send-to $NEW-target --execute', answer: [/\b9 /], effect: ['consume $NEW-target --to end --isolation-level read_committed | wc -l', /^\s*9$/m] },
  { command: 'transactions', line: 'list', answer: ['TransactionalId'] },
  { command: 'transactions', line: 'describe-producers --topic orders --partition 1', answer: [/ProducerId.*\n\d+/] },
  { command: 'transactions', line: 'find-hanging --topic orders', answer: ['ProducerId'] },
  { command: 'configs', line: '--describe --topic orders', answer: ['retention.ms=-1'], ...unaffected },
  { command: 'configs', line: '--describe --entity-type brokers --all', answer: ['node.id=1', 'node.id=2', 'node.id=3'], offlineAnswer: ['node.id=1', 'node.id=3'], failoverAnswer: twoBrokers(' node.id='), rest: ['node.id=1', 'node.id=3'], ...perBroker },
  { command: 'configs', line: '--alter --topic $NEW --add-config retention.ms=123456789', answer: ['Completed'], effect: ['topics --describe --topic $NEW', /retention.ms=123456789/], ...unaffected },
  { command: 'client-metrics', line: '--list', answer: [], ...unaffected },
  { command: 'acls', line: '--list', answer: ['User:ANONYMOUS'], ...unaffected },
  { command: 'acls', line: '--add --allow-principal User:a --operation Read --topic $NEW', answer: [], effect: ['acls --list --topic $NEW', /User:a/], ...unaffected },
  { command: 'cluster', line: 'list-endpoints', answer: [/^1 /m, /^3 /m], failoverAnswer: twoBrokers('^'), ...unaffected },
  { command: 'broker-api-versions', line: '', answer: [1, 2, 3].map((id) => new RegExp(`id: ${id} .*-> \\(\\n`)), offlineAnswer: ['id: 1', 'id: 3'], failoverAnswer: twoBrokers('id: '), rest: ['id: 1', 'id: 3'], ...perBroker },
  { command: 'log-dirs', line: '--describe --topic-list orders', answer: ['orders-0', 'orders-1', 'orders-2'], offlineAnswer: ['orders-0', 'orders-2'], rest: ['orders-0', 'orders-2'], ...perBroker },
  { command: 'leader-election', line: '--election-type preferred --topic orders --partition 0', answer: ['Valid replica already elected'], ...unaffected },
  { command: 'reassign-partitions', line: '--list', answer: ['No partition reassignments'], ...unaffected },
  { command: 'reassign-partitions', line: '--verify --preserve-throttles --reassignment-json-file layout.json', answer: ['orders-1 is completed'], ...unaffected },
  { command: 'metadata-quorum', line: 'describe --status', answer: ['LeaderId'], ...unaffected },
  { command: 'features', line: 'describe', answer: ['metadata.version'], ...unaffected },
]

const bulk = 'seq -f %0199g 15000 | jackdaw'
/** The number of different records, and of repeated ones. */
const countBulk = [
  "consume $NEW-target --to end --output plain | awk '{ n[seen[$0]++ > 0]++ } END { print n[0], n[1] + 0 }'",
  /^15000 0$/m,
] as const

/** Three megabytes, so that batches grow and quotas apply. */
// biome-ignore format: one row per line
export const bulkRows: readonly Row[] = [
  { command: 'produce', line: `${bulk} produce $NEW-target --cluster remote`, answer: [], effect: countBulk },
  { command: 'console-producer', line: `${bulk} console-producer --topic $NEW-target --cluster remote`, answer: [], effect: countBulk },
  { command: 'consume', line: `${bulk} produce $NEW --cluster remote && jackdaw consume $NEW --to end --cluster remote | wc -l`, answer: [/^\s*15009$/m] },
]

const exempt = (reason: string, ...commands: string[]) => commands.map((name) => [name, reason])

// biome-ignore format: one reason per line
export const exemptions: Record<string, string> = Object.fromEntries([
  ...exempt('only manages the local cluster', 'start', 'supervise', 'stop', 'restart', 'status', 'logs', 'reset', 'broker', 'checkpoint', 'revert', 'rollback', 'fail', 'kill', 'pause', 'resume', 'watch-paused', 'user', 'graduate'),
  ...exempt('starts a cluster of its own', 'run', 'drill'),
  ...exempt("doesn't connect to a broker", 'schemas', 'shims', 'kafka-run-class', 'completion', 'metadata-shell'),
  ...exempt('reads local files, also if their broker hangs', 'dump-log'),
  ...exempt('is a server that keeps retrying', 'serve-schemas'),
  ...exempt('shows the same model as top', 'ui'),
  ...exempt('requires a login, and sends one request to any broker', 'delegation-tokens'),
  ...exempt('is console-producer or console-consumer with a schema', ...['avro', 'protobuf', 'json-schema'].flatMap((format) => [`${format}-console-producer`, `${format}-console-consumer`])),
  ...exempt('is a performance or verification tool', 'producer-perf-test', 'consumer-perf-test', 'share-consumer-perf-test', 'e2e-latency', 'verifiable-producer', 'verifiable-consumer', 'verifiable-share-consumer', 'replica-verification'),
])
