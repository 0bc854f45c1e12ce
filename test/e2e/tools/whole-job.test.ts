/** Exit code 0 means that the whole job was done, for every kind of caller and cluster. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { optionalRows } from '../../support/optional-rows.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'
import { untilEnd } from '../waits.ts'

let session: Session
let address: string
let names = 0

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

const write = (name: string, text: string) => writeFileSync(join(session.folder, name), text)
const splitLines = (text: string) => text.split('\n').filter((line) => line !== '')
const readStored = async (topic: string) =>
  splitLines(await run(`jackdaw consume ${topic} -e --output plain`))

async function sumCommits(group: string): Promise<number> {
  const { stdout } = await session.sh(`jackdaw lag ${group} --json`)
  const partitions: { currentOffset: number | null }[] =
    JSON.parse(stdout || '[]')[0]?.partitions ?? []
  return partitions.reduce((sum, { currentOffset }) => sum + (currentOffset ?? 0), 0)
}

beforeAll(async () => {
  session = newSession()
  await run('seq 10 | jackdaw produce ten')
  address = (await session.status()).brokers[0]!.address!
  await run(`jackdaw clusters add prod ${address}`)
  write('lines.txt', `first\n${'x'.repeat(3000)}\n`)
})
afterAll(() => session.end())

const targets = {
  local: () => '',
  profile: () => '--cluster prod',
  address: () => `--bootstrap-server ${address}`,
}
const places = ['script', ...optionalRows('script', hasTerminals, ['terminal'])]
const callers = (['local', 'profile', 'address'] as const).flatMap((target) =>
  places.map((place) => ({ target, place })),
)

describe.each(callers)('with the $target cluster in a $place', ({ target, place }) => {
  const isKafkaScript = target === 'address' && place === 'script'
  async function call(command: string, redirection = ''): Promise<number> {
    const line = `jackdaw ${command} ${targets[target]()} ${redirection}`
    return (await (place === 'script' ? session.sh(line) : atTerminal(session, line))).code
  }

  test('a rejected record fails both producers, except in a script for Kafka', async () => {
    const [own, kafkas] = [`own${names++}`, `kafkas${names++}`]
    await run(`jackdaw topics create ${own} ${kafkas} -p 1 -c max.message.bytes=1000`)
    const codes = {
      own: await call(`produce ${own}`, '< lines.txt'),
      kafkas: await call(`console-producer --topic ${kafkas} --batch-size 0`, '< lines.txt'),
    }
    expect(codes).toEqual({ own: 1, kafkas: isKafkaScript ? 0 : 1 })
    expect([await readStored(own), await readStored(kafkas)]).toEqual([[], ['first']])
  })

  test('a filter commits for --group, but not for a group in a settings file', async () => {
    const [named, inFile] = [`named${names++}`, `file${names++}`]
    write('app.properties', `group.id=${inFile}\n`)
    const codes = [
      await call(
        `console-consumer --topic ten --from-beginning --max-messages 3 --group ${inFile}`,
      ),
      await call('consume ten -e --grep nothing --command-config app.properties'),
      await call(`consume ten -e --grep nothing -g ${named}`),
    ]
    expect(codes).toEqual([0, 0, 0])
    expect([await sumCommits(inFile), await sumCommits(named)]).toEqual([3, 10])
  })
})

test('a search starts at the offsets of the group in its settings file, and says so', async () => {
  await run('jackdaw consume ten -g app --from-beginning -n 7')
  write('start.properties', 'group.id=app\n')
  const said = await session.sh(
    'jackdaw consume ten -e --grep . --output plain --command-config start.properties',
  )
  expect(said).toMatchObject({ code: 0, stdout: '8\n9\n10\n' })
  expect(said.stderr).toContain('nothing is committed')
})

describe('a dump that is blocked by its reader', () => {
  const total = 60_000
  /** `meanwhile` runs after the first record, while most of the topic hasn't been fetched. */
  async function dump(meanwhile: (topic: string) => string, options = '') {
    const topic = `dump${names++}`
    await run(
      `jackdaw topics create ${topic} -p 1 && seq -f '%0200g' ${total} | jackdaw produce ${topic}`,
    )
    const { stdout, stderr } = await session.sh(
      `{ jackdaw consume ${topic} -e --output plain ${options}; echo $? > code; } | ` +
        `{ read first; { ${meanwhile(topic)}; } > /dev/null 2>&1; wc -l; }`,
    )
    const code = Number(readFileSync(join(session.folder, 'code'), 'utf8'))
    return { code, printed: Number(stdout) + 1, stderr }
  }

  test('names the offsets that were deleted meanwhile', async () => {
    const { code, printed, stderr } = await dump(
      (topic) => `jackdaw delete-records --topic ${topic} --yes`,
    )
    expect(code).toBe(1)
    expect(stderr).toContain(`skipped offsets ${printed} to ${total - 1} of partition 0`)
  })

  test('ends when its topic is deleted', async () => {
    const { code, printed, stderr } = await dump((topic) => `jackdaw topics delete ${topic}`)
    expect(code).toBe(1)
    expect(stderr).toContain('was deleted while it was being read')
    expect(stderr).toContain(`not read: offsets ${printed} to ${total - 1} of partition 0`)
  })

  test('names what it has not read when its broker stops', async () => {
    const { code, printed, stderr } = await dump(() => 'jackdaw stop', '--timeout-ms 3000')
    await run('jackdaw start')
    expect(code).toBe(1)
    expect(stderr).toContain(`not read: offsets ${printed} to ${total - 1} of partition 0`)
  })
})

test('a member that shares its group names the partition that it left to the other', async () => {
  await run(
    'jackdaw topics create shared -p 2 && seq 5 | jackdaw produce shared -p 0 && seq 5 | jackdaw produce shared -p 1',
  )
  const other = session.start(
    'exec jackdaw consume shared -g pair --from-beginning --command-property enable.auto.commit=false --command-property heartbeat.interval.ms=100',
  )
  await other.outputs((text) => text.includes('"offset":4'), 120_000)
  const { code, stdout, stderr } = await session.sh('jackdaw consume shared -g pair -e')
  other.child.kill()
  await other.finished
  expect({ code, printed: splitLines(stdout).length }).toEqual({ code: 1, printed: 5 })
  expect(stderr).toMatch(/left to other members of the group: offsets 0 to 4 of partition [01]/)
})

test('a timeout before a group has assigned the topics of a pattern is a failure', async () => {
  const { code, stderr } = await session.sh(
    "jackdaw consume --include 'te.' -g hasty --from-beginning --timeout-ms 0",
  )
  expect(code).toBe(1)
  expect(stderr).toMatch(/not read: offsets? \d.* of ten/)
})

test('a timeout names the unread partitions beside one that has no leader', async () => {
  const own = newSession()
  onTestFinished(() => own.end())
  await own.sh('jackdaw start --brokers 3 && jackdaw topics create t --replica-assignment 1,2')
  await own.sh('seq 5 | jackdaw produce t -p 0 && jackdaw kill 2')
  const { code, stderr } = await own.sh('jackdaw consume t --from-beginning --timeout-ms 0')
  expect(code).toBe(1)
  expect(stderr).toContain('not read: the end of partition 1 of t')
  expect(stderr).toContain('not read: offsets 0 to 4 of partition 0 of t')
})

test('a reset that jumps over records names them', async () => {
  await run('jackdaw topics create jumped -p 1 && seq 10 | jackdaw produce jumped')
  await run('jackdaw consume jumped -g jumper -e -n 3')
  write('cut.json', '{"version":1,"partitions":[{"topic":"jumped","partition":0,"offset":5}]}')
  await run('jackdaw delete-records --offset-json-file cut.json')
  const { code, stderr } = await session.sh(
    'console-consumer --topic jumped --group jumper --timeout-ms 5000',
  )
  expect(code).toBe(1)
  expect(stderr).toMatch(/(skipped by auto.offset.reset|not read): offsets 5 to 9 of partition 0/)
})

test('a transaction marker is not an unread record', async () => {
  await run('jackdaw topics create marked -p 1')
  await run(
    `jackdaw producer-perf-test --topic marked --num-records 3 --record-size 5 --throughput -1 --transactional-id t --transaction-duration-ms 60000`,
  )
  await untilEnd(session, 'marked', 4)
  const codes = []
  for (const offset of [3, 2]) {
    await run(`jackdaw groups reset at${offset} --topic marked --to-offset ${offset} --yes`)
    codes.push((await session.sh(`jackdaw consume marked -g at${offset} --timeout-ms 0`)).code)
  }
  expect(codes).toEqual([0, 1])
})

test('a named encoding rejects a line that is not in it, even as plain text', async () => {
  const { code, stderr } = await session.sh(
    "printf 'a\\nx\\351\\n' | jackdaw produce strict --input plain --input-encoding utf-8",
  )
  expect(code).toBe(1)
  expect(stderr).toContain('Line 2 is not valid UTF-8')
})

test('a pipeline that gets a signal at any point and runs again misses no record', async () => {
  const total = 30_000
  await run(`jackdaw topics create old -p 2 && seq ${total} | jackdaw produce old`)
  // The signal follows this many bytes of the consumer's output, which has about 3 MB.
  const plans = fc.sample(
    fc.tuple(fc.constantFrom('SIGINT', 'SIGTERM'), fc.integer({ min: 1, max: 2_000_000 })),
    { seed: 7, numRuns: Number(process.env.JACKDAW_SEEDS ?? 4), unbiased: true },
  )
  for (const [signal, afterBytes] of plans) {
    const name = `new${names++}`
    await run(`jackdaw topics create ${name} -p 2`)
    const consumer = session.start(`exec jackdaw consume old -g ${name} -e`)
    const producer = session.start(`exec jackdaw produce ${name}`, { keepStdinOpen: true })
    const sent = { bytes: 0, isSignalled: false }
    producer.child.stdin!.on('error', () => consumer.child.stdout!.destroy())
    consumer.child.stdout!.pipe(producer.child.stdin!)
    consumer.child.stdout!.on('data', ({ length }) => {
      sent.bytes += length
      // Below the pipe's capacity, the producer may still be loading, and read nothing.
      if (sent.isSignalled || sent.bytes < afterBytes + 400_000) return
      sent.isSignalled = true
      for (const { child } of [consumer, producer]) child.kill(signal)
    })
    const [, produced] = await Promise.all([consumer.finished, producer.finished])
    expect(produced.code).toBe(signal === 'SIGINT' ? 130 : 143)
    const first = await readStored(name)
    expect(first.length).toBe(await sumCommits(name))
    await run(`jackdaw consume old -g ${name} -e | jackdaw produce ${name}`)
    expect(new Set(await readStored(name)).size).toBe(total)
  }
})
