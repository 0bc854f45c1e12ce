// @module-tag slow-file
/**
 * Combines each phrase that only looks, or previews, with the options of other rows, and runs what
 * Jackdaw suggests. The judge is the cluster, whose state must stay the same.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { correct } from '../../../src/cli/program/guesses/correct.ts'
import { flags } from '../../../src/cli/program/guesses/flags.ts'
import { listPatterns, listWords } from '../../../src/cli/program/guesses/match-phrase.ts'
import { configFlags, type Phrase, phrases } from '../../../src/cli/program/guesses/phrases.ts'
import { fill } from '../../../src/cli/program/guesses/placeholders.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { SeededRandom } from '../../sim/random.ts'
import { samples } from '../../support/guess-samples.ts'
import { newSession, type Session } from '../session.ts'

const seeds = Number(process.env.JACKDAW_GUESS_SEEDS ?? 1)
/** For each phrase and seed. Most combinations lead to no command, and cost almost nothing. */
const linesPerPhrase = 60
const runsPerPhrase = 3

const looks =
  /^(topics (list|describe)|consume |console-consumer|find|lag|groups (list|reset)|configs --describe|get-offsets|status|redrive|export|why|schemas( show|$)|clusters$|cluster )/
/** The verb of such a line asks for a change. In the last kind, `--delete` is the only verb. */
const asksForChange =
  /\b(consumer?|subscribe)\b|(^| )-G |^groups? reset|^(topics?|groups?|cg|consumers|consumergroups?) (orders|billing) (-t orders )?--(delete|alter)/
/** So does a noun without a verb that gets a value, as in `topics config orders --ttl 1d`. */
const setsValue = new RegExp(
  `\\b(config\\w*|settings?|properties|retention) orders .*(${configFlags.map(([typed]) => typed.split(' ')[0]).join('|')})\\b`,
)
const isEndless = /--watch|--until-lag/
/** These would lead to another cluster or registry. */
const isElsewhere = /ADDRESS|HOST|URL|^!?-b\b|--profile|--data-dir/

const rowOptions = Object.values(flags)
  .flat()
  .filter(([typed]) => !isElsewhere.test(typed))
  .map(([typed]) => typed.replace('!', '').split(' '))

let session: Session
let riskyOptions: string[]

beforeAll(async () => {
  session = newSession()
  const settings = join(session.folder, 'group.properties')
  writeFileSync(settings, 'group.id=billing\n')
  riskyOptions = [
    ...['-g billing', '-X group.id=billing', `-F ${settings}`, '--execute', '--yes', '-y', '-e'],
    ...['--by 2 --execute', '--to end -e', '--delete', '-t orders --delete', '--alter -p 9'],
  ]
  await succeed(
    'jackdaw topics create orders && seq 10 | jackdaw produce orders && ' +
      'jackdaw groups reset billing --topic orders --to-offset 5 --execute',
  )
})
afterAll(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

const stateCommands = [
  'jackdaw export --all',
  'get-offsets --topic orders --time earliest',
  'get-offsets --topic orders',
  'consumer-groups --describe --all-groups',
]
const readState = async () => (await session.sh(stateCommands.join('; '))).stdout

function makeLine(phrase: Phrase, random: SeededRandom, risky: string | undefined): string[] {
  const words = random.pick(listPatterns(phrase)).map((slot) => random.pick([...listWords(slot)]))
  const name = phrase[1]!.includes('GROUP')
    ? ['billing']
    : phrase[1]!.includes('TOPIC')
      ? ['orders']
      : []
  const others = Array.from({ length: risky === undefined ? 1 + random.below(2) : 0 }, () => {
    const [names = '', forms] = random.pick(rowOptions)
    const value = forms === undefined ? [] : [fill(random.pick(forms.split('|')), samples)]
    return [random.pick(names.split('|')), ...value]
  })
  return [
    ...words.filter((word) => !word.startsWith('-')),
    ...name,
    ...(risky?.split(' ') ?? []),
    ...others.flat(),
    ...words.filter((word) => word.startsWith('-')),
  ]
}

/** Each command with the line that led to it. */
async function suggest(lines: readonly string[][]): Promise<Map<string, string>> {
  const found = new Map<string, string>()
  for (const words of lines) {
    const typed = words.join(' ')
    if (asksForChange.test(`${typed} `) || setsValue.test(typed)) continue
    const command = (await correct(words, scriptedMachine()))?.command
    if (command && !isEndless.test(command) && !/ (-b|--bootstrap-server|--cluster) /.test(command))
      found.set(command, typed)
  }
  return found
}

const bound = (command: string) =>
  command.replace(/^jackdaw (consume \S+|console-consumer)(?!.* --timeout )/, '$& --timeout 1s')

test.for(Array.from({ length: seeds }, (_, seed) => seed))(
  'no suggestion for a verb that only looks changes the cluster, with seed %i',
  { timeout: 600_000 },
  async (seed) => {
    const random = new SeededRandom(seed)
    const before = await readState()
    expect(before).toMatch(/orders:0:10\n[\s\S]*billing +orders +0 +5 /)
    const done = new Set<string>()
    for (const phrase of phrases.filter(([, ours]) => looks.test(ours ?? ''))) {
      const risky = await suggest(riskyOptions.map((option) => makeLine(phrase, random, option)))
      const others = await suggest(
        Array.from({ length: linesPerPhrase }, () => makeLine(phrase, random, undefined)),
      )
      const chosen = [...risky, ...[...others].slice(0, runsPerPhrase)].filter(
        ([command]) => !done.has(command),
      )
      if (chosen.length === 0) continue
      for (const [command] of chosen) done.add(command)
      await Promise.all(chosen.map(([command]) => session.sh(bound(command))))
      const story = chosen.map(([command, typed]) => `${typed} → ${command}`).join('\n')
      expect(await readState(), story).toBe(before)
    }
    expect(done.size).toBeGreaterThan(60)
  },
)
