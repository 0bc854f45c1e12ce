/**
 * The everyday screens at 80 columns. The text files beside this one are what a person sees, with
 * `#` for each figure that differs between runs. `JACKDAW_RECORD=1` writes them again.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import stringWidth from 'string-width'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'
import { long, openShop } from './shop.ts'

const columns = 80
const isRecording = process.env.JACKDAW_RECORD === '1'
/** How long a cluster may take to reach the state that a screen shows. */
const settleMs = 90_000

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

  async function render(line: string): Promise<string> {
    const { text, code } = await atTerminal(session, `jackdaw ${line}`, [], { columns })
    const tooWide = text.split('\n').filter((row) => stringWidth(row) > columns && !mayBeWide(row))
    expect(tooWide, line).toEqual([])
    const screen = mask(text.replaceAll(session.home, '~/.local/share/jackdaw'))
    return `$ jackdaw ${line}\n${screen}${code === 0 ? '' : `[exit code ${code}]\n`}`
  }

  /**
   * Leaders, members and figures with a deadline settle in their own time, so a screen is drawn
   * until it has. A line that changes something is in `once`.
   */
  async function check(file: string, lines: readonly string[], { once = false } = {}) {
    const path = new URL(file, import.meta.url)
    const recorded = isRecording ? [] : readFileSync(path, 'utf8').split(/\n(?=\$ jackdaw )/)
    const deadline = performance.now() + settleMs
    const screens: string[] = []
    for (const [index, line] of lines.entries()) {
      let [expected, screen] = [recorded[index], await render(line)]
      while (!once && screen !== expected && performance.now() < deadline) {
        if (isRecording) expected = screen
        screen = await render(line)
      }
      screens.push(screen)
    }
    if (isRecording) writeFileSync(path, screens.join('\n'))
    expect(screens.join('\n')).toBe(readFileSync(path, 'utf8'))
  }

  const waitForMembers = () =>
    session.until(
      'jackdaw lag --state --json',
      (json) =>
        json.match(/"state":"Stable"/g)?.length === 5 &&
        json.match(/"memberCount":3/g)?.length === 2,
    )

  test('of a healthy cluster match healthy.txt', () =>
    check('healthy.txt', [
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
    await check('groups.txt', [
      'groups',
      'lag',
      'lag orders',
      'lag billing',
      'lag warehouse-sync',
      'lag fraud-detector',
      'lag sessionizer',
      'lag sessionizer --members',
      'consumer-groups --describe --group fraud-detector',
      'lag warehouse-sync --max-lag 100',
      'groups reset billing --to-earliest',
      'groups reset warehouse-sync --to-latest',
      'groups reset audit --topic orders --to-offset 3000',
    ])
  })

  test('of mistakes match mistakes.txt', () =>
    check('mistakes.txt', [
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
      'groups delete shipping',
      'groups reset shipping --to-latest',
      'groups reset billing',
      'topics alter orders -p 2',
      'topics alter orders -c retention.bytes=1GB',
      'topics alter orders -c ,',
    ]))

  test('of changes match changes.txt', () =>
    check(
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
    await until(async () => expect(await render('topics describe orders')).toContain('is offline'))
    await waitForMembers()
    await check('broker-down.txt', [
      'topics',
      'topics describe orders',
      'topics describe metrics.cpu',
      'topics describe --unavailable-partitions',
      "topics describe '__.*|orders' --under-replicated-partitions",
      'status',
      'groups',
      'lag',
      'lag cpu-dashboard',
    ])
  })
})

/** Only a line with nothing but a name or a command may be too wide. */
const mayBeWide = (row: string): boolean => /^ *(\S+|"?jackdaw [^:]*)$/.test(row)

const hide = (text: string): string => text.replace(/[\w-]/g, '#')

/** Keeps the widths, so that columns stay aligned. */
function mask(screen: string): string {
  const hideDigits = (text: string) => text.replace(/\d/g, '#')
  return screen
    .replace(/(?<=127\.0\.0\.1:)\d+|(?<=\bID |cluster )[\w-]{22}\b/g, hide)
    .replace(/(?<=-\d-)[\da-f-]{36}/g, hide)
    .replace(/(\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\d|(?<=controller )\d/g, hideDigits)
    .replace(/ *\d+(\.\d)? (B|KiB|MiB)\+?(?=$| {2})/gm, (size) =>
      / 0 B/.test(size)
        ? size
        : size.replace(/ *[\d.]+ \w+(\+?)/, (_, plus) => `#${plus}`.padStart(size.length)),
    )
    .replace(/(?<=(replicas|records,) )[\d.]+ \w+B/g, '#')
    .replace(/(?<=^__consumer_offsets +\d+ +(\d+ +)?) *≤[\d,]+/gm, (count) =>
      '≤#'.padStart(count.length),
    )
    .replace(/^(BROKER .*LAG) +PID/m, '$1  PID')
    .replace(
      /(?<=^ +\d {2}(?:running|stopped))( +[\d,]+)( +[\d,]+)( +[\d,]+)( +[\d,-]+) +[\d-]+/gm,
      (_, ...counts) =>
        `${counts
          .slice(0, 4)
          .map((text) => '#'.padStart(text.length))
          .join('')}    #`,
    )
}
