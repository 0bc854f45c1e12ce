/** The sources of a registry's credentials that Confluent's clients have, such as OAuth. */
import { systemHost } from '../../client/settings.ts'
import { createFetchText } from '../../host/fetch-text.ts'
import { RegistryError } from '../../registry/client/schema-registry.ts'
import { parseJaas } from '../../security/jaas.ts'
import { fetchedTokens, tokenRequest } from '../../security/login-tokens.ts'
import { readJavaTrustStore } from './settings/security/java-trust.ts'

type Read = (name: string) => string | undefined
type Authorize = () => Promise<string> | string

/**
 * A wrong setting fails the first request and not the command, because many commands never ask the
 * registry. Undefined if the settings add no header.
 */
export function createLoginHeaders(
  read: Read,
): (() => Promise<Record<string, string>>) | undefined {
  const [cluster, pool] = ['logical.cluster', 'identity.pool.id'].map((name) =>
    read(`bearer.auth.${name}`)?.trim(),
  )
  const create = selectSource(read)
  if (create === null && !cluster && !pool) return undefined
  let authorize: Authorize | undefined
  return async () => {
    try {
      authorize ??= create?.()
      return {
        ...(authorize && { authorization: await authorize() }),
        ...(cluster && { 'target-sr-cluster': cluster }),
        ...(pool && { 'confluent-identity-pool-id': pool }),
      }
    } catch (error) {
      throw new RegistryError(`can't log in to the registry: ${(error as Error).message}`, null)
    }
  }
}

function selectSource(read: Read): (() => Authorize) | null {
  const [bearerName, basicName] = ['bearer', 'basic'].map(
    (kind) => `${kind}.auth.credentials.source`,
  )
  const bearer = read(bearerName!)?.trim() || 'STATIC_TOKEN'
  const basic = read(basicName!)?.trim() || 'URL'
  const refuse = (text: string) => () => {
    throw new Error(text)
  }
  if (bearer === 'OAUTHBEARER') return () => createOauth(read)
  if (bearer !== 'STATIC_TOKEN') {
    return refuse(`${bearerName}=${bearer} is not supported; use OAUTHBEARER or STATIC_TOKEN`)
  }
  if (read('bearer.auth.client.id'))
    return refuse(`bearer.auth.client.id needs ${bearerName}=OAUTHBEARER`)
  if (basic === 'SASL_INHERIT') return () => inheritPassword(read)
  if (basic === 'URL' || basic === 'USER_INFO') return null
  return refuse(`${basicName}=${basic} is not supported; set basic.auth.user.info instead`)
}

function createOauth(read: Read): Authorize {
  const [url, id, secret] = ['issuer.endpoint.url', 'client.id', 'client.secret'].map((name) => {
    const value = read(`bearer.auth.${name}`)?.trim()
    if (!value) throw new Error(`bearer.auth.${name} is not set`)
    return value
  })
  const newToken = fetchedTokens(url!, {
    createRequest: () => tokenRequest({ scope: read('bearer.auth.scope') }, `${id}:${secret}`),
    allowsOpaque: true,
    now: () => systemHost.clock.now(),
    fetchText: createFetchText({
      env: process.env,
      tls: {
        authorities: null,
        identity: null,
        checksHost: true,
        furtherAuthorities: readJavaTrustStore(() => {}),
      },
      connectTimeoutMs: Number(read('sasl.login.connect.timeout.ms')),
      readTimeoutMs: Number(read('sasl.login.read.timeout.ms')),
    }),
  })
  return async () => `Bearer ${await newToken()}`
}

function inheritPassword(read: Read): Authorize {
  const jaas = read('sasl.jaas.config')
  const options = jaas === undefined ? undefined : parseJaas(jaas).options
  const pair = ['username', 'password'].map((name) => options?.get(name) ?? read(`sasl.${name}`))
  if (pair.includes(undefined)) throw new Error('SASL_INHERIT needs a SASL user name and password')
  return () => `Basic ${Buffer.from(pair.join(':')).toString('base64')}`
}
