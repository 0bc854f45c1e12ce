/** The generated pages of docs/, as text. */

import { type ConfigKind, supportOf } from '../src/broker/configs/supported-configs.ts'
import { handlers } from '../src/broker/handlers/index.ts'
import { ignoredConfigs } from '../src/cli/connect/settings/ignored-configs.ts'
import { alterFaults } from '../src/protocol/apis/alter-faults.ts'
import { completeRollback } from '../src/protocol/apis/complete-rollback.ts'
import { describeDeliveries } from '../src/protocol/apis/describe-deliveries.ts'
import { describeHistory } from '../src/protocol/apis/describe-history.ts'
import { forgetGivenUp } from '../src/protocol/apis/forget-given-up.ts'
import { apis } from '../src/protocol/apis/index.ts'
import { prepareRollback } from '../src/protocol/apis/prepare-rollback.ts'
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

export function protocolPage(): string {
  const served = new Set(handlers.map(({ api }) => api.key))
  const rows = apis.map((api) => [
    String(api.key),
    api.name,
    range(api),
    api.listeners.join(', '),
    served.has(api.key) ? 'yes' : 'no',
    `[${fileOf(api)}](../src/protocol/apis/${fileOf(api)})`,
  ])
  return [
    '# The protocol',
    generated,
    `Jackdaw declares every API of Apache Kafka 4.3's brokers and controllers once, as data. The codec, the types, the
ApiVersions response and this table come from these declarations. Tests compare them with Kafka's schemas, and their
bytes with those that Kafka's own classes write (\`test/protocol\`).`,
    `The broker serves ${apis.filter(({ key }) => served.has(key)).length} of ${apis.length} APIs. It does not advertise the rest. A version in brackets is unstable in Kafka 4.3 and not advertised.`,
    table(['key', 'API', 'versions', 'listeners', 'served', 'source'], rows),
    `Jackdaw has APIs of its own, which the broker serves on its unix socket only:`,
    table(
      ['key', 'API', 'for'],
      ownApis.map(([{ key, name }, use]) => [String(key), name, use]),
    ),
    `A client that comes through the unix socket gets other brokers' socket paths as their hosts, with port 0.`,
  ].join('\n\n')
}

const rollbacks = '[checkpoints and rollbacks](../guides/testing.md#a-clean-state-for-each-test)'
const deliveries =
  '[the records of a share group](../guides/monitoring.md#the-records-of-a-share-group)'
const ownApis: readonly (readonly [AnyApi, string])[] = [
  [
    describeHistory,
    '[`consumer-groups --history` and `--since`](../guides/monitoring.md#history), and [`jackdaw why`](../guides/troubleshooting.md)',
  ],
  [alterFaults, '[failures on purpose](../guides/testing.md#failures-on-purpose)'],
  [saveCheckpoint, rollbacks],
  [prepareRollback, rollbacks],
  [rollBackMetadata, rollbacks],
  [completeRollback, rollbacks],
  [describeDeliveries, deliveries],
  [forgetGivenUp, deliveries],
]

function range({ versions: [lowest, highest], stable }: AnyApi): string {
  const common = lowest === stable ? String(lowest) : `${lowest}–${stable}`
  return highest > stable ? `${common} (${highest})` : common
}

/** The file of AddOffsetsToTxn is add-offsets-to-txn.ts. */
const fileOf = ({ name }: AnyApi): string =>
  `${name.replace(/(?<=[a-z])(?=[A-Z])/g, '-').toLowerCase()}.ts`

export function configsPage(): string {
  return [
    '# Configurations',
    generated,
    `Jackdaw knows the name, type, default and limits of every configuration of Apache Kafka 4.3's brokers, topics and groups.
It refuses a wrong value with Kafka's message.

- **Obeyed** configurations change what the broker does.
- **Refused** ones need a feature that the broker does not have, mostly security. The broker does not start with them and
  says why, unless the value is empty or the default.
- Those **without effect** are accepted, stored and shown by \`configs --describe\`. The broker's log has a warning that
  names them, at the start and when they are set later.`,
    ...section('Topics', 'topic', topicConfigs),
    ...section('Groups', 'group', groupConfigs),
    ...section('Brokers', 'broker', brokerConfigs),
    '## Client quotas and client metrics',
    `The broker checks, stores and shows quotas (\`configs --entity-type users\`, \`clients\` and \`ips\`) and subscriptions to client
metrics. They have no effect: it slows down no client and asks none for metrics. Its log has a warning if there are any.`,
    ...clientsSection(),
  ].join('\n\n')
}

/** Which configurations of Kafka's clients have an effect in the tools. */
function clientsSection(): string[] {
  const rows = Object.entries(ignoredConfigs).map(([name, alike]) => [
    `\`${name}\``,
    alike === null ? '' : alike === '' ? 'none' : `\`${alike}\``,
  ])
  return [
    '## Clients',
    `The tools know every setting of Kafka's admin client, producer and consumer, in \`--command-config\`, \`--command-property\` and
similar options. They refuse, with Kafka's message, values that do not exist here: Java classes, GSSAPI, OAUTHBEARER.

Only the settings below change nothing. If you set one to another value than its default, the tool names it on stderr.`,
    table(['setting', 'the tools act as with'], rows),
  ]
}

function section(title: string, kind: ConfigKind, configs: Configs): string[] {
  const shown = Object.values(configs)
    .filter(({ internal }) => internal !== true)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
  const obeyed = shown.filter(({ name }) => supportOf(kind, name)?.fate === 'obeyed')
  const kinds = ['configuration', 'type', 'default', 'permitted']
  const isDynamic = shown.some(({ updateMode }) => updateMode !== undefined)
  return [
    `## ${title}`,
    `### Obeyed by ${title.toLowerCase()} (${obeyed.length})`,
    table(
      isDynamic ? [...kinds, 'changes while it runs'] : kinds,
      obeyed.map((config) => row(config, isDynamic)),
    ),
    ...reasons(`Refused for ${title.toLowerCase()}`, shown, (name) => whyOf(kind, name, 'refused')),
    ...reasons(`Without effect on ${title.toLowerCase()}`, shown, (name) =>
      whyOf(kind, name, 'unused'),
    ),
  ]
}

function whyOf(kind: ConfigKind, name: string, fate: 'refused' | 'unused'): string | null {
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
  return [`### ${title} (${count})`, table(['because', 'configurations'], rows)]
}

function row(config: Config<ConfigValue>, isDynamic: boolean): string[] {
  const value = config.default === undefined ? undefined : formatConfig(config, config.default)
  const shown = value === undefined ? 'must be given' : value === null ? '' : `\`${value}\``
  const permitted = config.validator?.text ?? ''
  const cells = [
    `\`${config.name}\``,
    config.type,
    value === '' ? '' : shown,
    permitted === '' ? '' : `\`${permitted}\``,
  ]
  return isDynamic ? [...cells, config.updateMode === 'read-only' ? '' : config.updateMode!] : cells
}
