// @module-tag slow-file
/**
 * Runs random sequences of healthy commands, and asks `jackdaw why` after each. The judge is a
 * ledger of the records that the readers printed.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ShownFinding } from '../../../src/inspect/why/cause.ts'
import { SeededRandom } from '../../sim/random.ts'
import { end, type Running } from '../../support/processes.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

const seeds = Number(process.env.JACKDAW_SEEDS ?? 1)
const stepCount = 10
const partitionCount = 3

type Finding = Omit<ShownFinding, 'kind'> & { readonly cause: ShownFinding['kind'] }

/** Each command prints the value of every record that it reads. */
type Reader = {
  readonly inGroup: (topic: string, group: string, count?: number) => string
  readonly alone: (topic: string) => string[]
}

let session: Session
let bootstrap: string

const readers: Record<string, Reader> = {
  jackdaw: {
    inGroup: (topic, group, count) =>
      `jackdaw consume ${topic} --group ${group} --from-beginning --consumer-property heartbeat.interval.ms=200${count ? ` -n ${count}` : ''}`,
    alone: (topic) => [
      `jackdaw consume ${topic} --tail 2 -n 2`,
      `jackdaw consume ${topic} --from-beginning -n 3`,
      `jackdaw console-consumer --topic ${topic} --partition 0 --offset earliest --max-messages 1`,
    ],
  },
  kcat: {
    inGroup: (topic, group, count) =>
      `kcat -b ${bootstrap} -G ${group} -qu -X auto.offset.reset=earliest -X heartbeat.interval.ms=200 -X fetch.wait.max.ms=50${count ? ` -c ${count}` : ''} ${topic}`,
    alone: (topic) => [
      `kcat -b ${bootstrap} -C -t ${topic} -o -2 -c 2`,
      `kcat -b ${bootstrap} -C -t ${topic} -o beginning -c 3`,
    ],
  },
}

beforeAll(async () => {
  session = newSession()
  await run('jackdaw start --no-registry')
  bootstrap = (await session.status()).brokers[0]!.address
})
afterAll(() => session.end())

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

/** One topic and one group, with the ledger of what the group has read. */
class Story {
  readonly topic: string
  readonly group: string
  readonly #reader: Reader
  readonly #steps: string[] = []
  readonly #read: string[] = []
  readonly #members: Running[] = []
  #written = 0
  /** The records that the group has read since its last reset. */
  #position = 0

  constructor(name: string, reader: Reader) {
    this.topic = `orders-${name}`
    this.group = `billing-${name}`
    this.#reader = reader
  }

  get memberCount(): number {
    return this.#members.length
  }

  run(line: string): Promise<string> {
    this.#steps.push(line)
    return run(line)
  }

  async produce(): Promise<void> {
    const [first, last] = [this.#written + 1, this.#written + 30]
    await this.run(`seq ${first} ${last} | sed 's/.*/&:&/' | jackdaw produce ${this.topic} -K:`)
    this.#written = last
  }

  async read(count: number): Promise<void> {
    if (this.#written - this.#position < count) await this.produce()
    this.#record(await this.run(this.#reader.inGroup(this.topic, this.group, count)))
  }

  async reset(): Promise<void> {
    await this.run(
      `jackdaw groups reset ${this.group} --topic ${this.topic} --to-earliest --execute`,
    )
    this.#position = 0
  }

  async join(): Promise<void> {
    const line = this.#reader.inGroup(this.topic, this.group)
    this.#steps.push(`${line} &`)
    this.#members.push(session.start(`exec ${line}`))
    await session.until(
      `jackdaw consumer-groups --describe --group ${this.group} --state`,
      (state) => new RegExp(`Stable +${this.memberCount}`).test(state),
    )
  }

  async leave(): Promise<void> {
    this.#steps.push('stop the oldest member')
    const member = this.#members.shift()!
    await end(member, 'SIGINT')
    this.#record(String((await member.finished).stdout))
  }

  #record(output: string): void {
    const values = output.split('\n').filter(Boolean)
    this.#read.push(...values)
    this.#position += values.length
  }

  /** Nothing here is stuck or fails, so only two things can be true of a group. */
  async check(asked: string): Promise<void> {
    const { stdout } = await session.sh(`jackdaw why ${asked} --json`)
    const answer: Record<'causes' | 'notes', Finding[]> = JSON.parse(stdout)
    const isOwn = ({ group, topic }: Finding) => group === this.group || topic === this.topic
    // A running member's output isn't in the ledger yet. After a reset, it repeats what was read.
    const hasRepeats =
      new Set(this.#read).size < this.#read.length ||
      (this.memberCount > 0 && this.#position < this.#read.length)
    const isIdle = ({ cause }: Finding) =>
      this.memberCount === 0 && (cause === 'no-member' || cause === 'no-group')
    const isBlame = ({ cause, candidates }: Finding) =>
      cause === 'fails-on-record' ||
      (cause === 'read-twice' && !hasRepeats) ||
      (cause === 'no-member' && candidates.length > 0)
    // kcat can't be told from a stuck application, so a note may give both possibilities.
    const isAboutKcat = ({ evidence }: Finding) =>
      this.#reader === readers.kcat && evidence.some((text) => text.includes("If it's kcat"))
    const untrue = [
      ...answer.causes.filter((finding) => !isIdle(finding) || isBlame(finding)),
      ...answer.notes.filter((note) => isBlame(note) && !isAboutKcat(note)),
    ]
    expect(untrue.filter(isOwn), [...this.#steps, `jackdaw why ${asked}`].join('\n')).toEqual([])
  }

  async close(): Promise<void> {
    while (this.memberCount > 0) await this.leave()
  }
}

async function play(name: string, reader: Reader, work: (story: Story) => Promise<void>) {
  const story = new Story(name, reader)
  await story.run(`jackdaw topics create ${story.topic} --partitions ${partitionCount}`)
  await story.produce()
  await work(story).finally(() => story.close())
}

const names = Object.keys(readers)
const lacksKcat = which('kcat') === null

test.for(names)(
  '%s reads one record three times, and then the tail without a group',
  async (name, { skip }) => {
    skip(name === 'kcat' && lacksKcat, 'it requires kcat')
    await play(`peek-${name}`, readers[name]!, async (story) => {
      for (let run = 0; run < 3; run++) await story.read(1)
      await story.check(story.topic)
      await story.read(27)
      await story.run(readers[name]!.alone(story.topic)[0]!)
      await story.check(story.group)
      await story.check('')
    })
  },
)

const cases = names.flatMap((name) =>
  [false, true].flatMap((hasMembers) =>
    Array.from({ length: seeds }, (_, seed) => ({ name, hasMembers, seed })),
  ),
)

test.for(cases)(
  'why agrees with the ledger of $name (members that stay: $hasMembers, seed $seed)',
  async ({ name, hasMembers, seed }, { skip }) => {
    skip(name === 'kcat' && lacksKcat, 'it requires kcat')
    await play(`${name}-${hasMembers}-${seed}`, readers[name]!, async (story) => {
      const random = new SeededRandom(seed * 4 + names.indexOf(name) * 2 + Number(hasMembers))
      const { topic, group } = story
      const readAlone = () => story.run(random.pick(readers[name]!.alone(topic)))
      const read = () => story.read(random.pick([1, 1, 2, 7, 30]))
      await read()
      for (let step = 0; step < stepCount; step++) {
        const isEmpty = story.memberCount === 0
        const join = () => story.join()
        await random.pick<() => Promise<unknown>>([
          () => story.produce(),
          () => story.run(`jackdaw find ${topic} ${1 + random.below(30)}`),
          readAlone,
          readAlone,
          ...(isEmpty
            ? [read, read, read, () => story.reset()]
            : [() => story.leave(), () => story.leave()]),
          ...(hasMembers && story.memberCount < 3 ? Array(isEmpty ? 8 : 3).fill(join) : []),
        ])()
        await story.check(random.pick([topic, group, '']))
      }
    })
  },
)
