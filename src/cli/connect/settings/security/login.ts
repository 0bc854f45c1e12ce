/** What the kinds of SASL login have in common. */
import { javaError, javaText } from '../../../../compat/exceptions.ts'
import type { ToolError } from '../../../../compat/tool-error.ts'
import type { KafkaError } from '../../../../protocol/errors.ts'
import type { SaslMechanism } from '../../../../security/sasl/mechanism.ts'
import type { Connection } from '../../../../wire/connection.ts'
import type { GivenSettings } from './given-settings.ts'

export interface Login {
  /** Names the login without any secret, such as `AWS IAM: profile shop, region eu-west-1`. */
  describe(host: string): string
  /** Gets credentials that may take longer than a connection waits, such as after a prompt. */
  prepare?(): Promise<unknown>
  createMechanism(connection: Connection): SaslMechanism | Promise<SaslMechanism>
  /** The error to report instead of the broker's refusal. A retriable one makes clients retry. */
  explainRefusal?(refusal: KafkaError, connection: Connection): KafkaError
}

/** Throws Java's exception if `sasl.jaas.config` names another login module. */
export function ensureModule({ jaas }: GivenSettings, modules: readonly string[]): void {
  if (jaas.module === null || modules.includes(jaas.module)) return
  const why = `No LoginModule found for ${jaas.module}`
  throw notCreated(javaError('javax.security.auth.login.LoginException', why))
}

/** The exception of Kafka's clients if their network layer cannot be created. */
export function notCreated(cause: ToolError): ToolError {
  const kafkaException = 'org.apache.kafka.common.KafkaException'
  return javaError(kafkaException, 'Failed to create new NetworkClient', {
    cause: javaError(kafkaException, javaText(cause), { cause }),
  })
}
