/** OAUTHBEARER with Kafka's own settings (KIP-768, KIP-1139), Strimzi's, or a command. */
import { createPrivateKey, type KeyObject } from 'node:crypto'
import { systemHost } from '../../../../client/settings.ts'
import { configError } from '../../../../compat/exceptions.ts'
import { readBinaryFile } from '../../../../host/files.ts'
import { signAssertion } from '../../../../security/client-assertion.ts'
import { loginModules } from '../../../../security/jaas.ts'
import type { Claims } from '../../../../security/jwt.ts'
import {
  assertionType,
  fetchedTokens,
  loginTokens,
  type NewToken,
  tokenRequest,
} from '../../../../security/login-tokens.ts'
import { oauthBearer, parseExtensions } from '../../../../security/sasl/oauthbearer.ts'
import { readNamed } from '../file.ts'
import { createCommandLogin } from './command-secret.ts'
import { type GivenSettings, translateErrors } from './given-settings.ts'
import { ensureModule, type Login } from './login.ts'
import { createProviderFetch, readTrimmed } from './provider-access.ts'
import { createStrimziTokens, strimziHandler, takeStrimziExtensions } from './strimzi.ts'

const handler = 'sasl.login.callback.handler.class'
const retriever = 'sasl.oauthbearer.jwt.retriever.class'
const endpoint = 'sasl.oauthbearer.token.endpoint.url'
const assertion = 'sasl.oauthbearer.assertion.'
const now = () => systemHost.clock.now()

export function createOauthLogin(
  settings: GivenSettings,
  command: string | undefined,
  warnings: string[],
): Login {
  ensureModule(settings, [loginModules.OAUTHBEARER])
  const { options } = settings.jaas
  settings.acceptClass(handler, /^org\.apache\..*\.OAuthBearer(Unsecured)?LoginCallbackHandler$/)
  const isStrimzi = settings.acceptClass(handler, strimziHandler)
  const given = new Map([
    ...options.takeAll(/^(extension|unsecuredLoginExtension)_/),
    ...(isStrimzi ? takeStrimziExtensions(options) : []),
  ])
  const extensions = translateErrors(configError, () => parseExtensions(given))
  const toMechanism = (token: string) => oauthBearer(token, extensions)
  if (command !== undefined) {
    const description = 'OAuth: a token from --token-command'
    return createCommandLogin({ flag: '--token-command', command }, description, toMechanism)
  }
  const newToken = translateErrors(configError, () =>
    isStrimzi ? createStrimziTokens(settings, warnings) : createTokens(settings, warnings),
  )
  // The provider has its own timeouts, so the first token is fetched before any connection opens.
  // The first connection reports a failure, and decides whether to try again.
  let failed: Promise<string> | undefined
  return {
    describe: () => 'OAuth',
    async prepare() {
      const token = (async () => newToken())()
      await token.catch(() => {
        failed = token
      })
    },
    async createMechanism() {
      const token = failed ?? newToken()
      failed = undefined
      return toMechanism(await token)
    },
  }
}

function createTokens(settings: GivenSettings, warnings: string[]): NewToken {
  const { options } = settings.jaas
  const url = settings.get(endpoint)
  const isHttp = /^https?:/.test(url ?? '')
  const isGrant = isHttp && settings.acceptClass(retriever, /\.JwtBearerJwtRetriever$/)
  settings.acceptClass(
    retriever,
    isHttp ? /\.ClientCredentialsJwtRetriever$/ : /\.FileJwtRetriever$/,
  )
  const jaasOptions = options.takeAll(
    isHttp ? /^(clientId|clientSecret|scope)$|^unsecuredLogin/ : /^unsecuredLogin/,
  )
  // As in Kafka, a setting takes precedence over the JAAS option, and an assertion over a secret.
  const configs = isHttp ? settings : { get: (name: string) => (name === endpoint ? url : null) }
  const [clientId, secret, scope] = [
    configs.get('sasl.oauthbearer.client.credentials.client.id') ?? jaasOptions.get('clientId'),
    configs.get('sasl.oauthbearer.client.credentials.client.secret') ??
      jaasOptions.get('clientSecret'),
    configs.get('sasl.oauthbearer.scope') ?? jaasOptions.get('scope'),
  ]
  const fetchText = createProviderFetch(settings, '', warnings)
  const has = (name: string) => !!settings.peek(assertion + name)
  const hasAssertion =
    has('file') || has('claim.iss') || (secret === undefined && has('private.key.file'))
  if (isGrant || (isHttp && hasAssertion)) {
    const newAssertion = createAssertions(settings)
    const createFields = () =>
      isGrant
        ? { grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion: newAssertion() }
        : { client_assertion_type: assertionType, client_assertion: newAssertion() }
    const createRequest = () => tokenRequest({ ...createFields(), client_id: clientId, scope })
    return fetchedTokens(url!, { createRequest, now, fetchText })
  }
  return loginTokens({
    configs,
    jaasOptions,
    encodesHeader: settings.get('sasl.oauthbearer.header.urlencode'),
    now,
    readFile: (path) => readNamed(path, readBinaryFile),
    fetchText,
  })
}

function createAssertions(settings: GivenSettings): () => string {
  const file = settings.get(`${assertion}file`)
  if (file) {
    readTrimmed(file)
    // Kubernetes replaces such a file before its content expires.
    return () => readTrimmed(file)
  }
  const algorithm = settings.get(`${assertion}algorithm`).toUpperCase()
  const template = readTemplate(settings.get(`${assertion}template.file`))
  const named = (['aud', 'iss', 'sub'] as const)
    .map((claim) => [claim, settings.get(`${assertion}claim.${claim}`)])
    .filter(([, value]) => value !== null)
  const options = {
    key: readKey(settings, algorithm),
    algorithm,
    header: template.header ?? {},
    claims: { ...Object.fromEntries(named), ...template.payload },
    lifetimeSeconds: settings.get(`${assertion}claim.exp.seconds`),
    earlySeconds: settings.get(`${assertion}claim.nbf.seconds`),
  }
  const hasId = settings.get(`${assertion}claim.jti.include`)
  const newId = () => Buffer.from(systemHost.random.bytes(16)).toString('hex')
  return () => signAssertion({ ...options, id: hasId ? newId() : null }, now())
}

function readKey(settings: GivenSettings, algorithm: string): KeyObject {
  const name = `${assertion}private.key.file`
  const file = settings.get(name)
  const pem = file ? readTrimmed(file) : settings.take(`${assertion}private.key.pem`)
  if (pem === undefined) throw configError(`a client assertion needs ${name} or ${assertion}file`)
  const passphrase = settings.get(`${assertion}private.key.passphrase`) ?? ''
  let key: KeyObject
  try {
    key = createPrivateKey({ key: pem, passphrase })
  } catch {
    throw configError(`${name} is not a PEM key, or ${assertion}private.key.passphrase is wrong`)
  }
  if (key.asymmetricKeyType === (algorithm === 'ES256' ? 'ec' : 'rsa')) return key
  throw configError(`the key in ${name} can't be used with ${assertion}algorithm=${algorithm}`)
}

function readTemplate(file: string | null): { header?: Claims; payload?: Claims } {
  if (!file) return {}
  const text = readTrimmed(file)
  try {
    return JSON.parse(text) ?? {}
  } catch {
    throw configError(`${file} (${assertion}template.file) is not valid JSON`)
  }
}
