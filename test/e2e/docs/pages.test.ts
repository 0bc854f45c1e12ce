/** Runs the commands of the README and the main guides as written, at an 80-column terminal. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, test } from 'vitest'
import { findCommands } from '../../../scripts/page-commands.ts'
import { projectRoot, which } from '../../support/project.ts'
import { splitSlow } from '../../support/slow.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { openShop } from '../screens/shop.ts'
import { newSession, type Session } from '../session.ts'
import { type Note, pages } from './pages.ts'

const slow = ['docs/tutorial.md', 'docs/guides/topics.md']
const hasTools = hasTerminals && which('bash') !== null && which('jq') !== null

/** These commands omit a figure that misses its deadline, so they're drawn until they have it. */
const hasLateFigures = /^jackdaw (groups|lag|consumer-groups|topics --describe)\b/
const settleMs = 60_000

describe.skipIf(!hasTools)('the commands run (needs bash, jq and `script` of util-linux)', () => {
  for (const { rows, tags } of splitSlow(pages, ({ path }) => slow.includes(path)))
    test.concurrent.for(rows)('in $path', { tags }, async (page, { expect, onTestFinished }) => {
      const commands = findCommands(readFileSync(join(projectRoot, page.path), 'utf8'))
      const isUsed = (part: string) => commands.some(({ line }) => line.includes(part))
      expect(Object.keys(page.notes).filter((part) => !isUsed(part))).toEqual([])

      const session = newSession()
      onTestFinished(() => session.end())
      // `script` runs this shell, whose `pipefail` reports a failure anywhere in a pipe.
      session.env.SHELL = which('bash')!
      // It's about noon there, because a record from before midnight is shown with its date.
      session.env.TZ = `UTC${new Date().getUTCHours() - 12}`
      for (const [name, content] of Object.entries(page.files ?? {})) {
        const path = join(session.folder, name)
        mkdirSync(dirname(path), { recursive: true })
        writeFileSync(path, content)
      }
      if (page.groups !== undefined) {
        const shop = await openShop(session, { groups: page.groups })
        onTestFinished(() => shop.close())
        await shop.startMembers()
      }

      for (const { line, output } of commands) {
        const note: Note =
          Object.entries(page.notes).find(([part]) => line.includes(part))?.[1] ?? {}
        if (note.skip !== undefined) continue
        const deadline = performance.now() + settleMs
        const isCompared = output !== null && !note.isLive
        const normalize = (text: string) => mask(hideVariation(text, note), output!)
        const isUnsettled = (text: string) =>
          isCompared &&
          (note.isAwaited || hasLateFigures.test(line)) &&
          normalize(text) !== normalize(output)
        let screen = await runCommand(session, line, note)
        while (isUnsettled(screen.text) && performance.now() < deadline)
          screen = await runCommand(session, line, note)
        const { code, text } = screen
        expect.soft(code, `$ ${line}\n${text}`).toBe(note.code ?? 0)
        if (isCompared) expect.soft(normalize(text), `$ ${line}\n${text}`).toBe(normalize(output))
      }
    })
})

async function runCommand(session: Session, line: string, { given, typed }: Note) {
  if (given !== undefined) {
    const { code, stderr } = await session.sh(given)
    if (code !== 0) throw new Error(`${given}: ${stderr}`)
  }
  const command = `set -o pipefail; ${await useOwnRegistry(line, session)}`
  return atTerminal(session, command, typed === undefined ? [] : [typed], { columns: 80 })
}

/** A default port may belong to someone else's cluster, so no command may keep an address. */
async function useOwnRegistry(line: string, session: Session): Promise<string> {
  const [before = '', after] = line.split('http://127.0.0.1:8081')
  if (/:(9092|8081)\b/.test(`${before} ${after}`)) throw new Error(`${line} names an address`)
  if (after === undefined) return line
  const { stdout } = await session.sh('jackdaw status --json')
  return `${before}${JSON.parse(stdout).schemaRegistryUrl}${after}`
}

function hideVariation(screen: string, { varies, optional }: Note): string {
  const usual = optional === undefined ? screen : screen.replace(optional, '')
  return varies === undefined ? usual : usual.replace(varies, ' …')
}

const age = /\b\d+(?:ms|[smhd])(?: \d+[smh])?\b/g
const startNotice = /^jackdaw: starting .*?\sin\s\/\S+\n/s

/** Hides what differs between runs: ports, the home, times, IDs and what a group has read first. */
function mask(screen: string, shown: string): string {
  // A page whose cluster is already running shows no notice.
  const masked = screen
    .replace(startNotice, (notice) =>
      startNotice.test(shown) ? `${notice.replace(/:\d+|\/\S+\n/g, '').replace(/\s/g, ' ')}\n` : '',
    )
    .replace(/\d\d:\d\d:\d\d(\.\d{3})?/g, 'TIME')
    .replace(/[\da-f]{8}-[\da-f-]{27}/g, 'UUID')
    .replace(/\bID [\w-]{22}/g, 'ID')
    .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
    .replace(/^\/\S+(?=\/data\/\d)/gm, 'HOME')
  if (!masked.includes(' behind')) return masked
  // The width of an age moves the columns.
  return masked
    .replace(age, 'AGE')
    .replace(/ +/g, ' ')
    .replace(/^ (\d) (\d+|-) (\d+) ([\d,]+) (?:-|AGE)$/gm, (row, partition, offset, end, lag) =>
      Number(end) - (Number(offset) || 0) === Number(lag.replace(',', ''))
        ? `${partition} ends at ${end}`
        : row,
    )
}
