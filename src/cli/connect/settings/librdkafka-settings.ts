/**
 * Recognizes librdkafka's settings, and translates its addresses and the settings that change which
 * records are read or how they're written. `security/librdkafka.ts` has TLS and SASL.
 */
type Settings = ReadonlyMap<string, string>

/** Security settings that show that a file was written for librdkafka or kcat. */
export const librdkafkaMarks =
  /^(metadata\.broker\.list|sasl\.(mechanisms|username|password|oauthbearer\.(method|extensions|grant\.type|client\.(id|secret)))|(ssl|https)\.(ca|certificate|key)\.(location|pem)|enable\.ssl\.certificate\.verification)$/

/** Java's names for librdkafka's. */
const aliases = new Map([
  ['request.required.acks', 'acks'],
  ['compression.codec', 'compression.type'],
  ['message.send.max.retries', 'retries'],
  ['message.timeout.ms', 'delivery.timeout.ms'],
  ['max.in.flight', 'max.in.flight.requests.per.connection'],
])

/** What Java's names accept. With any other value, librdkafka's name is ignored. */
const javaValues = new Map([
  ['acks', /^(all|-1|0|1)$/i],
  ['compression.type', /^(none|gzip|snappy|lz4|zstd)$/i],
])

/** The rest of librdkafka's own settings. A broker has some of its other names, too. */
const ownNames =
  /^(api\.version\.|broker\.(address\.|version\.fallback$)|topic\.metadata\.|queue\.buffering\.|queued\.(min|max)\.messages|socket\.(timeout\.ms|blocking\.max\.ms|keepalive\.enable|nagle\.disable|max\.fails)$|log\.(queue|thread\.name|connection\.close)$|fetch\.(wait\.max\.ms|message\.max\.bytes|(error|queue)\.backoff\.ms)$|offset\.store\.|enable\.(partition\.eof|auto\.offset\.store|gapless\.guarantee|random\.seed|sasl\.oauthbearer\.unsecure\.jwt)$|(debug|log_level|partitioner|builtin\.features|compression\.level|statistics\.interval\.ms|batch\.num\.messages|(receive\.message|message\.copy)\.max\.bytes|coordinator\.query\.interval\.ms|delivery\.report\.only\.error|sticky\.partitioning\.linger\.ms|reconnect\.backoff\.jitter\.ms|group\.protocol\.type|queuing\.strategy|consume\.callback\.max\.messages|produce\.offset\.report|internal\.termination\.signal)$)/

/** kcat accepts `topic.` before the settings of a topic. */
const topicPrefix =
  /^topic\.(?=((request\.required\.)?acks|(request|message|delivery)\.timeout\.ms|partitioner|compression\.(codec|type|level)|auto\.offset\.reset)$)/

export const isLibrdkafkaName = (name: string): boolean =>
  librdkafkaMarks.test(name) || aliases.has(name) || ownNames.test(name) || topicPrefix.test(name)

const offsetResets = new Map([
  ['smallest', 'earliest'],
  ['beginning', 'earliest'],
  ['largest', 'latest'],
  ['end', 'latest'],
  ['error', 'none'],
])

const assignors = new Map([
  ['range', 'RangeAssignor'],
  ['roundrobin', 'RoundRobinAssignor'],
  ['cooperative-sticky', 'CooperativeStickyAssignor'],
])

const booleans =
  /^(enable\.(auto\.commit|idempotence|metrics\.push)|allow\.auto\.create\.topics|check\.crcs)$/

/** Returns the value itself unless it's in a notation that only librdkafka has. */
function translateValue(name: string, value: string): string {
  const word = value.trim().toLowerCase()
  if (booleans.test(name))
    return /^[t1]$/.test(word) ? 'true' : /^[f0]$/.test(word) ? 'false' : value
  switch (name) {
    case 'bootstrap.servers':
    case 'metadata.broker.list':
      return translateAddresses(value)
    case 'auto.offset.reset':
      return offsetResets.get(word) ?? value
    case 'partition.assignment.strategy':
      return value.replace(/[^\s,]+/g, (given) =>
        assignors.has(given) ? `org.apache.kafka.clients.consumer.${assignors.get(given)}` : given,
      )
    case 'linger.ms':
      return /^\d*\.\d+$/.test(word) ? String(Math.ceil(Number(word))) : value
    default:
      return value
  }
}

/** In librdkafka, the port is optional, and a space separates addresses too. */
function translateAddresses(list: string): string {
  const addresses = list.split(/[\s,]+/).filter((address) => address !== '')
  const isAddress = (text: string) => /^(\w+:\/\/)?([\w.-]+|\[[\w:.%]+\])(:\d+)?$/.test(text)
  const hasPort = (text: string) => /:\d+$/.test(text)
  const isJava = addresses.every(hasPort) && !/[^\s,]\s+[^\s,]/.test(list)
  if (isJava || !addresses.every(isAddress)) return list
  return addresses.map((address) => (hasPort(address) ? address : `${address}:9092`)).join(',')
}

/** Leaves settings that show no sign of librdkafka as they are. Repeating it changes nothing. */
export function translateLibrdkafkaSettings(given: Settings): Map<string, string> {
  const settings = new Map(given)
  const isSign = ([name, value]: [string, string]) =>
    isLibrdkafkaName(name) || translateValue(name, value) !== value
  if (![...given].some(isSign)) return settings
  const addDefault = (name: string, value: string | undefined) => {
    if (value !== undefined && !settings.has(name)) settings.set(name, value)
  }
  // The original names stay, so that the settings are still recognized when they're validated.
  for (const [name, value] of given) {
    const plain = name.replace(topicPrefix, '')
    const javaName = aliases.get(plain) ?? plain
    if (javaValues.get(javaName)?.test(value.trim()) ?? true) addDefault(javaName, value)
  }
  addDefault('max.request.size', settings.get('message.max.bytes'))
  settings.delete('message.max.bytes')
  for (const [name, value] of settings) {
    const isEnum = /^(auto\.offset\.reset|isolation\.level|compression\.type|acks)$/.test(name)
    const folded = isEnum && /^\w+$/.test(value) ? value.toLowerCase() : value
    settings.set(name, translateValue(name, folded))
  }
  const [codec, level] = [settings.get('compression.type'), settings.get('compression.level')]
  if ((codec === 'gzip' || codec === 'zstd') && Number(level) > 0) {
    addDefault(`compression.${codec}.level`, codec === 'gzip' && Number(level) > 9 ? '9' : level)
  }
  return settings
}

/** Removes the combinations of tuning that librdkafka allows and Java's clients reject. */
export function relaxLibrdkafkaTuning(given: Settings): Settings {
  if (![...given.keys()].some(isLibrdkafkaName)) return given
  const settings = new Map(given)
  const read = (name: string, usual: number) => Number(given.get(name) ?? usual)
  const inFlight = 'max.in.flight.requests.per.connection'
  const isIdempotent = given.get('enable.idempotence')?.toLowerCase() !== 'false'
  if (isIdempotent && read(inFlight, 5) > 5) settings.set(inFlight, '5')
  const deliveryMs = read('delivery.timeout.ms', Number.NaN)
  const shortestMs = read('linger.ms', 5) + read('request.timeout.ms', 30_000)
  // 0 means no limit.
  if (deliveryMs < shortestMs) {
    settings.set('delivery.timeout.ms', String(deliveryMs === 0 ? 2 ** 31 - 1 : shortestMs))
  }
  const sessionMs = read('session.timeout.ms', 45_000)
  if (sessionMs > 0 && read('heartbeat.interval.ms', 3000) >= sessionMs) {
    settings.set('heartbeat.interval.ms', String(Math.floor(sessionMs / 3)))
  }
  return settings
}
