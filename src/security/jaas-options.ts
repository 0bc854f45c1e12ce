/**
 * How a message refers to an option of `sasl.jaas.config`. After a stray quote or space, the rest
 * of a password is read as an option's name, so only the names in this list are ever printed.
 */
const under = (prefix: string, names: string): string[] =>
  names.split(/\s+/).map((name) => prefix + name)

const tlsOptions = `ssl.truststore.location ssl.truststore.password ssl.truststore.certificates
  ssl.keystore.location ssl.keystore.password ssl.keystore.key ssl.keystore.certificate.chain
  ssl.key.password ssl.endpoint.identification.algorithm`

const knownOptions = [
  ...under('', 'username password tokenauth clientId clientSecret scope serviceName debug'),
  ...under('', 'principal keyTab useKeyTab storeKey useTicketCache'),
  ...under('', tlsOptions),
  ...under('extension_', 'logicalCluster identityPoolId'),
  ...under(
    'aws',
    `ProfileName RoleArn RoleSessionName RoleExternalId RoleAccessKeyId RoleSecretAccessKey
    RoleSessionToken StsRegion AddDefaultProviders ShouldUseFips MskRegionProvider`,
  ),
  ...under(
    'oauth.',
    `token.endpoint.uri client.id client.secret scope audience access.token refresh.token
    access.token.location refresh.token.location client.assertion client.assertion.location
    client.assertion.type password.grant.username password.grant.password ${tlsOptions}`,
  ),
]

export const isKnownOption = (name: string): boolean => knownOptions.includes(name)

/** `earlier` are the names of the options before it. */
export function describeOption(name: string, earlier: readonly string[]): string {
  if (isKnownOption(name)) return name
  const previous = earlier.at(-1) ?? ''
  return `option ${earlier.length + 1}${isKnownOption(previous) ? ` (after ${previous})` : ''}`
}
