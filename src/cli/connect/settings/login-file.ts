/**
 * The login of a tool in Java's login configuration file, which
 * `KAFKA_OPTS=-Djava.security.auth.login.config=FILE` names.
 */

import { illegalArgument } from '../../../compat/exceptions.ts'
import { readTextFile } from '../../../host/files.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { formatJaas, loginFileIn, parseLoginFile } from '../../../security/jaas.ts'
import type { Machine } from '../../run/machine.ts'
import { readNamed } from './file.ts'

/**
 * If a login is needed and `sasl.jaas.config` is not set, takes it from the section `KafkaClient`.
 */
export function withClientLogin(
  properties: ReadonlyMap<string, string>,
  { env }: Pick<Machine, 'env'>,
): ReadonlyMap<string, string> {
  const isSasl = /^sasl_/i.test(properties.get('security.protocol') ?? '')
  const logins = ['sasl.jaas.config', 'sasl.username', 'sasl.oauthbearer.method']
  if (!isSasl || logins.some((name) => properties.has(name))) return properties
  const path = loginFileIn(env.KAFKA_OPTS ?? '')
  const entry = path === null ? undefined : clientSection(path)?.[0]
  return entry === undefined
    ? properties
    : new Map([...properties, ['sasl.jaas.config', formatJaas(entry)]])
}

function clientSection(path: string) {
  const text = readNamed(path, readTextFile)
  try {
    return parseLoginFile(text, { path, wanted: 'KafkaClient' }).get('KafkaClient')
  } catch (error) {
    throw error instanceof KafkaError ? illegalArgument(error.message) : error
  }
}
