/** Variables such as `${file:path:key}` in the settings of a tool (KIP-297). */

import { configError, javaError } from '../../../compat/exceptions.ts'
import { javaPattern } from '../../../compat/java/regex/pattern.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { resolveVariables as resolve } from '../../../security/config-providers.ts'
import type { Logging } from '../../output/log.ts'
import { report } from '../../output/log.ts'
import type { Machine } from '../../run/machine.ts'
import { readJavaProperties } from './file.ts'

export type ProviderContext = Logging & Pick<Machine, 'env'>

/** Returns the properties with all variables replaced. As in Kafka, one without a value stays. */
export function resolveVariables(
  properties: ReadonlyMap<string, string>,
  context: ProviderContext,
): ReadonlyMap<string, string> {
  try {
    return resolve(properties, {
      env: context.env,
      readProperties: readJavaProperties,
      pattern: javaPattern,
      report(level, message, { logger, error, missingClass }) {
        const cause =
          missingClass === undefined
            ? error
            : javaError('java.lang.ClassNotFoundException', missingClass)
        report(context, level, message, { logger, error: cause })
      },
      unresolved: (variable) => variable,
    })
  } catch (error) {
    throw error instanceof KafkaError ? configError(error.message) : error
  }
}
