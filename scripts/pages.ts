/** The generated pages of docs/, as text. */

import { posix } from 'node:path'
import { type ConfigKind, supportOf } from '../src/broker/configs/supported-configs.ts'
import { handlers } from '../src/broker/handlers/index.ts'
import { ignoredConfigs } from '../src/cli/connect/settings/ignored-configs.ts'
import { adoptGivenUp } from '../src/protocol/apis/adopt-given-up.ts'
import { alterFaults } from '../src/protocol/apis/alter-faults.ts'
import { completeRollback } from '../src/protocol/apis/complete-rollback.ts'
import { describeDeliveries } from '../src/protocol/apis/describe-deliveries.ts'
import { describeExpiry } from '../src/protocol/apis/describe-expiry.ts'
import { describeHistory } from '../src/protocol/apis/describe-history.ts'
import { describeReverts } from '../src/protocol/apis/describe-reverts.ts'
import { describeTimeline } from '../src/protocol/apis/describe-timeline.ts'
import { forgetGivenUp } from '../src/protocol/apis/forget-given-up.ts'
import { apis } from '../src/protocol/apis/index.ts'
import { prepareRevert } from '../src/protocol/apis/prepare-revert.ts'
import { prepareRollback } from '../src/protocol/apis/prepare-rollback.ts'
import { revertLogs } from '../src/protocol/apis/revert-logs.ts'
import { rollBackMetadata } from '../src/protocol/apis/roll-back-metadata.ts'
import { saveCheckpoint } from '../src/protocol/apis/save-checkpoint.ts'
import { brokerConfigs } from '../src/protocol/configs/broker.ts'
import { groupConfigs } from '../src/protocol/configs/group.ts'
import { topicConfigs } from '../src/protocol/configs/topic.ts'
import {
  type Config,
  type Configs,
  type ConfigValue,
  formatConfig,
} from '../src/protocol/configs.ts'
import type { AnyApi } from '../src/protocol/schema.ts'
import { generated, table } from './markdown.ts'

const apisDirectory = posix.relative('docs/reference', 'src/protocol/apis')

export function protocolPage(): string {
  const served = new Set(handlers.map(({ api }) => api.key))
  const rows = apis.map((api) => [
    String(api.key),
    `[${api.name}](${apisDirectory}/${formatFileName(api)})`,
    served.has(api.key) ? range(api) : 'not supported',
    api.listeners.join(', '),
  ])
  return [
    '# Protocol',
    generated,
    `Jackdaw declares every broker and controller API of Apache Kafka 4.4 once, as data. The codecs, the types, the ApiVersions
response and this table are all derived from those declarations. Tests compare the declarations with Kafka's schemas, and the
encoded bytes with the output of Kafka's own classes.`,
    '## Kafka APIs',
    `The broker supports ${apis.filter(({ key }) => served.has(key)).length} of ${apis.length} APIs and doesn't advertise the rest. A version in parentheses is unstable in Kafka 4.4 and isn't advertised.`,
    table(['Key', 'API', 'Versions', 'Listeners'], rows),
    '## Creating many partitions',
    `A broker creates the files for new replicas incrementally and serves clients in between. A topic with thousands of partitions therefore exists
immediately, but some of its partitions briefly return \`NOT_LEADER_OR_FOLLOWER\`. As in Apache Kafka, one request can create at most 10,000
topics and partitions in total, and a larger one fails with \`POLICY_VIOLATION\`.`,
    '## Jackdaw extensions',
    `Jackdaw adds ${ownApis.length} APIs of its own, which are only available on the broker's Unix socket:`,
    table(
      ['Key', 'API', 'Used for'],
      ownApis.map(([{ key, name }, use]) => [String(key), name, use]),
    ),
    `When a client connects over the Unix socket, other brokers are listed with their socket path as the host and 0 as the port.`,
  ].join('\n\n')
}

const rollbacks = '[Checkpoints](test-api.md#checkpoints)'
const deliveries = '[Share group deliveries](../concepts/share-groups.md#inspecting-deliveries)'
const ownApis: readonly (readonly [AnyApi, string])[] = [
  [
    describeHistory,
    '[Group history](../concepts/lag.md#history) and [`jackdaw why`](../guides/troubleshooting.md)',
  ],
  [alterFaults, '[Fault injection](../guides/fault-injection.md)'],
  [saveCheckpoint, rollbacks],
  [prepareRollback, rollbacks],
  [rollBackMetadata, rollbacks],
  [completeRollback, rollbacks],
  [prepareRevert, rollbacks],
  [revertLogs, rollbacks],
  [describeReverts, rollbacks],
  [describeDeliveries, deliveries],
  [forgetGivenUp, deliveries],
  [adoptGivenUp, deliveries],
  [describeTimeline, '[The client timeline](why.md#the-client-timeline)'],
  [describeExpiry, '[Expiry after a break](../concepts/stopped-clusters.md#after-a-break)'],
]

function range({ versions: [lowest, highest], stable }: AnyApi): string {
  const common = lowest === stable ? String(lowest) : `${lowest}–${stable}`
  return highest > stable ? `${common} (${highest})` : common
}

/** The file of AddOffsetsToTxn is add-offsets-to-txn.ts. */
const formatFileName = ({ name }: AnyApi): string =>
  `${name.replace(/(?<=[a-z])(?=[A-Z])/g, '-').toLowerCase()}.ts`

export function configsPage(): string {
  return [
    '# Configuration',
    generated,
    `Jackdaw knows the name, type, default and valid values of every broker, topic and group config in Apache Kafka 4.4. It
rejects invalid values with the same messages as Kafka. Each config falls into one of three categories:

- **Supported** configs change the broker's behaviour.
- **Rejected** configs require a feature that the broker doesn't have, usually a security feature. Unless the value is empty or
  the default, the broker fails to start and reports why.
- **Ignored** configs are accepted, stored and shown by \`jackdaw configs --describe\`, but have no effect. The broker logs a
  warning about them at startup, or when you set them later.`,
    ...section('Topics', 'topic', topicConfigs),
    ...section('Groups', 'group', groupConfigs),
    ...section('Brokers', 'broker', brokerConfigs),
    '### Differences that you can turn off',
    "These broker configs are Jackdaw's own. They are read-only, so set them with `--override` when you start the cluster.",
    table(['Config', 'Default', 'Effect'], ownSwitches),
    '## Client quotas and client metrics',
    `The broker enforces [client quotas](../concepts/quotas.md) (\`jackdaw configs --entity-type users\`, \`clients\` or \`ips\`).

It validates, stores and shows client metrics subscriptions, but never asks clients for metrics. It logs a warning if any
subscriptions exist.`,
    ...clientsSection(),
  ].join('\n\n')
}

const ownSwitches = [
  [
    '`jackdaw.backlog.pacing`',
    '`true`',
    '[Paces the responses](compatibility.md#reading-a-backlog-with-librdkafka) to a librdkafka consumer that reads a backlog',
  ],
  [
    '`jackdaw.early.fetch`',
    '`true` in a temporary cluster, except in drills',
    "[Answers the empty fetch](../guides/testing.md#closing-a-consumer) of a group's member early",
  ],
  [
    '`jackdaw.registry.port`',
    '8081 in a local cluster, and a free port in a temporary one',
    'The port of the schema registry, which [`--registry-port`](test-api.md#fixed-ports) sets for a temporary cluster',
  ],
  [
    '`jackdaw.end.sessions`',
    '`true` in a local or temporary cluster',
    '[Ends the session](../guides/consumer-groups.md#restarting-a-consumer) of a killed consumer on the same machine',
  ],
]

/** Which configurations of Kafka's clients have an effect in the tools. */
function clientsSection(): string[] {
  const rows = Object.entries(ignoredConfigs).map(([name, alike]) => [
    `\`${name}\``,
    alike === null ? '' : alike === '' ? 'none' : `\`${alike}\``,
  ])
  return [
    '## Clients',
    `Jackdaw's tools recognize every setting of Kafka's admin client, producer and consumer in \`--command-config\`,
\`--command-property\` and similar options. They reject values that they can't support, such as custom Java classes and GSSAPI.

Only the following settings are ignored. If you set one to a non-default value, the tool prints a warning on stderr.`,
    table(['Setting', 'Effective value'], rows),
  ]
}

function section(title: string, kind: ConfigKind, configs: Configs): string[] {
  const shown = Object.values(configs)
    .filter(({ internal }) => internal !== true)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
  const supported = shown.filter(({ name }) => supportOf(kind, name)?.fate === 'obeyed')
  const columns = ['Config', 'Type', 'Default', 'Valid values']
  const isDynamic = ({ updateMode = 'read-only' }: Config<ConfigValue>) =>
    updateMode !== 'read-only'
  const dynamic = supported.filter(isDynamic).map((config) => [...row(config), config.updateMode!])
  return [
    `## ${title}`,
    `### Supported ${kind} configs (${supported.length})`,
    ...(dynamic.length === 0
      ? []
      : [
          'You can change these while the broker is running:',
          table([...columns, 'Dynamic update mode'], dynamic),
          'These are read-only, so set them in the properties file:',
        ]),
    table(columns, supported.filter((config) => !isDynamic(config)).map(row)),
    ...reasons(`Rejected ${kind} configs`, shown, (name) => findReason(kind, name, 'refused')),
    ...reasons(`Ignored ${kind} configs`, shown, (name) => findReason(kind, name, 'unused')),
  ]
}

function findReason(kind: ConfigKind, name: string, fate: 'refused' | 'unused'): string | null {
  const support = supportOf(kind, name)
  return support?.fate === fate ? support.why : null
}

/** A table of configurations, grouped by reason. */
function reasons(
  title: string,
  configs: readonly Config<ConfigValue>[],
  why: (name: string) => string | null,
): string[] {
  const found = new Map<string, string[]>()
  for (const { name } of configs) {
    const reason = why(name)
    if (reason !== null) found.set(reason, [...(found.get(reason) ?? []), `\`${name}\``])
  }
  if (found.size === 0) return []
  const count = [...found.values()].flat().length
  const rows = [...found].map(([reason, names]) => [reason, names.join(', ')])
  return [`### ${title} (${count})`, table(['Reason', 'Configs'], rows)]
}

function row(config: Config<ConfigValue>): string[] {
  const value = config.default === undefined ? undefined : formatConfig(config, config.default)
  const shown = value === undefined ? 'required' : value === null ? '' : `\`${value}\``
  const permitted = config.validator?.text ?? ''
  return [
    `\`${config.name}\``,
    config.type,
    value === '' ? '' : shown,
    permitted === '' ? '' : `\`${permitted}\``,
  ]
}
