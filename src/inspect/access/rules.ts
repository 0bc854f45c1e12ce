/** ACLs in words, and those that a producer or a consumer needs. */
import { findHostWarning } from '../../protocol/acl-hosts.ts'
import {
  type Acl,
  type AclOperation,
  type AclResourceType,
  aclNameOf,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  clusterResource,
  everyUser,
  patternTypes,
  supportedOperations,
  wildcard,
} from '../../protocol/acls.ts'
import { legalTopicCharacters } from '../../protocol/names.ts'

export type Operation = AclOperation | 'ALL'

/** An ACL with names in the place of its numbers. */
export interface Rule {
  readonly principal: string
  readonly host: string
  readonly isAllowed: boolean
  readonly operation: Operation
  readonly type: AclResourceType
  readonly name: string
  readonly isPrefix: boolean
}

export const ruleOf = (acl: Acl): Rule => ({
  principal: acl.principal,
  host: acl.host,
  isAllowed: acl.permissionType === aclPermissions.ALLOW,
  operation: aclNameOf(aclOperations, acl.operation) as Operation,
  type: aclNameOf(aclResourceTypes, acl.resourceType) as AclResourceType,
  name: acl.resourceName,
  isPrefix: acl.patternType === patternTypes.PREFIXED,
})

export const aclOf = (rule: Rule): Acl => ({
  principal: rule.principal,
  host: rule.host,
  permissionType: rule.isAllowed ? aclPermissions.ALLOW : aclPermissions.DENY,
  operation: aclOperations[rule.operation],
  resourceType: aclResourceTypes[rule.type],
  resourceName: rule.name,
  patternType: rule.isPrefix ? patternTypes.PREFIXED : patternTypes.LITERAL,
})

export const resourceTypes = Object.keys(supportedOperations) as AclResourceType[]

export const operationsOf = (type: AclResourceType): Operation[] => [
  ...supportedOperations[type],
  'ALL',
]

/** A name of Kafka, such as `TRANSACTIONAL_ID`, as words. */
export const wordsOf = (name: string): string => name.toLowerCase().replaceAll('_', ' ')

const verbs: { readonly [operation in Operation]?: string } = {
  ALL: 'perform any operation on',
  WRITE: 'write to',
  CLUSTER_ACTION: 'perform inter-broker operations on',
  DESCRIBE_CONFIGS: 'describe the configs of',
  ALTER_CONFIGS: 'alter the configs of',
  IDEMPOTENT_WRITE: 'write idempotently to',
  CREATE_TOKENS: 'create tokens for',
  DESCRIBE_TOKENS: 'describe the tokens of',
  TWO_PHASE_COMMIT: 'use two-phase commit with',
}

export function resourceText({ type, name, isPrefix }: Rule): string {
  if (type === 'CLUSTER') return 'the cluster'
  if (isPrefix) return `any ${wordsOf(type)} with the prefix "${name}"`
  return name === wildcard ? `any ${wordsOf(type)}` : `${wordsOf(type)} ${name}`
}

export function ruleText(rule: Rule): string {
  const { principal, host, isAllowed, operation } = rule
  const who = principal === everyUser ? 'All users' : principal
  const from = host === wildcard ? '' : ` from ${host}`
  const verb = verbs[operation] ?? wordsOf(operation)
  return `${who}${from} ${isAllowed ? 'may' : 'may not'} ${verb} ${resourceText(rule)}.`
}

/** The texts of a form. A name that ends with `*` is a prefix. */
export interface RuleRequest {
  readonly principal: string
  readonly host: string
  readonly purpose: 'produce' | 'consume' | 'allow' | 'deny'
  /** The topic of a producer or consumer, or else the resource of the type. */
  readonly name: string
  /** Only for a consumer. */
  readonly group: string
  /** Only for `allow` and `deny`. */
  readonly type: AclResourceType
  readonly operation: Operation
}

/**
 * Empty while a text is missing. A producer and a consumer get the same ACLs as with `--producer`
 * and `--consumer` of `acls`. A name with a colon is a whole principal, unless it's one of `users`.
 */
export function rulesFor(request: RuleRequest, users: readonly string[]): Rule[] {
  const { purpose, name, group, type, operation } = request
  const user = request.principal.trim()
  const isWhole = user.includes(':') && !users.includes(user)
  const principal = isWhole ? user.replace(/\s*:\s*/, ':') : `User:${user}`
  const on = (type: AclResourceType, given: string, ...operations: Operation[]): Rule[] => {
    const text = type === 'CLUSTER' ? clusterResource : given.trim()
    const isPrefix = text !== wildcard && text.endsWith(wildcard)
    return operations.map((operation) => ({
      principal,
      host: request.host.trim() || wildcard,
      isAllowed: purpose !== 'deny',
      operation,
      type,
      name: isPrefix ? text.slice(0, -1) : text,
      isPrefix,
    }))
  }
  const rules =
    purpose === 'produce'
      ? on('TOPIC', name, 'WRITE', 'DESCRIBE', 'CREATE')
      : purpose === 'consume'
        ? [...on('TOPIC', name, 'READ', 'DESCRIBE'), ...on('GROUP', group, 'READ')]
        : on(type, name, operation)
  return user === '' || rules.some((each) => each.name === '') ? [] : rules
}

/**
 * Warns of a principal, name or host that probably won't match what the user means. A broker stores
 * such an ACL without an error. `users` are the names that are known to exist.
 */
export function listWarnings(
  { host }: RuleRequest,
  rules: readonly Rule[],
  users: readonly string[] = [],
): string[] {
  const principal = rules[0]?.principal ?? everyUser
  const userName = /^User:(.*)/s.exec(principal)?.[1] ?? wildcard
  // A principal is one type and a name.
  const isMalformed = !/^[^,\s:]+:./s.test(principal)
  // A certificate's distinguished name has commas and blanks, but also "=".
  const isList = /[,\s]/.test(userName) && !userName.includes('=')
  const isPattern = userName !== wildcard && userName.includes(wildcard)
  const starred = rules.find(
    ({ type, name, isPrefix }) =>
      type !== 'TOPIC' && (isPrefix || name !== wildcard) && name.includes(wildcard),
  )
  const user = rules.find(({ principal }) => /^user:/i.test(principal) && !/^User:/.test(principal))
  const topic = rules.find(
    ({ type, name, isPrefix }) =>
      type === 'TOPIC' && (isPrefix || name !== wildcard) && !legalTopicCharacters.test(name),
  )
  return [
    user &&
      `${user.principal} matches no user, because a principal's type is case-sensitive. Use ${user.principal.replace(/^user/i, 'User')} instead.`,
    isMalformed && `"${principal}" matches no user. Enter one name, or * for all users.`,
    (isList || isPattern) &&
      !users.includes(userName) &&
      `A user's name is matched exactly, so this only applies to a user named "${userName}". Enter one name, or * for all users.`,
    starred &&
      `The * in "${starred.name}" only matches a * in the ${wordsOf(starred.type)}'s name. Enter one name, or a prefix that ends in *.`,
    topic &&
      `"${topic.name}" matches no topic, because topic names only have ASCII letters, digits, ".", "_" and "-". Enter one name, or a prefix that ends in *.`,
    findHostWarning(host.trim()),
  ].flatMap((warning) => warning || [])
}
