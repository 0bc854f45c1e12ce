/** Explains to a person why a topic refuses records, and how to allow them. */

import { plainWord } from '../../base/shell-word.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { parseJaas } from '../../security/jaas.ts'
import type { Machine } from '../run/machine.ts'
import type { ProducerConfigs } from './producer-options.ts'

/**
 * A broker that lets a user write to no topic refuses an idempotent producer before its first
 * record, with an error about the cluster. The permission to write to the topic solves that, too.
 */
const refusals: readonly ErrorName[] = [
  'CLUSTER_AUTHORIZATION_FAILED',
  'TOPIC_AUTHORIZATION_FAILED',
]

/** The reason, and the command that allows the user to write. Null for other errors. */
export function writeRefusal(
  error: unknown,
  { topic, user }: { topic: string; user: string | null },
  { commands }: Pick<Machine, 'commands'>,
): { reason: string; remedy: string } | null {
  if (!(error instanceof KafkaError) || !refusals.includes(error.error)) return null
  const principal = user === null ? 'User:NAME' : plainWord(`User:${user}`)
  const acls = `${commands.of('acls')} --add --allow-principal ${principal} --operation Write --topic ${plainWord(topic)}`
  return {
    reason: `${user ?? 'this user'} is not authorized to write to ${topic}`,
    remedy: `an administrator can grant access with: ${acls}`,
  }
}

/**
 * The user name in a login with a password. Null for other logins, because only the broker knows
 * their user names.
 */
export function userOf(configs: ProducerConfigs): string | null {
  const login = configs.get('sasl.jaas.config')
  const isSasl = /^sasl_/i.test(configs.get('security.protocol'))
  if (!isSasl || login === null) return null
  return parseJaas(String(login)).options.get('username') ?? null
}
