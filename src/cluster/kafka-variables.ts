/**
 * Reads configurations from environment variables, as container images do. For apache/kafka and
 * confluentinc/cp-kafka, KAFKA_NUM_PARTITIONS is num.partitions. For bitnami/kafka, the name is
 * KAFKA_CFG_NUM_PARTITIONS.
 */

import { ClusterError } from './brokers.ts'

type Environment = { readonly [name: string]: string | undefined }

/**
 * Variables for Java, for the tools or for clients, such as those of `jackdaw user config --for
 * env`.
 */
const notForBroker =
  /^(bootstrap\.servers|(heap|jvm\.performance|gc\.log)\.opts|(tools\.)?log4j\..*|jmx\..*|security\.protocol|ssl\.ca\.location|sasl\.(mechanism|username|password))$/

/** Variables from which bitnami/kafka derives the configurations of a secured listener. */
const ofBitnami = [
  {
    variable: /^KAFKA_(CLIENT|INTER_BROKER|CONTROLLER)_(USER|PASSWORD)S?$/,
    protocol: /SASL_/,
    config: /\.sasl\.jaas\.config$/,
    instead: 'KAFKA_LISTENER_NAME_<LISTENER>_PLAIN_SASL_JAAS_CONFIG',
  },
  {
    variable: /^KAFKA_(TLS_.*|CERTIFICATE_PASSWORD)$/,
    protocol: /SSL/,
    config: /ssl\.keystore\./,
    instead: 'KAFKA_SSL_KEYSTORE_LOCATION, KAFKA_SSL_KEYSTORE_PASSWORD and KAFKA_SSL_CLIENT_AUTH',
  },
]

/**
 * Variables of apache/kafka and confluentinc/cp-kafka that name files in a folder of the image: key
 * stores, and files that only contain a password.
 */
const secretsFolder = '/etc/kafka/secrets'
const inSecrets = /^ssl\.(key|keystore|truststore)\.(filename|credentials)$/

/** The variables with the id of a new cluster. */
const clusterIds = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID']

/**
 * Returns the configurations as name=value. Throws for a variable that only its own image supports.
 * `read` returns the text of a file.
 */
export function variableConfigs(env: Environment, read: (path: string) => string): string[] {
  const configs = new Map<string, string>()
  const variables = Object.entries(env).filter(([name]) => isConfig(name))
  // As in Bitnami's image, a variable with the shorter prefix takes precedence.
  const longerFirst = [true, false].flatMap((isLong) =>
    variables.filter(([name]) => name.startsWith(bitnamiPrefix) === isLong),
  )
  for (const [variable, value] of longerFirst) {
    const name = configName(variable)
    if (name === null || value === undefined) continue
    const [, store, kind] = inSecrets.exec(name) ?? []
    const path = `${secretsFolder}/${value}`
    if (kind === undefined) configs.set(name, resolveLineEscapes(value))
    else if (kind === 'filename') configs.set(`ssl.${store}.location`, path)
    else configs.set(`ssl.${store}.password`, read(path).trimEnd())
  }
  ensureUnderstood(env, configs)
  const advertised = configs.get('advertised.listeners')
  if (advertised !== undefined && !configs.has('listeners')) {
    configs.set('listeners', onAllInterfaces(advertised))
  }
  const voters = initialVoters(env)
  if (voters && !configs.has(votersConfig)) configs.set(votersConfig, voters)
  if (/(^|\s)(--standalone|-s)(\s|$)/.test(env.STORAGE_FORMAT_ARGS ?? '')) {
    configs.set('jackdaw.standalone', 'true')
  }
  const clusterId = clusterIds.map((each) => env[each]).find(Boolean)
  // Outside the image, a lone CLUSTER_ID may be meant for another program.
  if ((configs.size > 0 || env.JACKDAW_IMAGE_LOG_DIR) && clusterId)
    configs.set('jackdaw.cluster.id', clusterId)
  return [...configs].map(([name, value]) => `${name}=${value}`)
}

/**
 * Kafka's image writes the variables into a properties file, which resolves all escapes. Only those
 * of line breaks are resolved here, so that a password or a Windows path keeps its backslashes.
 */
function resolveLineEscapes(value: string): string {
  const joined = value.replace(/\\\\|\\\r?\n[ \t\f]*(?!$)/g, (found) =>
    found === '\\\\' ? found : '',
  )
  return /-----BEGIN [A-Z0-9 ]+-----/.test(joined) ? joined.replace(/(\\r)?\\n/g, '\n') : joined
}

const votersConfig = 'controller.quorum.voters'
const bitnamiVoters = 'KAFKA_INITIAL_CONTROLLERS'

/** The voters that an image passes to `kafka-storage format`, without their directory ids. */
function initialVoters(env: Environment): string | null {
  const [, controllers = env[bitnamiVoters]] =
    /(?:--initial-controllers|-I)[ =](\S+)/.exec(env.STORAGE_FORMAT_ARGS ?? '') ?? []
  return controllers?.replace(/(@[^,]+:\d+):[^,]+/g, '$1') ?? null
}

const bitnamiPrefix = 'KAFKA_CFG_'

const isConfig = (name: string): boolean =>
  name.startsWith('KAFKA_') &&
  !clusterIds.includes(name) &&
  name !== bitnamiVoters &&
  !ofBitnami.some(({ variable }) => variable.test(name))

function ensureUnderstood(env: Environment, configs: ReadonlyMap<string, string>): void {
  const protocols = `${configs.get('listeners')} ${configs.get('listener.security.protocol.map')}`
  for (const { variable, protocol, config, instead } of ofBitnami) {
    const found = Object.keys(env).find((name) => variable.test(name))
    const isReplaced = [...configs.keys()].some((name) => config.test(name))
    if (found === undefined || isReplaced || !protocol.test(protocols)) continue
    throw new ClusterError(`${found} is specific to the Bitnami image; set ${instead}`)
  }
}

const signs: { readonly [underscores: string]: string } = { _: '.', __: '_', ___: '-' }

/**
 * Null if the variable is no configuration, such as KAFKA_HOME. All names of configurations but one
 * contain a dot.
 */
function configName(variable: string): string | null {
  const isLong = variable.startsWith(bitnamiPrefix)
  const text = variable
    .slice(isLong ? bitnamiPrefix.length : 'KAFKA_'.length)
    .toLowerCase()
    .replace(/_+/g, (underscores) => {
      const sign = signs[underscores]
      if (sign !== undefined) return sign
      throw new ClusterError(`${variable}: no config name contains ${underscores}`)
    })
  // Bitnami's image translates the usual names of secured listeners.
  const name = isLong ? text.replace(/\bsasl\.(ssl|plaintext)\b/, 'sasl_$1') : text
  const isForBroker = name === 'listeners' || (name.includes('.') && !notForBroker.test(name))
  return isForBroker ? name : null
}

const onAllInterfaces = (listeners: string): string =>
  listeners.replace(/:\/\/(\[[^\]]*\]|[^:,]*):/g, '://0.0.0.0:')
