/** `kafka-storage`, with the commands that programs need to start a Kafka server. */
import { parseArgs } from 'node:util'
import { uuidFrom } from '../../../../base/uuid.ts'
import { ClusterError } from '../../../../cluster/brokers.ts'
import { formatStorage } from '../../../../cluster/format-storage.ts'
import { metadataVersion, metadataVersionDefault } from '../../../../protocol/features.ts'
import type { KafkaHome } from './kafka-home.ts'

export async function storage(
  { machine, host }: KafkaHome,
  args: readonly string[],
): Promise<number> {
  const [command, ...others] = args
  const { stdout, stderr } = machine
  if (command === 'random-uuid') {
    stdout.write(`${uuidFrom(host.random)}\n`)
    return 0
  }
  if (command !== 'format') {
    throw new ClusterError(
      `kafka-storage supports only random-uuid and format, not "${command ?? ''}"`,
    )
  }
  const options = parseFormat(others)
  const unused = (['feature', 'release-version'] as const).filter(
    (name) => options[name] !== undefined,
  )
  if (unused.length > 0) {
    stderr.write(
      'jackdaw: ignoring options that have no effect: ' +
        `${unused.map((name) => `--${name}`).join(', ')}\n`,
    )
  }
  const formatted = await formatStorage(host, {
    config: options.config!,
    env: machine.env,
    clusterId: options['cluster-id']!,
    isStandalone: options.standalone === true,
    ignoresFormatted: options['ignore-formatted'] === true,
    users: options['add-scram'] ?? [],
  })
  const version = metadataVersion(metadataVersionDefault)!.name
  for (const directory of formatted) {
    stdout.write(`Formatting metadata directory ${directory} with metadata.version ${version}.\n`)
  }
  if (formatted.length === 0) stdout.write('All of the log directories are already formatted.\n')
  return 0
}

function parseFormat(args: readonly string[]) {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        'cluster-id': { type: 'string', short: 't' },
        config: { type: 'string', short: 'c' },
        standalone: { type: 'boolean', short: 's' },
        'no-initial-controllers': { type: 'boolean', short: 'N' },
        'ignore-formatted': { type: 'boolean', short: 'g' },
        'add-scram': { type: 'string', short: 'S', multiple: true },
        feature: { type: 'string', short: 'f', multiple: true },
        'release-version': { type: 'string', short: 'r' },
      },
    })
    for (const name of ['cluster-id', 'config'] as const) {
      if (values[name] === undefined) throw new Error(`--${name} is required`)
    }
    return values
  } catch (error) {
    throw new ClusterError(`kafka-storage format: ${(error as Error).message}`)
  }
}
