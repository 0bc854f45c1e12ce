/** Explains to a person why a topic refuses records, and how to allow them. */

import type { Suggest } from '../../inspect/connect-options.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { parseJaas } from '../../security/jaas.ts'
import type { ProducerConfigs } from './producer-options.ts'

/**
 * A broker that lets a user write to no topic refuses an idempotent producer before its first
 * record, with an error about the cluster. The permission to write to the topic solves that, too.
 */
const refusals: readonly ErrorName[] = [
  'CLUSTER_AUTHORIZATION_FAILED',
  'TOPIC_AUTHORIZATION_FAILED',
]

export const isWriteDenial = (error: unknown): boolean =>
  error instanceof KafkaError && refusals.includes(error.error)

/** Under AWS IAM, Kafka's ACLs have no effect. */
const awsIdentity = Symbol('AWS identity')

/** A user's name, or null if only the broker knows it. */
export type Writer = string | typeof awsIdentity | null

/** The reason, and the command that allows the user to write. Null for other errors. */
export function writeRefusal(
  error: unknown,
  { topic, user }: { topic: string; user: Writer },
  suggest: Suggest,
): { reason: string; remedy: string } | null {
  if (!isWriteDenial(error)) return null
  if (user === awsIdentity) {
    return {
      reason: `this AWS identity is not authorized to write to ${topic}`,
      remedy:
        'its IAM policy must allow kafka-cluster:DescribeTopic and kafka-cluster:WriteData on the topic, and kafka-cluster:WriteDataIdempotently on the cluster',
    }
  }
  const principal = user === null ? 'User:NAME' : `User:${user}`
  const grant = ['--allow-principal', principal, '--operation', 'Write', '--topic', topic]
  const acls = suggest(['acls', '--add', ...grant])
  return {
    reason: `${user ?? 'this user'} is not authorized to write to ${topic}`,
    remedy: `an administrator can grant access with: ${acls}`,
  }
}

export function userOf({ properties }: Pick<ProducerConfigs, 'properties'>): Writer {
  const read = (name: string) => properties.get(name)?.trim() ?? ''
  if (!/^sasl_/i.test(read('security.protocol'))) return null
  const handler = read('sasl.login.callback.handler.class')
  if (read('sasl.mechanism') === 'AWS_MSK_IAM' || handler.startsWith('software.amazon.')) {
    return awsIdentity
  }
  const login = read('sasl.jaas.config')
  const name = login === '' ? undefined : parseJaas(login).options.get('username')
  return name ?? properties.get('sasl.username') ?? null
}
