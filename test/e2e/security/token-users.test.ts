// @module-tag slow-file
/** Apache Kafka maps the tokens of our OAUTHBEARER tests to the same users. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import { apache } from '../../support/apache-tools.ts'
import { runChecked } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import {
  expectations,
  keySetOf,
  optOuts,
  tokenCases,
  unsecuredCases,
} from '../../support/tokens.ts'

const has = apache()
const folder = mkdtempSync(join(tmpdir(), 'jackdaw-token-users-'))
afterAll(() => rmSync(folder, { recursive: true }))

/**
 * test/broker/signed-tokens.test.ts and test/security/unsecured-tokens.test.ts give the same tokens
 * to our broker.
 */
test.skipIf(!has.ok)(
  'Apache Kafka logs each token in as the expected user',
  async () => {
    // Kafka 4.4 requires an expected issuer and audience, or the opt-outs.
    const comparable = tokenCases.filter(({ expectsNone, optsOut }) => !expectsNone || optsOut)
    const signed = comparable.map((each, index) => {
      const keys = join(folder, `${index}.json`)
      writeFileSync(keys, keySetOf(each))
      const configs = {
        'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
        ...(!each.expectsNone && expectations),
        ...(each.optsOut && optOuts),
      }
      return { ...each, options: Object.entries(configs) }
    })
    const cases = [...signed, ...unsecuredCases]
    const words = cases.flatMap(({ options, token }, index) => {
      const properties = join(folder, `${index}.properties`)
      writeFileSync(properties, options.map(([name, value]) => `${name}=${value}\n`).join(''))
      return [properties, token]
    })
    const program = join(projectRoot, 'test', 'support', 'TokenUsers.java')
    const { stdout } = await runChecked({
      command: 'java',
      args: [program, ...words],
      env: { CLASSPATH: has.ok ? has.value : '' },
    })
    const users = stdout.toString().trimEnd().split('\n')
    expect(cases.map(({ what }, index) => `${what}: ${users[index]}`)).toEqual(
      cases.map(({ what, user }) => `${what}: ${user === null ? 'refused' : `[${user}]`}`),
    )
  },
  120_000,
)
