/** The figures of a list of groups are extras, which never fail it or hold it up. */
import { expect, onTestFinished, test } from 'vitest'
import { type ProxyOptions, startBrokerProxy } from '../../support/broker-proxy.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

async function begin(settings = '') {
  const session = newSession()
  onTestFinished(() => session.end())
  const groups = Array.from({ length: 9 }, (_, index) => `--group g${index}`).join(' ')
  const setUp = await session.sh(`jackdaw start ${settings} && seq 1200 | jackdaw produce orders &&
    consumer-groups --reset-offsets ${groups} --topic orders --to-offset 100 --execute`)
  expect(setUp.code, setUp.stderr).toBe(0)
  const { address } = (await session.status()).brokers[0]!
  async function run(line: string, options: ProxyOptions = {}) {
    const proxy = await startBrokerProxy([address], options)
    const command = line.replace('@', `--bootstrap-server ${proxy.addresses[0]}`)
    const { text, code } = await atTerminal(session, command).finally(() => proxy.close())
    const requests = proxy.traffic.requests.filter(
      (api) => !['ApiVersions', 'Metadata'].includes(api),
    )
    return { text, code, requests }
  }
  return { session, run }
}

test.skipIf(!hasTerminals)(
  'a terminal gets the lag without a request for each group, and a pipe asks for none',
  async () => {
    const { session, run } = await begin()
    const { requests } = await until(async () => {
      const listed = await run('jackdaw groups @')
      expect(listed.text).toMatch(/^g0 +Empty +0 +1,100$/m)
      return listed
    })
    expect(requests).not.toContain('Fetch')
    expect(
      requests.filter((api) => api === 'ListOffsets'),
      'starts and ends',
    ).toHaveLength(2)
    for (const api of requests)
      expect(requests.filter((other) => other === api).length, api).toBeLessThanOrEqual(3)
    for (const line of ['jackdaw groups @ | cat', 'consumer-groups --list --output table @ | cat'])
      expect((await run(line)).requests, line).toEqual(['ListGroups'])

    await session.sh('jackdaw topics alter orders -c cleanup.policy=compact')
    await until(async () =>
      expect((await run('consumer-groups --list @')).text).toMatch(/^g8 +Empty +0 +≤1,100$/m),
    )
  },
)

test.skipIf(!hasTerminals)(
  'a figure that never comes is a question mark, and the exit code is 0',
  async () => {
    const { run } = await begin()
    const { text, code } = await run('jackdaw groups @', {
      broken: { index: 0, how: 'silent', from: 'ListOffsets' },
    })
    expect(text).toMatch(/^g0 +Empty +0 +\?$/m)
    expect(text).toContain('9 have an unknown lag (no answer yet).')
    expect(code).toBe(0)
  },
)

test.skipIf(!hasTerminals)('a reset runs although its figures never come', async () => {
  const { session, run } = await begin()
  const line = 'jackdaw groups reset g1 --topic orders --to-offset 7 --execute @'
  const { text, code } = await run(line, { hiddenApi: 'OffsetFetch' })
  expect(text).toMatch(/^ +0 +\? +7 +\?$/m)
  expect(text).toContain('Reset g1: it will move by an unknown number of records in 1 partition.')
  expect(code).toBe(0)
  expect((await session.sh('jackdaw lag g1 --json')).stdout).toContain('"currentOffset":7')
})

test.skipIf(!hasTerminals)('denied groups get one request each, and nothing more', async () => {
  const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  const { session, run } = await begin(`--override ${authorizer}`)
  await session.sh('acls --add --allow-principal User:ANONYMOUS --operation Describe --cluster')
  const { text, code, requests } = await until(async () => {
    const listed = await run('jackdaw groups @')
    expect(listed.text).toContain('9 have an unknown lag (access denied).')
    return listed
  })
  expect(text).toMatch(/^g0 +Empty +0 +\?$/m)
  expect({ code, requests }).toEqual({ code: 0, requests: ['ListGroups', 'OffsetFetch'] })
})
