/** The screens of clusters on which a figure can be late, forbidden or only a bound. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { writeRecords } from '../../../src/client/write-records.ts'
import { springHeaders } from '../../support/dead-letters.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { TransactionalProducer } from '../../support/transactional-producer.ts'
import { newSession } from '../session.ts'
import { check, render } from './record.ts'

/** Half an hour from the next change of its text, `2d 4h`. */
const timestamp = Date.now() - 52.5 * 3_600_000

async function begin(settings: string) {
  const session = newSession()
  onTestFinished(() => session.end())
  async function run(...lines: string[]) {
    const { code, stderr } = await session.sh(lines.join(' && '))
    expect(code, stderr).toBe(0)
  }
  await run(`jackdaw start --no-registry ${settings}`)
  const { address } = (await session.status()).brokers[0]!
  const admin = new Cluster({ bootstrap: parseBootstrap(address) })
  onTestFinished(() => admin.close())
  const fill = (topic: string, counts: number[], more = {}) => {
    const records = counts.flatMap((count, partition) =>
      Array.from({ length: count }, (_, index) => ({
        ...{ partition, timestamp, key: Buffer.from(`k${index % 3}`), value: Buffer.from('v') },
        ...more,
      })),
    )
    return writeRecords(admin.settings, [{ topic, records }])
  }
  return { session, run, admin, address, fill }
}

const commit = (groups: string[], topic: string, offset: number) =>
  `jackdaw consumer-groups --reset-offsets ${groups.map((id) => `--group ${id}`).join(' ')} --topic ${topic} --to-offset ${offset} --execute`

describe.skipIf(!hasTerminals)('the screens (needs `script` of util-linux)', () => {
  test('of a distant cluster with TLS and a login match distant.txt', {
    tags: 'slow',
  }, async () => {
    const { session, run, fill } = await begin('--secure --brokers 3')
    await run('jackdaw topics --create --topic orders --replica-assignment 1:2:3,2:3:1,3:1:2')
    await fill('orders', [10, 10, 10])
    await run(
      commit(['billing'], 'orders', 4),
      'jackdaw user add alice',
      '(umask 077; jackdaw user config alice --for java > alice.properties)',
      `jackdaw clusters add far "$(sed -n 's/^bootstrap.servers=//p' alice.properties | cut -d, -f1)" --config alice.properties`,
      'jackdaw fail --slow 200ms',
    )
    await check(session, 'distant.txt', [
      'topics describe orders --cluster far',
      'groups --cluster far',
      'lag --cluster far',
    ])
    expect(await render(session, 'fail --end')).toContain('Removed 1 fault.')
  })

  test('of a user whom ACLs restrict match restricted.txt', async () => {
    const { session, run, fill, address } = await begin(
      '--override allow.everyone.if.no.acl.found=true --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    )
    await run('jackdaw topics create orders payments')
    await fill('orders', [30])
    await fill('payments', [30])
    const teams = Array.from({ length: 12 }, (_, index) => `team-${index + 10}`)
    const reserve = 'jackdaw acls --add --allow-principal User:other --operation All'
    await run(
      commit(['audit'], 'payments', 30),
      commit(['billing', ...teams], 'orders', 3),
      `jackdaw clusters add prod ${address}`,
      `${reserve} --group team- --resource-pattern-type prefixed`,
    )
    await check(session, 'denied-groups.txt', ['groups --cluster prod'])
    await run(
      'jackdaw acls --remove --force --group team- --resource-pattern-type prefixed',
      `${reserve} --topic orders`,
    )
    await check(session, 'restricted.txt', [
      'groups --cluster prod',
      'lag --cluster prod',
      'lag billing --cluster prod',
    ])
  })

  test('of transactions and compaction match gaps.txt, and those of repairs repairs.txt', async () => {
    const { session, run, fill, admin, address } = await begin('')
    await run(
      'jackdaw topics create ledger orders-dlt',
      'jackdaw topics create orders -p 3',
      'jackdaw topics create users -c cleanup.policy=compact',
    )
    await fill('orders', [100, 100, 100])
    await fill('users', [100])
    await fill('orders-dlt', [2], { headers: springHeaders({ topic: 'ledger' }) })
    await run(commit(['billing'], 'orders:0', 70), commit(['profiles'], 'users', 10))
    await run(commit(['audit'], 'orders', 100), commit(['audit'], 'orders:0', 10))
    await check(session, 'compacted.txt', ['lag profiles'])
    const producer = new TransactionalProducer(await admin.any(), 'bookkeeper')
    await producer.init()
    for (const isCommitted of [true, false, true]) {
      await producer.send('ledger', 0, 'entry', BigInt(timestamp))
      await producer.end(isCommitted)
    }
    await run(commit(['books'], 'ledger', 0))
    await check(session, 'gaps.txt', [
      "topics list '[a-z].*'",
      'groups',
      'lag',
      'lag books',
      'groups reset billing --to-latest',
      'groups reset billing --shift-by 5',
    ])
    const partitions = [{ topic: 'orders', partition: 0, offset: 60 }]
    writeFileSync(join(session.folder, 'old.json'), JSON.stringify({ partitions, version: 1 }))
    const topics = { users: { configs: { 'cleanup.policy': 'compact', 'retention.ms': '2d' } } }
    writeFileSync(join(session.folder, 'topics.json'), JSON.stringify({ topics }))
    await run(
      'jackdaw delete-records --offset-json-file old.json',
      'jackdaw groups delete billing books profiles',
      `jackdaw clusters add prod ${address}`,
    )
    await check(
      session,
      'repairs.txt',
      [
        'doctor',
        'why audit',
        'redrive orders-dlt',
        'apply topics.json',
        'copy users --from-cluster prod --as users-copy',
        'acls --list',
      ],
      { once: true },
    )
  })
})
