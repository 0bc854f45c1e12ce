/** The configurations of Kafka's StandardAuthorizer, the only authorizer that this broker has. */
import type { AuthorizerSettings } from '../../metadata/authorizer.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { startWarnings } from './start-warnings.ts'

const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** The authorizer reads these itself, so they are not in Kafka's table of configurations. */
export const authorizerConfigs = ['super.users', 'allow.everyone.if.no.acl.found'] as const

/** Null: there is no authorizer. Throws INVALID_CONFIG for another class or a wrong super user. */
export function authorizerSettings(properties: Properties): AuthorizerSettings | null {
  const className = properties.get('authorizer.class.name')?.trim() ?? ''
  const superUsers = properties.get('super.users') ?? ''
  const allowsWithoutAcl = isTrue(properties.get('allow.everyone.if.no.acl.found'))
  if (className === '') return null
  if (className !== standardAuthorizer) {
    throw invalid(`authorizer.class.name: ${className} is unknown; use ${standardAuthorizer}`)
  }
  return { superUsers: parseSuperUsers(superUsers), allowsWithoutAcl: allowsWithoutAcl ?? false }
}

/** As in Kafka, the authorizer's own settings do not turn it on. */
export function authorizerWarnings(properties: Properties): string[] {
  if (authorizerSettings(properties) !== null) return []
  const unused = [
    ...((properties.get('super.users') ?? '').trim() === '' ? [] : ['super.users']),
    ...((isTrue(properties.get('allow.everyone.if.no.acl.found')) ?? true)
      ? []
      : ['allow.everyone.if.no.acl.found']),
  ]
  if (unused.length === 0) return []
  const why = `${startWarnings.noAuthorizer}authorizer.class.name=${standardAuthorizer}`
  return [`ignored configs: ${unused.join(', ')} (${why})`]
}

/** As in Java, everything but `true` is false. */
const isTrue = (text: string | undefined): boolean | undefined =>
  text === undefined ? undefined : text.trim().toLowerCase() === 'true'

/** Separated by semicolons, because a distinguished name has commas. */
function parseSuperUsers(text: string): Set<string> {
  const users = text
    .split(';')
    .map((each) => each.trim())
    .filter((each) => each !== '')
  const wrong = users.find((each) => !each.includes(':'))
  if (wrong === undefined) return new Set(users)
  throw invalid(
    `super.users: expected a string in format principalType:principalName but got ${wrong}`,
  )
}

const invalid = (message: string) => new KafkaError('INVALID_CONFIG', message)
