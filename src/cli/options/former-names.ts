/** Names from earlier releases of Kafka, which are still in books and on web pages. */
import type { Declarations } from './declare.ts'
import { looksLikeOption, normalize, splitOption } from './normalize.ts'

/** The replacement for each removed option. Null if it is not needed any more. */
const options: { readonly [former: string]: string | null } = {
  zookeeper: 'bootstrap-server',
  'broker-list': 'bootstrap-server',
  'authorizer-properties': 'bootstrap-server',
  authorizer: null,
  'zk-tls-config-file': 'command-config',
  whitelist: 'include',
  'new-consumer': null,
  'new-producer': null,
  threads: null,
  'num-fetch-threads': null,
  'disable-rack-aware': null,
  'max-wait-ms': null,
}

const formatters = 'org.apache.kafka.tools.consumer'
const decoders = 'org.apache.kafka.tools.api'

/** The package of each class in Kafka 4. Earlier releases had other packages. */
const packages: { readonly [name: string]: string } = {
  DefaultMessageFormatter: formatters,
  LoggingMessageFormatter: formatters,
  NoOpMessageFormatter: formatters,
  OffsetsMessageFormatter: formatters,
  GroupMetadataMessageFormatter: formatters,
  TransactionLogMessageFormatter: formatters,
  LineMessageReader: 'org.apache.kafka.tools',
  DefaultDecoder: decoders,
  StringDecoder: decoders,
  IntegerDecoder: decoders,
  LongDecoder: decoders,
}

/**
 * In a name without quotes, a shell removes the part from the dollar sign on, such as
 * `$OffsetsMessageFormatter`. The rest stands for this class.
 */
const withoutQuotes: { readonly [name: string]: string } = {
  GroupMetadataManager: 'OffsetsMessageFormatter',
  TransactionLog: 'TransactionLogMessageFormatter',
  ConsoleProducer: 'LineMessageReader',
}

/**
 * Finds a name from an earlier release on the command line, and its replacement. Null if there is
 * none.
 */
export function formerName(
  argv: readonly string[],
  declarations: Declarations,
): { name: string; hint: string } | null {
  const known = declarations.map(({ name }) => name)
  for (const word of argv.filter(looksLikeOption)) {
    const { name } = splitOption(word)
    if (known.includes(name) || !Object.hasOwn(options, name)) continue
    const current = options[name] ?? null
    if (current === null) return { name: `--${name}`, hint: 'Remove it' }
    if (!known.includes(current)) continue
    const value = current === 'bootstrap-server' ? ', with the address of a broker' : ''
    return { name: `--${name}`, hint: `Use --${current} instead${value}` }
  }
  for (const word of normalize(argv, declarations).words) {
    const [, name = '', last = ''] = classOption.exec(word) ?? []
    const simple = Object.hasOwn(withoutQuotes, last) ? withoutQuotes[last]! : last
    if (!Object.hasOwn(packages, simple)) continue
    return { name, hint: `Kafka 4 calls it ${packages[simple]}.${simple}` }
  }
  return null
}

const classOption =
  /^--(?:formatter|line-reader|(?:key|value)-decoder-class)=(kafka\.(?:\w+[.$])+(\w+)\$?)$/
