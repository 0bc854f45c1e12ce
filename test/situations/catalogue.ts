/** Situations whose true cause is known because they are built that way. */
import { randomUUID } from 'node:crypto'
import type { Kind } from '../../src/inspect/why/cause.ts'
import type { ActorOptions, Library, Stage } from './stage.ts'

export interface Situation {
  readonly name: string
  readonly library: Library
  /** What `jackdaw why` is given. By default, the group. */
  readonly asks?: 'topic' | 'cluster'
  /** Null: the situation is healthy. */
  readonly cause: Kind | null
  /** Must match the first finding: its sentence, evidence, candidates and command. */
  readonly says?: RegExp
  /**
   * Other findings that are true here, and are all that a cluster without a timeline shows. With a
   * timeline, they count as false, because the cause must suppress them.
   */
  readonly symptoms?: readonly Kind[]
  /** Whether it needs ACLs, a login, an advertised address where nothing is, or a timeline. */
  readonly needs?: 'acls' | 'login' | 'closed-port' | 'container-address' | 'timeline'
  build(stage: Stage): Promise<unknown>
}

const eachRecord = { commit: 'each' }
const readCommitted = { 'isolation.level': 'read_committed' }

/** A topic with records, and a consumer that has had `seconds` with them. */
const consumeOld =
  (count: number, options: ActorOptions, seconds: number, partitions = 1) =>
  async (stage: Stage) => {
    await stage.create({ partitions })
    await stage.write(count)
    await stage.consume(options)
    await stage.wait(seconds)
  }

/** A topic that gets records all the time, and a consumer that has had `seconds` with them. */
const consumeStream =
  (perSecond: number, options: ActorOptions, seconds: number, partitions = 1) =>
  async (stage: Stage) => {
    await stage.create({ partitions })
    stage.stream(perSecond)
    await stage.consume(options)
    await stage.wait(seconds)
  }

const crashLoop = (options: ActorOptions, seconds: number) => async (stage: Stage) => {
  await stage.create()
  await stage.write(30)
  stage.supervise({ ...eachRecord, ...options })
  await stage.wait(seconds)
}

const transact =
  (producer: ActorOptions, consumer: ActorOptions, seconds: number) => async (stage: Stage) => {
    await stage.create()
    await stage.produce({ 'transactional.id': `${stage.group}.pay`, ...producer })
    await stage.consume({ ...readCommitted, ...eachRecord, ...consumer })
    await stage.wait(seconds)
  }

function countUp(work: (count: number) => Promise<unknown>) {
  let count = 0
  return () => work(++count)
}

/** Allows everything else on the resource, because a resource with any ACL is closed by default. */
async function deny(stage: Stage, operation: string, resource: string): Promise<void> {
  await stage.runTool(`acls --add --allow-principal User:* --operation all ${resource}`)
  await stage.runTool(
    `acls --add --deny-principal User:ANONYMOUS --operation ${operation} ${resource}`,
  )
}

const healthy: readonly Omit<Situation, 'cause'>[] = [
  {
    name: 'defaults-librdkafka',
    library: 'librdkafka',
    asks: 'cluster',
    build: consumeStream(20, { 'auto.offset.reset': 'latest' }, 20, 3),
  },
  {
    name: 'defaults-java',
    library: 'java',
    build: consumeStream(20, { 'auto.offset.reset': 'latest' }, 20, 3),
  },
  {
    name: 'defaults-kafkajs',
    library: 'kafkajs',
    asks: 'topic',
    build: consumeStream(20, {}, 15, 3),
  },
  { name: 'defaults-franz-go', library: 'franz-go', build: consumeStream(20, {}, 20, 3) },
  {
    name: 'consumer-protocol',
    library: 'java',
    build: consumeStream(20, { 'group.protocol': 'consumer' }, 20, 3),
  },
  {
    name: 'rare-commits-before-the-first',
    library: 'librdkafka',
    says: /has committed nothing[\s\S]*commits rarely/,
    build: consumeStream(20, { 'auto.commit.interval.ms': 60_000 }, 20),
  },
  {
    name: 'rare-commits',
    library: 'java',
    build: consumeStream(20, { 'auto.commit.interval.ms': 40_000 }, 65),
  },
  { name: 'manual-assignment', library: 'librdkafka', build: consumeStream(20, { assign: 1 }, 20) },
  { name: 'manual-assignment-idle', library: 'java', build: consumeOld(30, { assign: 1 }, 20) },
  {
    name: 'manual-assignment-without-commits',
    library: 'librdkafka',
    asks: 'topic',
    build: consumeStream(20, { assign: 1, commit: 'never' }, 12),
  },
  {
    name: 'backlog',
    library: 'librdkafka',
    says: /is catching up[\s\S]*\b[45],\d{3} records are waiting/,
    build: consumeOld(6000, { workMs: 50 }, 40, 3),
  },
  {
    name: 'backlog-two-members',
    library: 'librdkafka',
    says: /is catching up/,
    async build(stage) {
      await stage.create({ partitions: 6 })
      await stage.write(6000)
      await Promise.all([stage.consume({ workMs: 100 }), stage.consume({ workMs: 100 })])
      await stage.wait(80)
    },
  },
  {
    name: 'burst',
    library: 'franz-go',
    async build(stage) {
      await consumeStream(4, { workMs: 50 }, 15)(stage)
      await stage.write(1000)
      await stage.wait(8)
    },
  },
  {
    name: 'slow-records',
    library: 'librdkafka',
    build: consumeOld(30, { ...eachRecord, workMs: 22_000 }, 40),
  },
  { name: 'commit-marker', library: 'librdkafka', build: transact({ transactions: 'c' }, {}, 35) },
  {
    name: 'occasional-aborts',
    library: 'java',
    build: transact({ transactions: 'ccaca'.repeat(20) }, {}, 20),
  },
  {
    name: 'long-transactions',
    library: 'librdkafka',
    build: transact({ transactions: 'c'.repeat(10), workMs: 24_000 }, { commit: 'auto' }, 38),
  },
  {
    name: 'open-transaction-read-uncommitted',
    library: 'librdkafka',
    build: transact(
      { transactions: 'o', 'transaction.timeout.ms': 300_000 },
      { 'isolation.level': 'read_uncommitted' },
      25,
    ),
  },
  {
    name: 'idle-topic',
    library: 'kafkajs',
    asks: 'topic',
    says: /Nothing is being produced/,
    build: consumeOld(20, {}, 25),
  },
  {
    name: 'rolling-restart',
    library: 'librdkafka',
    async build(stage) {
      await stage.create({ partitions: 6 })
      stage.stream(20)
      const members = await Promise.all([1, 2, 3].map(() => stage.consume()))
      await stage.wait(10)
      for (const member of members) {
        await stage.stop(member)
        await stage.consume()
        await stage.wait(4)
      }
    },
  },
  {
    name: 'neighbour-with-the-same-client-id',
    library: 'librdkafka',
    async build(stage) {
      await stage.create()
      stage.stream(4)
      await stage.consume({ 'auto.commit.interval.ms': 60_000 })
      stage.supervise({ group: `${stage.group}.other`, crashAt: 0, commit: 'never' })
      await stage.wait(30)
    },
  },
  {
    name: 'scales-up',
    library: 'librdkafka',
    needs: 'timeline',
    async build(stage) {
      await stage.create({ partitions: 12 })
      await stage.write(4800)
      for (let count = 0; count < 4; count++) {
        await stage.consume({ workMs: 400 })
        await stage.wait(15)
      }
      await stage.wait(25)
    },
  },
  {
    name: 'replays-on-purpose',
    library: 'librdkafka',
    needs: 'timeline',
    says: /has moved back once/,
    async build(stage) {
      await stage.create()
      await stage.write(1500)
      stage.stream(2)
      await stage.consume({ replayAt: 1530, workMs: 80 })
      await stage.wait(75)
    },
  },
  {
    name: 'random-groups',
    library: 'librdkafka',
    needs: 'timeline',
    asks: 'cluster',
    says: /takes a new group ID on each start/,
    async build(stage) {
      await stage.create()
      stage.stream(4)
      const start = () => stage.consume({ group: randomUUID(), 'auto.offset.reset': 'latest' })
      const first = await start()
      await stage.wait(9)
      await stage.stop(first)
      await start()
      await stage.wait(15)
    },
  },
  {
    name: 'permission-granted-later',
    library: 'librdkafka',
    needs: 'acls',
    async build(stage) {
      await deny(stage, 'read', `--group ${stage.group}`)
      await stage.create()
      stage.stream(20)
      const denied = await stage.consume()
      await stage.wait(5)
      await stage.stop(denied)
      await stage.runTool(`acls --remove --force --group ${stage.group}`)
      await stage.consume()
      await stage.wait(12)
    },
  },
  {
    name: 'never-commits',
    library: 'librdkafka',
    says: /never commits/,
    build: consumeStream(4, { commit: 'never' }, 85),
  },
  {
    name: 'never-commits-java',
    library: 'java',
    says: /calling poll[\s\S]*reasons:\n- .*never commits/,
    build: consumeOld(30, { commit: 'never' }, 90),
  },
  {
    name: 'spare-member',
    library: 'franz-go',
    says: /No partitions are assigned/,
    async build(stage) {
      await consumeStream(4, {}, 5)(stage)
      await stage.consume()
      await stage.wait(12)
    },
  },
  {
    name: 'long-batch',
    library: 'kafkajs',
    needs: 'timeline',
    says: /reasons:\n- It's still working through one large batch/,
    build: consumeOld(3000, { workMs: 100 }, 85),
  },
  {
    name: 'pauses-and-resumes',
    library: 'librdkafka',
    needs: 'timeline',
    build: consumeOld(2000, { pauses: 1, workMs: 20 }, 25),
  },
  {
    name: 'reads-aborted',
    library: 'librdkafka',
    needs: 'timeline',
    says: /isolation\.level/,
    build: transact(
      { transactions: 'ca'.repeat(50) },
      { 'isolation.level': 'read_uncommitted' },
      12,
    ),
  },
  {
    name: 'commits-without-fetching',
    library: 'librdkafka',
    needs: 'timeline',
    async build(stage) {
      await stage.create()
      await stage.write(500)
      stage.repeat(countUp((offset) => stage.setOffset(offset).then(() => stage.wait(1))))
      await stage.wait(20)
    },
  },
  {
    name: 'container-address',
    library: 'librdkafka',
    asks: 'cluster',
    needs: 'container-address',
    says: /host\.docker\.internal.* another network/,
    build: (stage) => stage.create(),
  },
]

const broken: readonly Situation[] = [
  {
    name: 'crash-loop',
    library: 'librdkafka',
    cause: 'fails-on-record',
    says: /offset 17 [\s\S]*left the group/,
    symptoms: ['no-member', 'rebalances'],
    build: crashLoop({ crashAt: 17 }, 30),
  },
  {
    name: 'crash-loop-killed',
    library: 'librdkafka',
    cause: 'fails-on-record',
    says: /offset 17 /,
    symptoms: ['no-member', 'rebalances'],
    build: crashLoop({ killAt: 17, 'session.timeout.ms': 6000 }, 45),
  },
  {
    name: 'crash-loop-franz-go',
    library: 'franz-go',
    cause: 'fails-on-record',
    says: /offset 17 /,
    symptoms: ['no-member', 'rebalances'],
    build: crashLoop({ crashAt: 17 }, 30),
  },
  {
    name: 'handler-throws',
    library: 'kafkajs',
    cause: 'fails-on-record',
    says: /offset 17 /,
    symptoms: ['no-member', 'rebalances'],
    build: consumeOld(30, { retryAt: 17 }, 20),
  },
  {
    name: 'seek-and-retry',
    library: 'java',
    cause: 'fails-on-record',
    says: /offset 17 [\s\S]*without leaving/,
    build: consumeOld(30, { ...eachRecord, retryAt: 17 }, 35),
  },
  {
    name: 'handler-hangs',
    library: 'librdkafka',
    cause: 'stuck',
    says: /offset 17 [\s\S]*handler hangs/,
    build: consumeOld(30, { ...eachRecord, hangAt: 17 }, 35),
  },
  {
    name: 'handler-hangs-java',
    library: 'java',
    cause: 'stuck',
    says: /has sent no fetch[\s\S]*reasons:\n- The handler hangs/,
    build: consumeStream(4, { ...eachRecord, hangAt: 57 }, 45),
  },
  {
    name: 'handler-hangs-franz-go',
    library: 'franz-go',
    cause: 'stuck',
    says: /offset 17 [\s\S]*handler hangs/,
    build: consumeOld(30, { ...eachRecord, hangAt: 17 }, 35),
  },
  {
    name: 'suspended',
    library: 'librdkafka',
    cause: 'stuck',
    says: /last heartbeat[\s\S]*suspended/,
    async build(stage) {
      await stage.create()
      stage.stream(4)
      const member = await stage.consume({ ...eachRecord, 'session.timeout.ms': 120_000 })
      await stage.wait(10)
      member.child.kill('SIGSTOP')
      await stage.wait(26)
    },
  },
  {
    name: 'commits-the-last-offset',
    library: 'librdkafka',
    cause: 'stuck',
    says: /exactly one record behind[\s\S]*reasons:\n- .*plus one/,
    build: consumeOld(30, { commit: 'last' }, 35, 3),
  },
  {
    name: 'poll-interval',
    library: 'librdkafka',
    cause: 'poll-timeout',
    says: /max\.poll\.interval\.ms \(7s\)/,
    symptoms: ['no-member', 'rebalances'],
    build: consumeOld(
      30,
      { ...eachRecord, workMs: 9000, 'max.poll.interval.ms': 7000, 'session.timeout.ms': 6000 },
      40,
    ),
  },
  {
    name: 'poll-interval-java',
    library: 'java',
    cause: 'poll-timeout',
    says: /because it didn't poll/,
    symptoms: ['no-member', 'rebalances'],
    build: consumeOld(30, { ...eachRecord, workMs: 9000, 'max.poll.interval.ms': 7000 }, 40),
  },
  {
    name: 'poll-interval-consumer-protocol',
    library: 'java',
    cause: 'poll-timeout',
    says: /max\.poll\.interval\.ms \(7s\)/,
    symptoms: ['no-member', 'rebalances'],
    build: consumeOld(
      30,
      {
        workMs: 14_000,
        'max.poll.records': 1,
        'max.poll.interval.ms': 7000,
        'group.protocol': 'consumer',
      },
      45,
    ),
  },
  {
    name: 'hangs-and-leaves',
    library: 'librdkafka',
    cause: 'poll-timeout',
    says: /hasn't rejoined/,
    symptoms: ['no-member'],
    build: consumeOld(
      30,
      { ...eachRecord, hangAt: 17, 'max.poll.interval.ms': 7000, 'session.timeout.ms': 6000 },
      22,
    ),
  },
  {
    name: 'missed-heartbeats',
    library: 'kafkajs',
    cause: 'rebalances',
    says: /miss their heartbeats/,
    symptoms: ['no-member'],
    build: consumeOld(30, { workMs: 9000, 'session.timeout.ms': 6000 }, 45),
  },
  {
    name: 'members-come-and-go',
    library: 'librdkafka',
    cause: 'rebalances',
    async build(stage) {
      await consumeStream(20, {}, 5, 3)(stage)
      for (let i = 0; i < 4; i++) {
        const member = await stage.consume()
        await stage.wait(5)
        await stage.stop(member)
      }
    },
  },
  {
    name: 'replays',
    library: 'librdkafka',
    needs: 'timeline',
    cause: 'read-twice',
    says: /fetch position .* has moved back/,
    async build(stage) {
      await consumeStream(4, { ...eachRecord, rewind: 1 }, 10, 2)(stage)
      const second = await stage.consume({ ...eachRecord, rewind: 1 })
      await stage.wait(12)
      await stage.stop(second)
      await stage.wait(8)
    },
  },
  {
    name: 'assign-twice',
    library: 'librdkafka',
    needs: 'timeline',
    cause: 'read-twice',
    says: /^Two clients/,
    async build(stage) {
      await consumeStream(4, { assign: 1 }, 2)(stage)
      await stage.consume({ assign: 1 })
      await stage.wait(15)
    },
  },
  {
    name: 'new-groups',
    library: 'librdkafka',
    needs: 'timeline',
    asks: 'topic',
    cause: 'read-twice',
    says: /keeps coming back under new group IDs/,
    async build(stage) {
      await stage.create()
      stage.stream(4)
      for (const group of ['svc-4f1c', 'svc-90ab', 'svc-27de']) {
        const member = await stage.consume({ group })
        await stage.wait(9)
        await stage.stop(member)
      }
    },
  },
  {
    name: 'assigns-the-wrong-partition',
    library: 'librdkafka',
    needs: 'timeline',
    asks: 'cluster',
    cause: 'no-partition',
    says: /orders 1, but nobody fetches/,
    async build(stage) {
      await stage.create({ partitions: 3 })
      stage.stream(4, { partition: 1 })
      await stage.consume({ assign: 1 })
      await stage.wait(12)
    },
  },
  {
    name: 'leaves-before-fetching',
    library: 'librdkafka',
    needs: 'timeline',
    cause: 'rebalances',
    says: /keep leaving before they fetch/,
    build: crashLoop({ leavesAtOnce: 1 }, 30),
  },
  {
    name: 'too-slow',
    library: 'librdkafka',
    cause: 'too-slow',
    says: /Adding consumers would help/,
    build: consumeStream(40, { workMs: 100 }, 30, 3),
  },
  {
    name: 'too-slow-kafkajs',
    library: 'kafkajs',
    cause: 'too-slow',
    build: consumeStream(40, { ...eachRecord, workMs: 100 }, 25),
  },
  {
    name: 'hot-partition',
    library: 'franz-go',
    cause: 'too-slow',
    says: /go to partition 1/,
    async build(stage) {
      await stage.create({ partitions: 3 })
      stage.stream(40, { partition: 1 })
      await stage.consume({ workMs: 100 })
      await stage.wait(30)
    },
  },
  {
    name: 'started-at-end',
    library: 'librdkafka',
    cause: 'started-at-end',
    says: /skipped the 20 records/,
    build: consumeOld(20, { 'auto.offset.reset': 'latest' }, 12),
  },
  {
    name: 'started-at-end-java',
    library: 'java',
    cause: 'started-at-end',
    says: /skipped the 20 records/,
    build: consumeOld(20, { 'auto.offset.reset': 'latest' }, 20, 2),
  },
  {
    name: 'offset-past-the-end',
    library: 'librdkafka',
    cause: 'offset-out-of-range',
    says: /is 500, but the log ends at 10/,
    async build(stage) {
      await stage.create()
      await stage.write(10)
      await stage.setOffset(500)
      await stage.consume({ 'auto.offset.reset': 'latest' })
      await stage.wait(15)
    },
  },
  {
    name: 'records-deleted',
    library: 'librdkafka',
    cause: 'deleted',
    says: /is 10, but the log starts at 60/,
    async build(stage) {
      await stage.create()
      await stage.write(100)
      await stage.setOffset(10)
      await stage.deleteRecords(60)
      await stage.consume({ 'auto.offset.reset': 'error' })
      await stage.wait(35)
    },
  },
  {
    name: 'old-topic',
    library: 'librdkafka',
    cause: 'unsubscribed',
    says: /\.old, but no member[\s\S]*--delete-offsets/,
    async build(stage) {
      const topic = `${stage.topic}.old`
      await stage.create({ topic })
      await stage.setOffset(0, topic)
      stage.stream(4, { topic })
      await consumeStream(4, {}, 25)(stage)
    },
  },
  {
    name: 'open-transaction',
    library: 'librdkafka',
    cause: 'open-transaction',
    build: transact({ transactions: 'co', 'transaction.timeout.ms': 300_000 }, {}, 35),
  },
  {
    name: 'all-aborted',
    library: 'librdkafka',
    cause: 'aborted',
    says: /^All /,
    build: transact({ transactions: 'a'.repeat(100) }, {}, 15),
  },
  {
    name: 'aborts-from-now-on',
    library: 'java',
    asks: 'topic',
    cause: 'aborted',
    says: /^The last \d+ transactions/,
    build: transact({ transactions: `cc${'a'.repeat(100)}` }, {}, 20),
  },
  {
    name: 'fenced-producer',
    library: 'librdkafka',
    asks: 'topic',
    cause: 'refused',
    says: /fenced by another producer/,
    symptoms: ['aborted'],
    async build(stage) {
      const producer = { transactions: 'c'.repeat(100), workMs: 1000, pauseMs: 0 }
      await transact(producer, {}, 8)(stage)
      await stage.produce({ 'transactional.id': `${stage.group}.pay`, ...producer })
      await stage.wait(6)
    },
  },
  {
    name: 'transaction-timeout',
    library: 'librdkafka',
    asks: 'topic',
    cause: 'refused',
    says: /reasons:\n- .*transaction\.timeout\.ms/,
    symptoms: ['aborted'],
    build: transact({ transactions: 'c', workMs: 18_000, 'transaction.timeout.ms': 3000 }, {}, 25),
  },
  {
    name: 'no-member',
    library: 'kafkajs',
    cause: 'no-member',
    says: /5 records/,
    async build(stage) {
      await stage.create()
      await stage.write(5)
      const member = await stage.consume()
      await stage.wait(10)
      await stage.stop(member)
      await stage.write(5)
    },
  },
  {
    name: 'misspelt-subscription',
    library: 'java',
    cause: 'no-partition',
    says: /ordres, which doesn't exist; did you mean/,
    async build(stage) {
      await stage.create()
      await stage.consume({
        topic: stage.topic.replace('orders', 'ordres'),
        'allow.auto.create.topics': 'false',
      })
      await stage.wait(20)
    },
  },
  {
    name: 'misspelt-subscription-librdkafka',
    library: 'librdkafka',
    cause: 'missing',
    says: /ordres, which doesn't exist; did you mean/,
    async build(stage) {
      await stage.create()
      await stage.consume({ topic: stage.topic.replace('orders', 'ordres') })
      await stage.wait(12)
    },
  },
  {
    name: 'too-large',
    library: 'librdkafka',
    asks: 'topic',
    cause: 'refused',
    says: /too large/,
    symptoms: ['never-written'],
    async build(stage) {
      await stage.create({ config: 'max.message.bytes=1000' })
      await Promise.all([stage.produce({ size: 5000 }), stage.consume()])
      await stage.wait(8)
    },
  },
  {
    name: 'other-assignor',
    library: 'librdkafka',
    cause: 'refused',
    says: /offers cooperative-sticky, and the group uses range/,
    async build(stage) {
      await consumeStream(4, { 'partition.assignment.strategy': 'range' }, 8, 2)(stage)
      await stage.consume({ 'partition.assignment.strategy': 'cooperative-sticky' })
      await stage.wait(6)
    },
  },
  {
    name: 'same-instance-id',
    library: 'librdkafka',
    cause: 'refused',
    says: /same group\.instance\.id/,
    async build(stage) {
      await consumeStream(4, { 'group.instance.id': 'one' }, 8, 2)(stage)
      await stage.consume({ 'group.instance.id': 'one' })
      await stage.wait(10)
    },
  },
  {
    name: 'group-denied',
    library: 'librdkafka',
    needs: 'acls',
    cause: 'refused',
    says: /isn't authorized to join group/,
    symptoms: ['missing'],
    async build(stage) {
      await deny(stage, 'read', `--group ${stage.group}`)
      await consumeOld(20, {}, 8)(stage)
    },
  },
  {
    name: 'topic-denied',
    library: 'librdkafka',
    needs: 'acls',
    cause: 'refused',
    says: /isn't authorized to read/,
    async build(stage) {
      await deny(stage, 'read', `--topic ${stage.topic}`)
      await consumeOld(20, {}, 15)(stage)
    },
  },
  {
    name: 'wrong-password',
    library: 'librdkafka',
    needs: 'login',
    asks: 'topic',
    cause: 'refused',
    says: /wrong password/,
    build: (stage) => consumeOld(20, { ...stage.venue.login, 'sasl.password': 'wrong' }, 6)(stage),
  },
  {
    name: 'plaintext-to-secured-listener',
    library: 'librdkafka',
    needs: 'login',
    cause: 'refused',
    says: /does not speak TLS/,
    symptoms: ['missing'],
    build: (stage) =>
      consumeOld(20, { 'bootstrap.servers': stage.venue.login['bootstrap.servers']! }, 6)(stage),
  },
  {
    name: 'advertised-address',
    library: 'librdkafka',
    needs: 'closed-port',
    asks: 'topic',
    cause: 'advertised-address',
    says: /advertises 127\.0\.0\.1:\d+, where clients/,
    async build(stage) {
      // Over TCP, the tool would fail for the same reason as the producer.
      if (stage.venue.toolArguments.length === 0) await stage.create()
      await stage.produce()
      await stage.wait(4)
    },
  },
]

export const situations: readonly Situation[] = [
  ...healthy.map((situation) => ({ ...situation, cause: null })),
  ...broken,
]
