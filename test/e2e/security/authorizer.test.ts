// @module-tag slow-file
/** Our authorizer and Apache Kafka's class get the same random entries and questions. */
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Authorizer } from '../../../src/metadata/authorizer.ts'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../../src/protocol/acls.ts'
import { anyAcl, anyQuestion, type Question } from '../../metadata/random-acls.ts'
import { apache, toolLogging } from '../../support/apache-tools.ts'
import { runChecked } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

const classpath = apache()

const anyScene = fc.record({
  acls: fc.array(anyAcl, { maxLength: 20 }),
  questions: fc.array(anyQuestion, { minLength: 20, maxLength: 20 }),
  allowsWithoutAcl: fc.boolean(),
})

const nameIn = (table: { readonly [name: string]: number }, number: number): string =>
  Object.keys(table).find((name) => table[name] === number)!

const entryText = (acl: Acl): string =>
  [
    ...['entry', nameIn(aclResourceTypes, acl.resourceType), acl.resourceName],
    ...[nameIn(patternTypes, acl.patternType), acl.principal, acl.host],
    ...[nameIn(aclOperations, acl.operation), nameIn(aclPermissions, acl.permissionType)],
  ].join(' ')

const questionText = ({ principal, host, operation, resourceType, name }: Question): string =>
  `question ${principal} ${host} ${operation} ${resourceType} ${name}`

const withoutName = (question: string): string => question.replace(/ \S+$/, '')

test.skipIf(!classpath.ok)(
  "thousands of random questions get the answers of Apache Kafka's class",
  { timeout: 120_000 },
  async () => {
    const scenes = fc.sample(anyScene, { numRuns: 500, seed: 26 }).map((scene) => ({
      ...scene,
      // Kafka's class refuses the same entry with another id.
      acls: [...new Map(scene.acls.map((acl) => [entryText(acl), acl])).values()],
    }))
    const lines: string[] = []
    const ours: string[] = []
    for (const { acls, questions, allowsWithoutAcl } of scenes) {
      const authorizer = new Authorizer({ superUsers: new Set(['User:root']), allowsWithoutAcl })
      lines.push(`authorizer ${allowsWithoutAcl}`, ...acls.map(entryText))
      for (const acl of acls) authorizer.acls.add(entryText(acl), acl)
      for (const question of questions) {
        const { principal, host, operation, resourceType, name } = question
        const user = { type: 'User', name: principal.slice('User:'.length) }
        const access = authorizer.accessOf({ principal: user, host })
        const text = questionText(question)
        lines.push(text, withoutName(text))
        ours.push(`${text}: ${access.allows(operation, resourceType, name)}`)
        ours.push(`${withoutName(text)}: ${access.allowsWithAny(operation, resourceType)}`)
      }
    }
    const { stdout } = await runChecked(
      {
        command: 'java',
        args: [
          '-XX:TieredStopAtLevel=1',
          `-Dlog4j2.configurationFile=${toolLogging()}`,
          join(projectRoot, 'test', 'e2e', 'security', 'KafkaAuthorizer.java'),
        ],
        env: { CLASSPATH: classpath.ok ? classpath.value : '' },
      },
      { stdin: lines.map((line) => `${line}\n`).join('') },
    )
    const answers = stdout.toString().trimEnd().split('\n')
    const theirs = lines
      .filter((line) => line.startsWith('question'))
      .map((line, index) => `${line}: ${answers[index]}`)
    expect(theirs).toHaveLength(20_000)
    expect(ours).toEqual(theirs)
  },
)
