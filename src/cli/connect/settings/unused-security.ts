/** Finds security settings that would be silently ignored. */

const logins = /^sasl\.(jaas\.config|username|oauthbearer\.token\.endpoint\.url)$/
const certificates = /^ssl\..*\.(location|pem|certificates|chain)$/

/** A login or a certificate that `security.protocol` doesn't use. */
export function describeUnusedSecurity(properties: ReadonlyMap<string, string>): string | null {
  const protocol = (properties.get('security.protocol') ?? 'PLAINTEXT').trim().toUpperCase()
  const [isTls, isSasl] = [protocol.endsWith('SSL'), protocol.startsWith('SASL')]
  const unused = [...properties.keys()].filter(
    (name) => (!isSasl && logins.test(name)) || (!isTls && certificates.test(name)),
  )
  if (unused.length === 0) return null
  return `ignoring ${unused.join(', ')}, because security.protocol is ${protocol}`
}

/** A framework's name for the protocol, such as `spring.kafka.security.protocol`. */
export function describeMisnamedProtocol(properties: ReadonlyMap<string, string>): string | null {
  if (properties.has('security.protocol')) return null
  const [name] =
    [...properties].find(
      ([name, value]) =>
        /^"?[\w.-]*security[._-]?protocol"?$/i.test(name) && /ssl|sasl/i.test(value),
    ) ?? []
  if (name === undefined) return null
  return `connecting without TLS or a login, because ${name} isn't a client setting; use Kafka's names, such as security.protocol`
}
