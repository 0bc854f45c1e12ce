import { refused, usageError } from '../../../compat/tool-error.ts'
import { requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import type { EndToEndLatencyOption } from './declaration.ts'

const required = ['topic', 'num-records', 'producer-acks', 'record-size'] as const
const positional = ['bootstrap-server', 'topic', 'num-records', 'producer-acks', 'record-size']

export const positionalWarning =
  'WARNING: Positional argument usage is deprecated and will be removed in Apache Kafka 5.0. Please use named arguments instead: --bootstrap-server, --topic, --num-records, --producer-acks, --record-size, --command-config\n'

/** Converts the deprecated positional arguments to options. Null if there are options. */
export function parsePositional(argv: readonly string[]): string[] | null {
  if (argv.length === 0 || argv.some((word) => word.startsWith('--'))) return null
  const names = [...positional, 'command-config']
  if (argv.length !== positional.length && argv.length !== names.length) {
    throw refused(
      `Invalid number of arguments. Expected 5 or 6 positional arguments, but got ${argv.length}. Usage: ${positional.join(' ')} [optional] command-config`,
    )
  }
  return argv.flatMap((word, index) => [`--${names[index]}`, word])
}

export function validateOptions(
  options: Options<EndToEndLatencyOption>,
  { needsServer }: { needsServer: boolean },
): void {
  requireOptions(options, ...(needsServer ? (['bootstrap-server'] as const) : []), ...required)
  if (!['1', 'all'].includes(options.text('producer-acks')!)) {
    throw usageError(
      "Invalid value for --producer-acks. Latency testing requires synchronous acknowledgement. Please use '1' or 'all'.",
    )
  }
  if (options.integer('num-records')! <= 0) {
    throw usageError('Value for --num-records must be a positive integer.')
  }
  ensureAtLeast(options, 'record-size', 0)
  ensureAtLeast(options, 'record-key-size', 0)
  ensureAtLeast(options, 'num-headers', 0)
  ensureAtLeast(options, 'record-header-key-size', 0)
  ensureAtLeast(options, 'record-header-size', -1)
}

function ensureAtLeast(
  options: Options<EndToEndLatencyOption>,
  name: EndToEndLatencyOption,
  least: number,
): void {
  if (options.integer(name)! >= least) return
  const what =
    least === 0 ? 'a non-negative integer' : 'a non-negative integer or -1 for null header value'
  throw usageError(`Value for --${name} must be ${what}.`)
}
