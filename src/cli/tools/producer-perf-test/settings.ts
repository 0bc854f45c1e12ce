import { uuidFrom } from '../../../base/uuid.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import { systemRandom } from '../../../host/random.ts'
import { parsePairs, readProperties } from '../../connect/settings/file.ts'
import { fault } from '../../options/argparse.ts'
import type { Options } from '../../options/options.ts'
import type { Machine } from '../../run/machine.ts'
import type { ProducerPerfTestOption } from './declaration.ts'
import { producerPerfTestDeclaration as declaration } from './declaration.ts'

const sources = [
  'bootstrap-server',
  'command-property',
  'producer-props',
  'producer.config',
  'command-config',
] as const

/** Checks the options in the order of Kafka's tool. */
export function validateOptions(
  options: Options<ProducerPerfTestOption>,
  { needsServer }: { needsServer: boolean },
): void {
  ensurePositive(options, 'num-records')
  const warmup = options.long('warmup-records') ?? 0n
  if (warmup >= options.long('num-records')!) {
    throw fault(
      declaration,
      'The value for --warmup-records must be strictly fewer than the number of records in the test, --num-records.',
    )
  }
  for (const name of ['record-size', 'reporting-interval', 'transaction-duration-ms'] as const) {
    ensurePositive(options, name)
  }
  if (needsServer && !sources.some((name) => options.has(name))) {
    throw fault(
      declaration,
      'At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or --command-config must be specified.',
    )
  }
  refuseBoth(options, 'command-property', 'producer-props')
  refuseBoth(options, 'command-config', 'producer.config')
  ensurePositive(options, 'record-key-range')
  const hasKeys = (options.text('key-distribution') ?? 'none') !== 'none'
  if (hasKeys === options.has('record-key-range')) return
  throw fault(
    declaration,
    hasKeys
      ? "--record-key-range is required when --key-distribution is 'range' or 'random'."
      : "--key-distribution must be 'range' or 'random' when --record-key-range is specified.",
  )
}

function ensurePositive(
  options: Options<ProducerPerfTestOption>,
  name: ProducerPerfTestOption,
): void {
  const value = options.long(name) ?? 1n
  if (value <= 0n) throw fault(declaration, `--${name} should be greater than zero.`)
}

function refuseBoth(
  options: Options<ProducerPerfTestOption>,
  current: ProducerPerfTestOption,
  old: ProducerPerfTestOption,
): void {
  if (!options.has(current) || !options.has(old)) return
  throw fault(declaration, `--${current} and --${old} cannot be specified together.`)
}

export function propertiesOf(
  options: Options<ProducerPerfTestOption>,
  { stdout }: Machine,
): Map<string, string> {
  for (const [old, current] of [
    ['producer-props', 'command-property'],
    ['producer.config', 'command-config'],
  ] as const) {
    if (!options.has(old)) continue
    stdout.write(
      `Option --${old} has been deprecated and will be removed in a future version. Use --${current} instead.\n`,
    )
  }
  const pairs = [...options.all('command-property'), ...options.all('producer-props')]
  const wrong = pairs.find((pair) => javaSplit(pair, '=').length !== 2)
  if (wrong !== undefined) throw illegalArgument(`Invalid property: ${wrong}`)
  const file = options.text('command-config') ?? options.text('producer.config')
  const properties = new Map([
    ...(file === undefined ? [] : readProperties(file)),
    ...parsePairs(pairs),
  ])
  if (!properties.has('client.id')) properties.set('client.id', 'perf-producer-client')
  const transactionalId = options.text('transactional-id') ?? properties.get('transactional.id')
  if (transactionalId !== undefined) properties.set('transactional.id', transactionalId)
  else if (options.has('transaction-duration-ms')) {
    properties.set('transactional.id', `performance-producer-${uuidFrom(systemRandom)}`)
  }
  return properties
}
