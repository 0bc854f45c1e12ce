/** The everyday screens of a realistic cluster. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasTerminals } from '../../support/terminal.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'
import { check, render } from './record.ts'
import { long, openShop } from './shop.ts'

describe.skipIf(!hasTerminals)('the screens (needs `script` of util-linux)', () => {
  let session: Session
  let shop: Awaited<ReturnType<typeof openShop>>
  beforeAll(async () => {
    session = newSession()
    shop = await openShop(session)
  })
  afterAll(async () => {
    await shop?.close()
    await session.end()
  })

  const waitForMembers = () =>
    session.until(
      'jackdaw lag --state --json',
      (json) =>
        json.match(/"state":"Stable"/g)?.length === 5 &&
        json.match(/"memberCount":3/g)?.length === 2,
    )

  test('of a healthy cluster match healthy.txt', () =>
    check(session, 'healthy.txt', [
      'topics',
      'topics describe orders',
      `topics describe ${long}`,
      'topics describe customers',
      'status',
      'doctor',
      'why warehouse-sync',
      'consume orders --partition 0 --from-beginning -n 2',
      'find orders.dlq --key 6',
      'get-offsets --topic orders',
      'configs --describe --topic metrics.cpu',
    ]))

  test('of its groups match groups.txt', async () => {
    await shop.startMembers()
    await check(session, 'groups.txt', [
      'groups',
      'lag',
      'lag orders',
      'lag billing',
      'lag warehouse-sync',
      'lag fraud-detector',
      'lag sessionizer',
      'lag sessionizer --members',
      'consumer-groups --describe --group fraud-detector',
      'consumer-groups --describe --group billing --group fraud-detector',
      'lag warehouse-sync --max-lag 100',
      'lag --topic orders --max-lag 100',
      'lag --topic emails --until-lag 0',
      'groups reset billing --to-earliest',
      'groups reset warehouse-sync --to-latest',
      'groups reset audit --topic orders --to-offset 3000',
    ])
  })

  test('of mistakes match mistakes.txt', () =>
    check(session, 'mistakes.txt', [
      'topics describe paymnts',
      'consume paymnts',
      'find paymnts 7',
      'get-offsets --topic paymnts',
      'configs --alter --topic paymnts --add-config retention.ms=1h',
      'lag biling',
      'lag paymnts',
      'groups delete biling',
      'groups reset biling --to-latest',
      'topics --cluster prod',
      "topics list 'ord*'",
      "topics delete 'tmp-*'",
      'groups delete shipping',
      'groups reset shipping --to-latest',
      'groups reset billing',
      'topics alter orders -p 2',
      'topics alter orders -c retention.bytes=1GB',
      'topics alter orders -c ,',
    ]))

  test('of changes match changes.txt', () =>
    check(
      session,
      'changes.txt',
      [
        'topics create scratch.v1 -r 3 -c retention.ms=1d,cleanup.policy=[compact,delete]',
        'produce scratch.v1 hello --key greeting',
        'topics alter scratch.v1 -p 4 -c retention.ms=1h',
        'topics alter scratch.v1 -r 2',
        'configs --alter --topic scratch.v1 --delete-config retention.ms',
        'configs --alter --user ann --add-config SCRAM-SHA-256=[password=secret]',
        'topics delete scratch.v1',
        'consumer-groups --delete-offsets --group mailer --topic emails',
        'groups delete dlq-inspector',
      ],
      { once: true },
    ))

  test('of a cluster with a broker down match broker-down.txt', async () => {
    await session.sh('jackdaw groups delete mailer; jackdaw kill 3')
    // For ten seconds, the metadata about named topics still lists a broker that has ended.
    await until(async () =>
      expect(await render(session, 'topics describe orders')).toContain('is offline'),
    )
    await waitForMembers()
    await check(session, 'broker-down.txt', [
      'topics',
      'topics describe orders',
      'topics describe metrics.cpu',
      'topics describe --unavailable-partitions',
      "topics describe '__.*|orders' --under-replicated-partitions",
      'status',
      'groups',
      'lag',
      'lag cpu-dashboard',
      'checkpoint',
      'configs --describe --entity-type brokers --entity-name 3',
      'log-dirs --describe --broker-list 3',
    ])
    // Which partitions of the offsets topic prefer broker 3 differs between runs.
    const election = 'leader-election --election-type preferred --all-topic-partitions'
    expect(await render(session, election)).toMatch(/^(.+\n){2,3}Broker 3 is stopped; /)
  })
})
