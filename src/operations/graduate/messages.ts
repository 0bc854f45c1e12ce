/** The longer messages of a migration. */

import { relative } from 'node:path'
import { plainWord } from '../../base/shell-word.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import type { Graduation } from '../../cluster/graduation.ts'
import { isLoopback } from '../../cluster/node-access.ts'
import { addressText } from '../../wire/address.ts'

/** `node 2`, `nodes 4, 5, 6` */
export const named = (what: string, ids: readonly number[]): string =>
  `${what}${ids.length === 1 ? '' : 's'} ${ids.join(', ')}`

/** Which ports are open for the other nodes, and who can use them. */
export function openedText({ opened, hasTls }: Graduation): string | null {
  const lines = Object.entries(opened)
    .filter(([, listeners]) => listeners.length > 0)
    .map(([id, all]) => `broker ${id} also listens on ${all.map(addressText).join(' and ')}`)
  if (lines.length === 0) return null
  const isOuter = Object.values(opened).some((all) => all.some(({ host }) => !isLoopback(host)))
  if (!isOuter && !hasTls) return `${lines.join('\n')}, for this machine only`
  const open = isOuter ? 'Other machines can reach these ports until the migration ends. ' : ''
  const who = hasTls
    ? 'They use TLS, and only accept nodes with the certificate from the properties files of ' +
      'the new nodes.'
    : 'They have no TLS or authentication: anyone who can reach them can read and change ' +
      'everything.\n' +
      'To prevent that, run "jackdaw graduate --back", then start again with --secure.'
  return `${lines.join('\n')}\n${open}${who}`
}

/** How to start these new nodes. `release`: the oldest Apache Kafka that can join. */
export function startText(
  { nodes, clusterId }: Graduation,
  { ids, release }: { ids: readonly number[]; release: string },
): string {
  const texts = nodes
    .filter(({ id }) => ids.includes(id))
    .map(({ id, readyFile, controller, forBrokers }) => {
      const { host } = (controller ?? forBrokers)!
      const near = relative('.', readyFile)
      const file = plainWord(/^(\.\.|-)/.test(near) ? readyFile : near)
      const where = isLoopback(host)
        ? `Start node ${id}`
        : `Copy ${file} to ${host}. Start node ${id} there`
      return `${where} with the scripts in bin/ of Apache Kafka ${release} or newer:
  kafka-storage.sh format --cluster-id=${plainWord(clusterId)} --config ${file} --no-initial-controllers --ignore-formatted
  kafka-server-start.sh ${file}
or with Jackdaw:
  jackdaw broker --config ${file}
`
    })
  return `\n${texts.join('\n')}`
}

const faultsShownMax = 20

/** An error that lists `faults` between a headline and the way out. */
export function refuse(headline: string, faults: readonly string[], advice?: string): never {
  const lines = faults.slice(0, faultsShownMax).map((fault) => `  ${terminalText(fault)}`)
  if (faults.length > lines.length) lines.push(`  and ${faults.length - lines.length} more`)
  throw new ClusterError([`${headline}:`, ...lines, ...(advice ? [advice] : [])].join('\n'))
}

export const duplicatesWarning =
  'when an Apache Kafka broker gives up leadership, a producer without idempotence ' +
  "(librdkafka's default) can write records twice; set enable.idempotence=true or pause it"
