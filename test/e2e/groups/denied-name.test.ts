/** `jackdaw lag NAME` if a topic has the name, and the user may not describe a group of that name. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession } from '../session.ts'

const session = newSession()
let lag: string

beforeAll(async () => {
  const steps = [
    'jackdaw start --no-registry --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'seq 90 | jackdaw produce orders',
    'jackdaw produce unread one',
    'jackdaw consume orders --group audit --from-beginning --to end',
    'jackdaw consume orders --group orders --from-beginning -n 1',
    'jackdaw acls --add --allow-principal User:ANONYMOUS --operation All --topic orders --topic unread --group audit',
  ]
  expect(await session.sh(steps.join(' && '))).toMatchObject({ code: 0 })
  lag = `jackdaw lag --bootstrap-server ${(await session.status()).brokers[0]!.address}`
})
afterAll(() => session.end())

test.runIf(hasTerminals)('the verdict names the denial, and gives no plain all-clear', async () => {
  const { text, code } = await atTerminal(session, `${lag} orders`, [], { columns: 300 })
  expect(text.trimEnd().split('\n').at(-1)).toBe(
    'You may not describe a group named orders, so these are the other groups of that topic. None of them is behind, but orders may be.',
  )
  expect(code).toBe(0)
})

test.each(['', '--output json', '--output table', '--output prometheus'])(
  'a pipe gets the note on standard error with "%s"',
  async (option) => {
    const { code, stdout, stderr } = await session.sh(`${lag} orders ${option}`)
    expect(stderr).toContain('you may not describe a group named orders; measuring the groups of')
    expect(stdout).toContain('audit')
    expect(stdout).not.toContain('may not describe a group')
    expect(code).toBe(0)
  },
)

test('the note also appears if the topic has no other group', async () => {
  const { stderr } = await session.sh(`${lag} unread`)
  expect(stderr).toContain('you may not describe a group named unread')
})
