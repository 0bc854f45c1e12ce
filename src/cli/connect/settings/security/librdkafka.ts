/** Translates the security settings of librdkafka and kcat to those of Kafka's Java clients. */
import { join } from 'node:path'
import { configError, illegalArgument } from '../../../../compat/exceptions.ts'
import { systemDisk } from '../../../../host/disk.ts'
import { isFile, readBinaryFile } from '../../../../host/files.ts'
import { formatJaas, loginModules, parseJaas } from '../../../../security/jaas.ts'
import { parsePairs, readNamed } from '../file.ts'
import { translateErrors } from './given-settings.ts'

/** Covers the security settings that only librdkafka has. */
export const librdkafkaNames =
  /^(enable\.(ssl|sasl)\.|sasl\.(mechanisms|username|password)$|sasl\.oauthbearer\.|ssl\.(ca|certificate|crl|curves|engine|key|sigalgs)\.|ssl\.providers$)/

const oauth = 'sasl.oauthbearer.'
const jwtBearerGrant = 'urn:ietf:params:oauth:grant-type:jwt-bearer'

/** A setting without a translation keeps its name, and is refused later because nobody reads it. */
export function translateLibrdkafka(
  properties: ReadonlyMap<string, string>,
  { isTls, isSasl }: { isTls: boolean; isSasl: boolean },
): Map<string, string> {
  const settings = new Map(properties)
  if (isTls) translateTls(settings)
  if (isSasl) translateSasl(settings)
  return settings
}

type Settings = Map<string, string>

function remove(settings: Settings, name: string): string | undefined {
  const value = settings.get(name)
  settings.delete(name)
  return value || undefined
}

function rename(settings: Settings, from: string, to: string, convert = (text: string) => text) {
  const given = remove(settings, from)
  if (given === undefined) return
  const value = convert(given)
  if ((settings.get(to) ?? value) !== value) throw conflict(from, to)
  settings.set(to, value)
}

const conflict = (one: string, other: string) =>
  configError(`${one} conflicts with ${other}; remove one of them`)

const readPemFile = (path: string): string =>
  Buffer.from(readNamed(path, readBinaryFile)).toString()

/** A file, or a directory of files. */
export function readAuthorities(path: string): string {
  if (systemDisk.stat(path)?.isDirectory !== true) return readPemFile(path)
  const files = systemDisk.list(path).map(({ name }) => join(path, name))
  return files.filter(isFile).map(readPemFile).join('\n')
}

function translateTls(settings: Settings): void {
  // This value asks for the system's certificates, which are the default.
  if (settings.get('ssl.ca.location') === 'probe') settings.delete('ssl.ca.location')
  if (settings.get('ssl.ca.certificate.stores') === 'Root')
    settings.delete('ssl.ca.certificate.stores')
  rename(settings, 'ssl.ca.location', 'ssl.truststore.certificates', readAuthorities)
  rename(settings, 'ssl.ca.pem', 'ssl.truststore.certificates')
  rename(settings, 'ssl.certificate.location', 'ssl.keystore.certificate.chain', readPemFile)
  rename(settings, 'ssl.certificate.pem', 'ssl.keystore.certificate.chain')
  rename(settings, 'ssl.key.location', 'ssl.keystore.key', readPemFile)
  rename(settings, 'ssl.key.pem', 'ssl.keystore.key')
  const identification = 'ssl.endpoint.identification.algorithm'
  if (settings.get(identification)?.toLowerCase() === 'none') settings.set(identification, '')
}

function translateSasl(settings: Settings): void {
  rename(settings, 'sasl.mechanisms', 'sasl.mechanism')
  const isUnsecured = /^(true|t|1)$/i.test(remove(settings, `enable.${oauth}unsecure.jwt`) ?? '')
  if (/^default$/i.test(settings.get(`${oauth}method`) ?? '')) settings.delete(`${oauth}method`)
  if (settings.get('sasl.mechanism') === 'OAUTHBEARER') {
    if (isUnsecured)
      addOptions(settings, loginModules.OAUTHBEARER, `${oauth}config`, parseUnsecuredConfig)
    translateOidc(settings)
    addOptions(settings, loginModules.OAUTHBEARER, `${oauth}extensions`, parseExtensionList)
    return
  }
  for (const option of ['username', 'password']) {
    addOptions(settings, loginModules.PLAIN, `sasl.${option}`, (value) => [[option, value]])
  }
}

function translateOidc(settings: Settings): void {
  if (/^oidc$/i.test(settings.get(`${oauth}method`) ?? '')) {
    settings.delete(`${oauth}method`)
  }
  rename(settings, `${oauth}client.id`, `${oauth}client.credentials.client.id`)
  rename(settings, `${oauth}client.secret`, `${oauth}client.credentials.client.secret`)
  rename(settings, `${oauth}assertion.jwt.template.file`, `${oauth}assertion.template.file`)
  const grant = settings.get(`${oauth}grant.type`)
  if (grant === 'client_credentials') settings.delete(`${oauth}grant.type`)
  if (grant === jwtBearerGrant) {
    const retriever = 'org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever'
    rename(settings, `${oauth}grant.type`, `${oauth}jwt.retriever.class`, () => retriever)
  }
}

function parseExtensionList(text: string): [string, string][] {
  return text.split(/(?<!\\),/).map((pair) => {
    const [, name, value] = /^\s*([^=]+)=(.*)$/s.exec(pair) ?? []
    if (name === undefined) {
      throw configError(`${oauth}extensions must have the form NAME=VALUE,NAME=VALUE`)
    }
    return [`extension_${name}`, value!.replaceAll('\\,', ',').trim()]
  })
}

/** Such as `principal=ann scope=read,write lifeSeconds=600`. */
function parseUnsecuredConfig(text: string): [string, string][] {
  const pairs = parsePairs(text.trim().split(/ +/))
  const [principal, scope] = [
    pairs.get('principalClaimName') ?? 'sub',
    pairs.get('scopeClaimName') ?? 'scope',
  ]
  const options = new Map([
    ['principalClaimName', 'unsecuredLoginPrincipalClaimName'],
    ['principal', `unsecuredLoginStringClaim_${principal}`],
    ['scopeClaimName', 'unsecuredLoginScopeClaimName'],
    ['scope', `unsecuredLoginListClaim_${scope}`],
    ['lifeSeconds', 'unsecuredLoginLifetimeSeconds'],
  ])
  return [...pairs].map(([name, value]) => {
    const option = name.startsWith('extension_') ? name : options.get(name)
    if (option === undefined) {
      throw configError(`${oauth}config takes ${[...options.keys()].join(', ')} and extension_NAME`)
    }
    // The first character of Java's list is its separator.
    return [option, name === 'scope' ? `,${value}` : value]
  })
}

/** Moves a setting into `sasl.jaas.config`. A file for both kinds of client may have both. */
function addOptions(
  settings: Settings,
  defaultModule: string,
  name: string,
  toOptions: (value: string) => [string, string][],
): void {
  const given = remove(settings, name)
  if (given === undefined) return
  const jaas = settings.get('sasl.jaas.config')
  const entry = jaas === undefined ? null : translateErrors(illegalArgument, () => parseJaas(jaas))
  const options = new Map(entry?.options)
  for (const [option, value] of toOptions(given)) {
    if ((options.get(option) ?? value) !== value) throw conflict(name, 'sasl.jaas.config')
    options.set(option, value)
  }
  const loginModule = entry?.loginModule ?? defaultModule
  settings.set('sasl.jaas.config', formatJaas({ loginModule, options }))
}
