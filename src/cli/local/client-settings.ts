/** The settings that each client library needs to authenticate to the local cluster. */

import { formatProperties } from '../../base/properties.ts'
import { lastWord, shellWord } from '../../base/shell-word.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { authorityPath } from '../../cluster/home.ts'
import { knownPasswords } from '../../cluster/passwords.ts'
import { findPlannedRegistry, runningRegistry } from '../../cluster/registry.ts'
import { securedAddresses } from '../../cluster/secure.ts'
import { loginModules } from '../../security/jaas.ts'
import type { Context } from '../run/context.ts'
import { librdkafkaQueue } from './librdkafka-queue.ts'

export interface Login {
  readonly addresses: readonly string[]
  /** The file with the certificate that the client has to trust. */
  readonly authority: string
  readonly mechanism: string
  readonly user: string
  readonly password: string
  /** Null if the cluster has no schema registry. */
  readonly registryUrl: string | null
}

export const clientConfigs: { readonly [client: string]: (login: Login) => string } = {
  java,
  librdkafka,
  kafkajs,
  python,
  'confluent-kafka': confluentKafka,
  go,
  env,
  registry,
}

/** Throws a ClusterError if the user cannot log in, or if the password is not known here. */
export function loginOf({ host, home }: Pick<Context, 'host' | 'home'>, user: string): Login {
  const addresses = securedAddresses(host, home)
  if (addresses.length === 0) {
    throw new ClusterError(
      'no listener requires authentication\nRun "jackdaw stop", then "jackdaw start --secure".',
    )
  }
  const password = knownPasswords(host, home).get(user)
  if (password === undefined) {
    throw new ClusterError(
      `the password of ${user} is not stored here\n` +
        `Run "jackdaw user add ${lastWord(user)}" to set a new one.`,
    )
  }
  const authority = authorityPath(home)
  const registryUrl =
    runningRegistry(host, home)?.url ?? findPlannedRegistry(host, home)?.url ?? null
  return { addresses, authority, mechanism, user, password, registryUrl }
}

const mechanism = 'SCRAM-SHA-512'
/** Quotes a text for languages whose string literals are compatible with JSON. */
const quoted = (text: string): string => JSON.stringify(text)

/** For all programs that read a properties file of Kafka, for example with `--command-config`. */
function java(login: Login): string {
  return formatProperties(javaSettings(login))
}

/** For the serializers of Java, beside the settings for `java`. */
function registry({ registryUrl, authority, user, password }: Login): string {
  if (registryUrl === null) {
    throw new ClusterError(
      'the cluster has no schema registry\nRun "jackdaw start --registry" to enable it.',
    )
  }
  return formatProperties([
    // The name that is in the certificate.
    ['schema.registry.url', registryUrl.replace(/^http:\/\/[^:]+/, 'https://localhost')],
    ['basic.auth.credentials.source', 'USER_INFO'],
    ['basic.auth.user.info', `${user}:${password}`],
    ['schema.registry.ssl.truststore.type', 'PEM'],
    ['schema.registry.ssl.truststore.location', authority],
  ])
}

export function javaSettings({
  addresses,
  authority,
  user,
  password,
}: Omit<Login, 'registryUrl' | 'mechanism'>) {
  return [
    ['bootstrap.servers', addresses.join(',')],
    ['security.protocol', 'SASL_SSL'],
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.location', authority],
    ['sasl.mechanism', mechanism],
    ['sasl.jaas.config', formatJaasConfig(mechanism, { user, password })],
  ] as const
}

export function formatJaasConfig(
  mechanism: keyof typeof loginModules,
  { user, password }: Pick<Login, 'user' | 'password'>,
): string {
  const quote = (text: string) => `"${text.replace(/["\\]/g, '\\$&')}"`
  return `${loginModules[mechanism]} required username=${quote(user)} password=${quote(password)};`
}

/** For kcat, and for the settings of every client that is built on librdkafka. */
function librdkafka({ addresses, authority, user, password }: Login): string {
  return `bootstrap.servers=${addresses.join(',')}
security.protocol=SASL_SSL
ssl.ca.location=${authority}
sasl.mechanisms=${mechanism}
sasl.username=${user}
sasl.password=${password}
${librdkafkaQueue}
`
}

function kafkajs({ addresses, authority, user, password }: Login): string {
  const imports = ["import { readFileSync } from 'node:fs'", "import { Kafka } from 'kafkajs'"]
  return `${imports.join('\n')}

export const kafka = new Kafka({
  brokers: [${addresses.map(quoted).join(', ')}],
  ssl: { ca: [readFileSync(${quoted(authority)})] },
  sasl: { mechanism: 'scram-sha-512', username: ${quoted(user)}, password: ${quoted(password)} },
})
`
}

function python({ addresses, authority, user, password }: Login): string {
  return `# For kafka-python: KafkaProducer(**login), KafkaConsumer("topic", **login)
login = {
    "bootstrap_servers": [${addresses.map(quoted).join(', ')}],
    "security_protocol": "SASL_SSL",
    "ssl_cafile": ${quoted(authority)},
    "sasl_mechanism": "${mechanism}",
    "sasl_plain_username": ${quoted(user)},
    "sasl_plain_password": ${quoted(password)},
}
`
}

function confluentKafka({ addresses, authority, user, password }: Login): string {
  return `# For confluent-kafka: Producer(login), Consumer({**login, "group.id": "billing"})
# A consumer reads a backlog sooner with "queued.min.messages": 1000000.
login = {
    "bootstrap.servers": ${quoted(addresses.join(','))},
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": ${quoted(authority)},
    "sasl.mechanisms": "${mechanism}",
    "sasl.username": ${quoted(user)},
    "sasl.password": ${quoted(password)},
}
`
}

function go({ addresses, authority, user, password }: Login): string {
  return `// For franz-go.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func newClient(options ...kgo.Opt) (*kgo.Client, error) {
	authority, err := os.ReadFile(${quoted(authority)})
	if err != nil {
		return nil, err
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(authority)
	login := scram.Auth{User: ${quoted(user)}, Pass: ${quoted(password)}}
	return kgo.NewClient(append(options,
		kgo.SeedBrokers(${addresses.map(quoted).join(', ')}),
		kgo.DialTLSConfig(&tls.Config{RootCAs: trusted}),
		kgo.SASL(login.AsSha512Mechanism()),
	)...)
}
`
}

function env(login: Login): string {
  return Object.entries(variablesOf(login))
    .map(([name, value]) => `export ${name}=${shellWord(value)}\n`)
    .join('')
}

export function variablesOf({ addresses, authority, user, password }: Login) {
  return {
    KAFKA_BOOTSTRAP_SERVERS: addresses.join(','),
    KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
    KAFKA_SSL_CA_LOCATION: authority,
    KAFKA_SASL_MECHANISM: mechanism,
    KAFKA_SASL_USERNAME: user,
    KAFKA_SASL_PASSWORD: password,
  }
}
