// @module-tag slow-file
/** `jackdaw why` names the true cause first, for clients that get nothing. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import kafkajs, { type Consumer, type Kafka, type Producer } from 'kafkajs'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { requestAtCoordinators } from '../../../src/client/admin/at-coordinators.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow, resultOf } from '../../../src/client/result.ts'
import { joinGroup } from '../../../src/protocol/apis/join-group.ts'
import { newSession, type Session } from '../session.ts'

type Answer = {
  causes: {
    cause: string
    topic: string | null
    group: string | null
    text: string
    evidence: string[]
    command: string
  }[]
}

let session: Session
let kafka: Kafka
let producer: Producer
const open: Consumer[] = []

/** Asks until the first cause is the expected one, since it may need some seconds to show. */
async function firstCause(name: string, kind: string): Promise<Answer['causes'][number]> {
  const line = `jackdaw why ${name} --json`
  const stdout = await session.until(line, (text) => {
    const { causes } = JSON.parse(text) as Answer
    return causes[0]?.cause === kind
  })
  return (JSON.parse(stdout) as Answer).causes[0]!
}

const write = (topic: string, count: number) =>
  producer.send({
    topic,
    messages: Array.from({ length: count }, (_, i) => ({ value: `${i}`, partition: 0 })),
  })

type Reading = {
  readonly clientId?: string
  readonly fromBeginning?: boolean
  readonly autoCommitThreshold?: number
  readonly each?: () => Promise<void>
}

async function read(topic: string, groupId: string, options: Reading = {}): Promise<Consumer> {
  const { clientId = 'worker', fromBeginning = true, each = async () => {} } = options
  const consumer = new kafkajs.Kafka({
    clientId,
    brokers: kafkaBrokers,
    logLevel: kafkajs.logLevel.NOTHING,
  }).consumer({ groupId, heartbeatInterval: 500, retry: { retries: 2, initialRetryTime: 100 } })
  open.push(consumer)
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning })
  await consumer.run({
    eachMessage: each,
    autoCommitThreshold: options.autoCommitThreshold ?? null,
  })
  return consumer
}

let kafkaBrokers: string[] = []

async function begin(options: string, before = ''): Promise<void> {
  session = newSession()
  expect(await session.sh(`${before}jackdaw start --no-registry ${options}`)).toMatchObject({
    code: 0,
  })
  const { brokers } = await session.status()
  kafkaBrokers = brokers.map(({ address }) => address!)
  kafka = new kafkajs.Kafka({
    clientId: 'shop',
    brokers: kafkaBrokers,
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { retries: 1 },
  })
  producer = kafka.producer()
  await producer.connect()
}

const finish = async () => {
  await producer?.disconnect()
  await session?.end()
}

afterEach(async () => {
  await Promise.all(open.splice(0).map((each) => each.disconnect()))
})

describe('one broker', () => {
  beforeAll(() => begin('--override group.initial.rebalance.delay.ms=0'))
  afterAll(finish)

  const topic = async (name: string, options = '') => {
    const created = await session.sh(`topics --create --topic ${name} ${options}`)
    expect(created).toMatchObject({ code: 0 })
  }

  test('a paused broker', async () => {
    await session.sh('jackdaw pause 1')
    const { command } = await firstCause('orders', 'unreachable')
    expect(command).toBe('jackdaw resume 1')
    expect(await session.sh(command)).toMatchObject({ code: 0 })
  })

  test('a group that reads no topics, as those of Kafka Connect', async () => {
    const cluster = new Cluster({ bootstrap: parseBootstrap(kafkaBrokers[0]!) })
    onTestFinished(() => cluster.close())
    const joined = await requestAtCoordinators(
      cluster,
      { callName: 'join' },
      ['workers'],
      async (at) => {
        const join = (memberId: string) =>
          at.connection.call(joinGroup, {
            groupId: 'workers',
            memberId,
            sessionTimeoutMs: 120_000,
            protocolType: 'connect',
            protocols: [{ name: 'default', metadata: Buffer.alloc(0) }],
          })
        const { errorCode } = await join((await join('')).memberId)
        return new Map([['workers', resultOf(errorCode, null, () => null)]])
      },
    )
    orThrow(joined.get('workers')!)
    const { stdout } = await session.sh('jackdaw why workers')
    expect(stdout).toContain('Group workers reads no topics')
    expect(stdout).not.toContain('No topic or group')
  })

  test('a misspelt name', async () => {
    await topic('payments')
    const { text } = await firstCause('paymens', 'missing')
    expect(text).toContain('did you mean payments?')
  })

  test('a producer that writes to another topic', async () => {
    await topic('empty')
    await topic('emtpy')
    await write('emtpy', 1)
    const { evidence, command } = await firstCause('empty', 'never-written')
    expect(evidence).toEqual(['The producer may be using a different topic or cluster.'])
    expect((await session.sh(command)).stdout).toMatch(/^emtpy +1 /m)
    const { stdout } = await session.sh('jackdaw why empty')
    expect(stdout).toMatch(/jackdaw doctor HOST:PORT +a producer .* to a different cluster/)
    expect(stdout).toMatch(/jackdaw top +a producer that writes to a different topic or partition/)
  })

  test('a consumer that has started at the end', async () => {
    await topic('ended')
    await write('ended', 20)
    await read('ended', 'late', { fromBeginning: false })
    const { text, command } = await firstCause('late', 'started-at-end')
    expect(text).toContain('skipped the 20 records already there')
    expect(command).toContain('--to-earliest')
  })

  test('a consumer that fails on the same record again and again', async () => {
    await topic('poisoned')
    await write('poisoned', 20)
    let count = 0
    await read('poisoned', 'failing', {
      async each() {
        if (++count > 7) throw new Error('cannot be read')
      },
    })
    const { text, command } = await firstCause('failing', 'fails-on-record')
    expect(text).toContain('offset 7 of poisoned 0')
    const shown = await session.sh(command)
    expect(JSON.parse(shown.stdout)).toMatchObject({ offset: 7 })
    const { stdout } = await session.sh('jackdaw why failing --timeline')
    expect(stdout).toMatch(/Z {2}worker \(….{4}\) +joined from 127\.0\.0\.1.*session timeout 30s/)
    expect(stdout).toMatch(
      /fetched poisoned 0:0-19\n.*committed poisoned 0 at 7\n.*fetched poisoned 0:7-19/,
    )
  })

  test('a group whose program now has another group.id', { tags: 'slow' }, async () => {
    await topic('left')
    await write('left', 5)
    const consumer = await read('left', 'gone')
    await session.until('consumer-groups --describe --group gone', (text) =>
      /left +0 +5/.test(text),
    )
    await consumer.disconnect()
    await write('left', 5)
    const { evidence } = await firstCause('gone', 'no-member')
    expect(evidence[0]).toContain('5 records in left are waiting')
    await read('left', 'gone-v2')
    await session.until('jackdaw why gone', (text) =>
      text.includes('Other active groups consume the same topics: gone-v2.'),
    )
  })

  test('a consumer that is slower than the producer', async () => {
    await topic('flooded')
    await write('flooded', 100)
    const work = () => session.sh('sleep 0.1').then(() => {})
    await read('flooded', 'crawling', { each: work, autoCommitThreshold: 1 })
    let isWriting = true
    const writing = (async () => {
      while (isWriting) await Promise.all([write('flooded', 20), work()])
    })()
    try {
      const { text } = await firstCause('crawling', 'too-slow')
      expect(text).toMatch(/ is consuming [\d.]+\/s, but producers are writing [\d.]+\/s/)
    } finally {
      isWriting = false
      await writing
    }
  })

  test('a member without a partition', { tags: 'slow' }, async () => {
    await topic('single')
    await read('single', 'crowd', { clientId: 'first' })
    await session.until('consumer-groups --describe --group crowd --members', (text) =>
      /first/.test(text),
    )
    await read('single', 'crowd', { clientId: 'second' })
    await write('single', 1)
    await session.until('jackdaw why crowd --json', (json) => json.includes('"no-partition"'))
    const { code, stdout } = await session.sh('jackdaw why crowd --json')
    expect(code).toBe(0)
    const [{ text, evidence }] = JSON.parse(stdout).notes
    expect(text + evidence.join()).toMatch(
      /No partitions are assigned to (first|second):.*(first|second) on/,
    )
  })

  test('records that are too large', async () => {
    await topic('small', '--config max.message.bytes=1000')
    const large = { topic: 'small', messages: [{ value: 'x'.repeat(5000) }] }
    await expect(producer.send(large)).rejects.toMatchObject({ type: 'MESSAGE_TOO_LARGE' })
    const { text, command } = await firstCause('small', 'refused')
    expect(text).toContain('shop: its records are too large for small')
    expect(await session.sh(command)).toMatchObject({ code: 0 })
    await producer.send(large)
  })

  test('an open transaction in front of a read_committed consumer', { tags: 'slow' }, async () => {
    await topic('held')
    const sender = kafka.producer({ transactionalId: 'pay-1', maxInFlightRequests: 1 })
    await sender.connect()
    const transaction = await sender.transaction()
    await transaction.send({ topic: 'held', messages: [{ value: 'a' }] })
    await write('held', 5)
    await read('held', 'committed')
    const { text, command } = await firstCause('held', 'open-transaction')
    expect(text).toContain('An open transaction from pay-1 is blocking')
    expect(await session.sh(command)).toMatchObject({ code: 0 })
    await sender.disconnect()
    await session.until('jackdaw why held --json', (out) => !out.includes('open-transaction'))
  })

  test('members that come and go', { tags: 'slow' }, async () => {
    await topic('restless', '--partitions 2')
    await write('restless', 1000)
    await read('restless', 'churning', {
      clientId: 'steady',
      each: () => session.sh('sleep 0.2').then(() => {}),
    })
    for (let i = 0; i < 4; i++) {
      const consumer = await read('restless', 'churning', { clientId: `worker-${i}` })
      await session.until('consumer-groups --describe --group churning --members', (text) =>
        text.includes(`worker-${i}`),
      )
      await consumer.disconnect()
    }
    const { text } = await firstCause('churning', 'rebalances')
    expect(text).toMatch(/Group churning rebalanced \d+ times/)
  })

  test('a quota that slows the producer down', { tags: 'slow' }, async () => {
    await topic('slow')
    const quota = '--entity-type clients --entity-name shop'
    await session.sh(`configs --alter ${quota} --add-config producer_byte_rate=1000`)
    for (let i = 0; i < 3; i++) {
      await producer.send({ topic: 'slow', messages: [{ value: 'x'.repeat(5000) }] })
    }
    const { command } = await firstCause('slow', 'throttled')
    expect(await session.sh(command)).toMatchObject({ code: 0 })
    const { stdout } = await session.sh(`configs --describe ${quota}`)
    expect(stdout).not.toContain('producer_byte_rate')
  })
})

test('a record that one group has read, and another one has not', { tags: 'slow' }, async () => {
  await begin('--override group.initial.rebalance.delay.ms=0')
  try {
    await session.sh('topics --create --topic traced')
    await write('traced', 5)
    const missing = await session.sh('jackdaw why traced 0:7')
    expect(missing).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("doesn't exist yet"),
    })
    const early = await read('traced', 'early', { clientId: 'worker-1' })
    await session.until('consumer-groups --describe --group early', (out) => /d +0 +5/.test(out))
    await early.disconnect()
    await write('traced', 5)
    await read('traced', 'late', { clientId: 'worker-2' })
    const stdout = await session.until('jackdaw why traced 0:7', (out) => out.includes('it, since'))
    expect(stdout).toMatch(/^traced-0 at 7 was written at 2.*Z\.$/m)
    expect(stdout).toContain("early hasn't reached it yet: 2 records are ahead of it.")
    // A first commit doesn't prove that its member has read the record.
    expect(stdout).toMatch(/^late is past it, since 2.*Z\.$/m)
  } finally {
    await finish()
  }
})

test("a name that the user may not describe isn't said to be missing", async () => {
  await begin(
    '--override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer --override allow.everyone.if.no.acl.found=true',
  )
  try {
    await session.sh(`topics --create --topic pay &&
      acls --add --allow-principal User:hr --operation all --topic pay`)
    const line = `jackdaw why pay -b ${kafkaBrokers[0]}`
    await session.until(line, (text) => text.includes('incomplete'))
    expect(await session.sh(line)).toMatchObject({
      code: 2,
      stdout: expect.stringMatching(
        /^The diagnosis is incomplete.* named pay: you aren't authorized/,
      ),
    })
  } finally {
    await finish()
  }
})

test('a disk that fails', async () => {
  // Writes fail where a file would exceed 4000 blocks, which have 512 or 1024 bytes.
  await begin('--override log.dirs=$PWD/a,$PWD/b', 'ulimit -f 4000; ')
  try {
    await session.sh('topics --create --topic one; topics --create --topic two')
    // The broker ends with its first directory, which has the metadata log.
    const topic = existsSync(join(session.folder, 'b', 'one-0')) ? 'one' : 'two'
    const fill = async () => {
      const messages = [{ value: 'x'.repeat(900_000) }]
      for (let i = 0; i < 6; i++) await producer.send({ topic, messages })
    }
    await expect(fill()).rejects.toThrow(/[Dd]isk error|There is no leader/)
    const { evidence } = await firstCause(topic, 'disk-full')
    expect(evidence[0]).toMatch(/\/b\.$/)
  } finally {
    await finish()
  }
})

describe('three brokers', () => {
  beforeAll(() => begin('--brokers 3'))
  afterAll(finish)

  test('partitions without a leader, and with too few replicas in sync', async () => {
    await session.sh('topics --create --topic alone --replica-assignment 3')
    await session.sh(
      'topics --create --topic strict --replica-assignment 1:2:3 --config min.insync.replicas=3',
    )
    await session.sh('jackdaw kill 3')
    const alone = await firstCause('alone', 'no-leader')
    expect(alone).toMatchObject({
      evidence: ['Broker 3, which has a replica, is offline: stopped, paused or cut off.'],
      command: 'jackdaw start 3',
    })
    const strict = await firstCause('strict', 'too-few-in-sync')
    expect(strict.evidence[0]).toBe('2 of 3 replicas are in sync, and min.insync.replicas is 3.')
    expect(await session.sh(strict.command)).toMatchObject({ code: 0 })
    const isMended = (out: string) => !/no-leader|too-few/.test(out)
    await session.until('jackdaw why alone --json', isMended)
    await session.until('jackdaw why strict --json', isMended)
  })

  test('a broker that is paused is named', async () => {
    await session.sh('topics --create --topic near --replica-assignment 1')
    await write('near', 1)
    await session.sh('jackdaw pause 3')
    try {
      const { stdout } = await session.sh('jackdaw why near --json')
      expect(JSON.parse(stdout).limits.join()).toMatch(/broker 3 (doesn't respond|is down)/)
      expect(stdout).not.toContain('Call')
    } finally {
      await session.sh('jackdaw resume 3')
    }
  })

  test('a producer without permission', async () => {
    await session.sh('topics --create --topic closed')
    await session.sh('jackdaw fail Produce TOPIC_AUTHORIZATION_FAILED --topic closed')
    const sent = producer.send({ topic: 'closed', messages: [{ value: 'a' }] })
    await expect(sent).rejects.toMatchObject({ type: 'TOPIC_AUTHORIZATION_FAILED' })
    const { text, command } = await firstCause('closed', 'refused')
    expect(text).toBe(
      "The broker is rejecting requests from shop: User:ANONYMOUS isn't authorized to write to closed.",
    )
    expect(command).toBe(
      'jackdaw acls --add --allow-principal User:ANONYMOUS --operation write --topic closed',
    )
  })
})
