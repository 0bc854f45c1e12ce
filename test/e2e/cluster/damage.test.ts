/** Real brokers that start with a damaged file. Each test follows the advice that it gets. */
import { cpSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { parseProperties } from '../../../src/base/properties.ts'
import { withProperty } from '../../../src/cluster/settings/file.ts'
import { connect } from '../../support/one-broker.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { ends, TransactionalProducer } from '../../support/transactional-producer.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

const metadata = 'data/1/__cluster_metadata-0'
const inHome = (path: string) => join(session.home, path)

async function run(line: string) {
  const said = await session.sh(line)
  expect(said.code, `${line}: ${said.stderr}`).toBe(0)
  return said
}

async function fill(brokers: number): Promise<void> {
  await run(`jackdaw start --brokers ${brokers} --no-registry`)
  await run(`topics --create --topic t --partitions 1 --replication-factor ${brokers}`)
  await run('seq 100 | console-producer --topic t')
  await waitUntilWhole()
}

/** The brokers are paused first, so that none of them reacts to the end of another. */
async function crash(): Promise<void> {
  const { brokers } = await session.status()
  for (const { pid } of brokers) process.kill(pid!, 'SIGSTOP')
  for (const { pid } of brokers) process.kill(pid!, 'SIGKILL')
  await session.until('jackdaw status', (stdout) => !/running|paused/.test(stdout))
}

async function waitUntilWhole(): Promise<void> {
  await session.until('jackdaw status', (stdout) => /^healthy/m.test(stdout))
  await session.until('get-offsets --topic t', (stdout) => stdout === 't:0:100\n')
}

test('the other replicas refill the broker that stopped last without its copy', {
  tags: 'slow',
}, async () => {
  await fill(3)
  await run('jackdaw stop')
  const ids = [1, 2, 3]
  cpSync(inHome('data'), inHome('saved'), { recursive: true })
  for (const id of ids) {
    rmSync(inHome('data'), { recursive: true })
    cpSync(inHome('saved'), inHome('data'), { recursive: true })
    rmSync(inHome(`data/${id}/t-0`), { recursive: true })
    await run('jackdaw start')
    await waitUntilWhole()
    const repair = `t-0 on broker ${id}: refilled from the other replicas`
    await session.until('jackdaw status', (stdout) => stdout.includes(repair))
    await run('jackdaw status')
    await run('jackdaw stop')
  }
})

test('after a crash, a partition names the absent broker and can continue without it', {
  tags: 'slow',
}, async () => {
  await fill(3)
  await crash()
  const awaited = /1 partition is waiting for broker 1, .* with "(jackdaw leader-election .*?)"/
  await run('jackdaw start 2 3')
  await session.until('topics --describe --topic t', (stdout) => /Leader: none/.test(stdout))
  expect((await run('jackdaw start 2 3')).stderr).toMatch(awaited)
  expect((await session.sh('jackdaw why t')).stdout).toContain('waiting for broker 1')
  const [, command] = awaited.exec((await session.sh('jackdaw status')).stdout)!
  await run(command!)
  await session.until('get-offsets --topic t', (stdout) => stdout === 't:0:100\n')
})

test('a start without the only in-sync replica announces the unclean election that a topic allows', {
  tags: 'slow',
}, async () => {
  await run('jackdaw start --brokers 3 --no-registry')
  await run('topics --create --topic waits --replica-assignment 2:3')
  await run(
    'topics --create --topic t --replica-assignment 2:3 --config unclean.leader.election.enable=true',
  )
  await run('jackdaw stop 3 && jackdaw produce t last && jackdaw stop')
  // A new controller gives each broker this long to appear.
  const { stderr } = await run('jackdaw start 1 3 --override broker.session.timeout.ms=600000')
  expect(stderr).toContain('1 partition is waiting for broker 2')
  expect(stderr).toMatch(/1 partition of t will elect a replica .* only broker 2 has are then lost/)
  await run(/Run "([^"]*)" at once/.exec(stderr)![1]!)
  expect((await run('jackdaw consume t --to end --output plain')).stdout).toBe('last\n')
})

test('after a crash, a broker whose disk was wiped gets the records of the others', {
  tags: 'slow',
}, async () => {
  await fill(3)
  await crash()
  rmSync(inHome('data/1'), { recursive: true })
  await run('jackdaw start')
  await waitUntilWhole()
})

test('a sole broker refuses a damaged metadata log after a crash, and keeps its bytes', {
  tags: 'slow',
}, async () => {
  await fill(1)
  await crash()
  const path = inHome(`${metadata}/00000000000000000000.log`)
  const whole = readFileSync(path)
  const damaged = Buffer.from(whole)
  damaged[1200]! ^= 1
  writeFileSync(path, damaged)
  const { code, stderr } = await session.sh('jackdaw start')
  expect(code).toBe(1)
  expect(stderr).toMatch(/configurations are lost\. Restore .* from a backup/)
  expect(readFileSync(path).equals(damaged)).toBe(true)
  expect((await session.sh('jackdaw status')).stdout).toMatch(/broker 1 exited: .*are lost/)
  writeFileSync(path, whole)
  await run('jackdaw start')
  await waitUntilWhole()
})

test('a sole broker continues with the metadata before the damage if told to', {
  tags: 'slow',
}, async () => {
  await fill(1)
  const path = inHome(`${metadata}/00000000000000000000.log`)
  const { length } = readFileSync(path)
  await run('jackdaw produce later a && jackdaw stop')
  truncateSync(path, length + 5)
  const { stderr } = await session.sh('jackdaw start')
  const [, names] = /or remove (.*) from it to continue/.exec(stderr)!
  for (const name of names!.split(' and ')) rmSync(inHome(`data/1/${name}`))
  await run('jackdaw start')
  await session.until('get-offsets --topic t', (stdout) => stdout === 't:0:100\n')
  expect((await run('topics --list && ls "$JACKDAW_HOME/data/1"')).stdout).toMatch(
    /^t\n.*later-0\S+-stray/s,
  )
})

test('a consumer names a corrupt replica, which the others refill once it is moved away', async () => {
  await fill(3)
  const [, leader] = /Leader: (\d)/.exec((await run('topics --describe --topic t')).stdout)!
  const path = inHome(`data/${leader}/t-0/00000000000000000000.log`)
  const bytes = readFileSync(path)
  bytes[70]! ^= 1
  writeFileSync(path, bytes)
  const consume = 'jackdaw consume t --from-beginning --to end'
  const { stderr } = await session.sh(consume)
  expect(stderr).toMatch(new RegExp(`t-0 on broker ${leader}, offset 0: .* move t-0 out of`))
  await run(`jackdaw stop ${leader}`)
  renameSync(inHome(`data/${leader}/t-0`), inHome('moved'))
  await run('jackdaw start')
  await waitUntilWhole()
  await run('leader-election --election-type preferred --all-topic-partitions')
  expect((await run(`${consume} | wc -l`)).stdout.trim()).toBe('100')
  expect(readFileSync(path)[70]).toBe(bytes[70]! ^ 1)
})

test('why unblocks a partition that has lost its last commit marker', {
  tags: 'slow',
}, async () => {
  await fill(1)
  const path = inHome('data/1/t-0/00000000000000000000.log')
  const connection = await connect((await session.status()).brokers[0]!.address!)
  const producer = new TransactionalProducer(connection, 'pay')
  await producer.init()
  await producer.send('t', 0, 'a')
  const { length } = readFileSync(path)
  await producer.end(true)
  await session.until('transactions list', (stdout) => stdout.includes('CompleteCommit'))
  connection.close()
  await crash()
  truncateSync(path, length)
  await run('jackdaw start && jackdaw status --dismiss-losses')
  const said = await session.until('jackdaw why t', (stdout) => stdout.includes('never time out'))
  await run(/jackdaw transactions abort .*/.exec(said)![0])
  const again = await connect((await session.status()).brokers[0]!.address!)
  await retryUntil(
    () => ends(again, 't', 0),
    ({ stable }) => stable === 102n,
  )
  again.close()
})

test('a sole broker starts without quorum-state or its properties, but not with empty ones', {
  tags: 'slow',
}, async () => {
  await fill(1)
  await run('jackdaw stop && jackdaw start && jackdaw stop')
  rmSync(inHome(`${metadata}/quorum-state`))
  writeFileSync(inHome('broker-1.properties'), '')
  expect((await session.sh('jackdaw start')).stderr).toContain('broker-1.properties is empty')
  rmSync(inHome('broker-1.properties'))
  await run('jackdaw start --no-registry')
  await waitUntilWhole()
})

test('a sole broker starts afresh if only hidden files are left in its directory', {
  tags: 'slow',
}, async () => {
  await fill(1)
  await run('jackdaw stop && rm -r "$JACKDAW_HOME"/data/1/* && jackdaw start')
  expect((await run('topics --list && jackdaw status')).stdout).toMatch(/healthy.* 0 partitions/)
})

test('a broker with truncated properties starts with an edited copy from another broker', {
  tags: 'slow',
}, async () => {
  await fill(3)
  await run('jackdaw stop')
  const path = inHome('broker-2.properties')
  const own = parseProperties(readFileSync(path, 'utf8'))
  truncateSync(path, '# Broker 2'.length)
  const { stderr } = await session.sh('jackdaw start')
  const [, names] = /copy another broker's file and change (.*?)\. If/.exec(stderr)!
  let copy = readFileSync(inHome('broker-1.properties'), 'utf8')
  for (const name of names!.split(/, | and /)) copy = withProperty(copy, name, own.get(name)!)
  writeFileSync(path, copy)
  await run('jackdaw start')
  await waitUntilWhole()
})

test('a controller that refuses its metadata log rejoins once its directory is moved away', {
  tags: 'slow',
}, async () => {
  await fill(3)
  await run('topics --create --topic single --replica-assignment 1 && jackdaw produce single a')
  // The other two are only a majority if both have every committed record. This commit needs both.
  await run('jackdaw stop 1 && configs --alter --topic t --add-config retention.ms=-1')
  await run('jackdaw stop')
  // Without this file, as after an upgrade, the node can't tell whether there are other voters.
  rmSync(inHome('data/1/.jackdaw_quorum'))
  const path = inHome(`${metadata}/00000000000000000000.log`)
  truncateSync(path, readFileSync(path).length - 5)
  const { code, stderr } = await session.sh('jackdaw start')
  expect(code).toBe(1)
  expect(stderr).toMatch(/move the whole directory away.* no other replica are lost/)
  renameSync(inHome('data/1'), inHome('moved'))
  await run('jackdaw start')
  await session.until('topics --describe --topic t', (stdout) => /Isr: \d,\d,\d/.test(stdout))
  expect((await run('get-offsets --topic t')).stdout).toBe('t:0:100\n')
  const loss = 'single-0 on broker 1: any records from offset 0 on are lost'
  await session.until('jackdaw status', (stdout) => stdout.includes(loss))
  await run('jackdaw status --dismiss-losses')
  await waitUntilWhole()
})

test('a loss fails status and why until it is dismissed, and its records can be restored', async () => {
  await fill(1)
  await crash()
  writeFileSync(inHome('data/1/t-0/partition.metadata'), '')
  const loss = /t-0 on broker 1: records in offsets 0 to 99 are lost: .* are in (\S+-stray)/
  const [, stray] = loss.exec((await run('jackdaw start')).stderr)!
  await run('jackdaw stop')
  expect((await run('topics --list')).stderr, 'an automatic start').toMatch(loss)
  expect(await session.sh('jackdaw status')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(loss),
  })
  expect(await session.sh('jackdaw why t')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('Data was lost.'),
  })
  await run('jackdaw status --dismiss-losses && jackdaw stop')
  cpSync(inHome('data/1/t-0/partition.metadata'), join(stray!, 'partition.metadata'))
  rmSync(inHome('data/1/t-0'), { recursive: true })
  renameSync(stray!, inHome('data/1/t-0'))
  await run('jackdaw start')
  await waitUntilWhole()
})

test.each([
  ['is empty', () => ''],
  ['has another directory ID', (text: string) => text.replace(/(?<=directory\.id=).{4}/, 'AAAA')],
])(
  'a sole broker whose meta.properties %s prints the lines to restore',
  { tags: 'slow' },
  async (_, damage) => {
    await fill(1)
    await run('jackdaw stop')
    const path = inHome('data/1/meta.properties')
    let text = damage(readFileSync(path, 'utf8'))
    writeFileSync(path, text)
    const { code, stderr } = await session.sh('jackdaw start')
    expect(code).toBe(1)
    for (const [, name, value] of stderr.matchAll(/"([a-z.]+)=(\S+)"/g)) {
      text = withProperty(text, name!, value!)
    }
    writeFileSync(path, text)
    expect((await run('jackdaw start')).stderr).not.toContain('lost')
    await waitUntilWhole()
  },
)

/** Flips a bit in the second batch of a stopped broker's partition. */
function flipBit(partition: string, { byte, bit }: { byte: number; bit: number }): void {
  const path = inHome(`data/1/${partition}/00000000000000000000.log`)
  const bytes = readFileSync(path)
  bytes[12 + bytes.readInt32BE(8) + byte]! ^= bit
  writeFileSync(path, bytes)
}

test('consume fails at a damaged batch, and can go on after it', async () => {
  await run('jackdaw start --no-registry')
  for (const topic of ['offset', 'value']) {
    await run(`for batch in 1 2 3; do seq 3 | jackdaw produce ${topic}; done`)
  }
  await run('jackdaw stop')
  flipBit('offset-0', { byte: 6, bit: 4 })
  flipBit('value-0', { byte: 70, bit: 1 })
  await run('jackdaw start')
  const consume = (words: string) => session.sh(`jackdaw consume ${words} --to end -q -f '%o '`)
  expect(await consume('offset')).toMatchObject({
    code: 1,
    stdout: '0 1 2 ',
    stderr: expect.stringContaining('corrupt message when fetching offset 3'),
  })
  expect(await consume('offset -p 0 -o 6')).toMatchObject({ code: 0, stdout: '6 7 8 ' })
  const { code, stdout, stderr } = await consume('value')
  expect({ code, stdout }).toEqual({ code: 1, stdout: '0 1 2 ' })
  const [, next] = /next readable offset is (\d+)/.exec(stderr)!
  expect(await consume(`value -p 0 -o ${next}`)).toMatchObject({ code: 0, stdout: '6 7 8 ' })
})

/** Flips the bit that makes 803 of a commit of 291. */
function damageCommit(brokerId: number): void {
  const path = inHome(`data/${brokerId}/__consumer_offsets-0/00000000000000000000.log`)
  const bytes = readFileSync(path)
  bytes[bytes.indexOf(Buffer.from('0000000000000123', 'hex')) + 6]! ^= 2
  writeFileSync(path, bytes)
}

async function commitOffsets(brokers: number): Promise<void> {
  await run(
    `jackdaw start --brokers ${brokers} --no-registry --override offsets.topic.num.partitions=1`,
  )
  await run('seq 1000 | jackdaw produce t')
  for (const [group, offset] of [
    ['billing', 100],
    ['billing', 291],
    ['audit', 7],
  ]) {
    await run(
      `consumer-groups --group ${group} --topic t --reset-offsets --to-offset ${offset} --execute`,
    )
  }
}

const readNext = async (group: string) =>
  (await run(`jackdaw consume t --group ${group} -n 1 -q -f '%o'`)).stdout

test('a sole broker skips a damaged commit, and reports that once', { tags: 'slow' }, async () => {
  await commitOffsets(1)
  await run('jackdaw stop')
  damageCommit(1)
  await run('jackdaw start')
  expect([await readNext('billing'), await readNext('audit')]).toEqual(['100', '7'])
  expect(await session.sh('jackdaw status')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(
      '__consumer_offsets-0 on broker 1: a damaged batch was skipped',
    ),
  })
  await run('jackdaw status --dismiss-losses && jackdaw stop && jackdaw start')
  expect(await readNext('audit')).toBe('8')
  await run('jackdaw status')
})

/** Does what `status` says about a log that isn't loaded. */
async function moveUnloadedLog(brokerId: number): Promise<void> {
  const advice = /coordinator can't load it .* move (\S+) out of the log directory/
  await session.until('jackdaw status', (stdout) => advice.test(stdout))
  const { code, stdout } = await session.sh('jackdaw status')
  expect(code).toBe(1)
  expect(await session.sh('jackdaw doctor')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("coordinator can't load it"),
  })
  await run(`jackdaw stop ${brokerId}`)
  renameSync(advice.exec(stdout)![1]!, inHome('moved'))
  await run('jackdaw start')
}

test('a coordinator with a damaged commit answers once its replica is refilled', {
  tags: 'slow',
}, async () => {
  await commitOffsets(3)
  const { stdout } = await run('topics --describe --topic __consumer_offsets')
  const preferredId = Number(/Replicas: (\d)/.exec(stdout)![1])
  await run(`jackdaw stop ${preferredId}`)
  damageCommit(preferredId)
  await run('jackdaw start')
  await moveUnloadedLog(preferredId)
  expect(await readNext('billing')).toBe('291')
  await session.until('jackdaw status', (stdout) => /^healthy/m.test(stdout))
})

test('a sole broker with a damaged transaction log goes on without it', {
  tags: 'slow',
}, async () => {
  await run('jackdaw start --no-registry --override transaction.state.log.num.partitions=1')
  const produce =
    'producer-perf-test --topic t --num-records 3 --record-size 1 --throughput -1 --transactional-id tx'
  await run(`${produce} && ${produce} && jackdaw stop`)
  flipBit('__transaction_state-0', { byte: 70, bit: 1 })
  await run('jackdaw start')
  await moveUnloadedLog(1)
  await run(`${produce} && jackdaw status --dismiss-losses && jackdaw status`)
})

test('status names the replaced file that made a broker exit', { tags: 'slow' }, async () => {
  await run('jackdaw start --no-registry')
  const path = inHome('data/1/meta.properties')
  cpSync(path, `${path}.new`)
  renameSync(`${path}.new`, path)
  await session.until('jackdaw status', (stdout) =>
    /broker 1 exited: \S+meta\.properties was deleted, moved or replaced/.test(stdout),
  )
})

test('jackdaw.keep.before only accepts a time', async () => {
  await run('jackdaw start --no-registry')
  const alter = 'configs --alter --entity-type brokers --entity-default --add-config'
  for (const value of ['false', 'none', '1767225600000', '2026-02-30T09:00:00Z']) {
    const { stderr } = await session.sh(`${alter} jackdaw.keep.before=${value}`)
    expect(stderr).toContain('must be a time')
  }
})

test('status and why show jackdaw.keep.before while it keeps expired records', {
  tags: 'slow',
}, async () => {
  await fill(1)
  const setting = 'jackdaw.keep.before=2999-01-01T00:00:00Z'
  await run(`configs --alter --entity-type brokers --entity-default --add-config ${setting}`)
  expect((await run('jackdaw status')).stdout).not.toContain(setting)
  await run('configs --alter --topic t --add-config retention.ms=1')
  const note = `${setting} keeps records of topic t`
  const status = await session.until('jackdaw status', (stdout) => stdout.includes(note))
  expect((await session.sh('jackdaw why t')).stdout).toContain(note)
  await run(/To let them expire, run: (.*)/.exec(status)![1]!)
  await session.until('jackdaw status', (stdout) => !stdout.includes(note))
})

test('a loss is still reported if its report is damaged, and when its broker is removed', {
  tags: 'slow',
}, async () => {
  await run('jackdaw start --brokers 2 --no-registry')
  await run('topics --create --topic t --replica-assignment 2 && jackdaw produce t a')
  await run('jackdaw stop')
  rmSync(inHome('data/2/t-0'), { recursive: true })
  await run('jackdaw start')
  const loss = /t-0 on broker 2: .* lost/
  await session.until('jackdaw status', (stdout) => loss.test(stdout))
  const path = inHome('history/2.jsonl.incidents')
  const report = readFileSync(path, 'utf8')
  writeFileSync(path, report.replace('"loss"', '"moss"'))
  expect(await session.sh('jackdaw status')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('an earlier loss may be missing'),
  })
  writeFileSync(path, report)
  expect((await run('jackdaw broker remove 2')).stderr).toMatch(loss)
})
