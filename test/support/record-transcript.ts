/**
 * Writes the answers of tools into a transcript. Only answers that differ are replaced, with
 * placeholders for the parts that change in every run. A person should read the result before it is
 * committed.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { escapeLine, withoutClientWarnings, withoutProgress } from './compare-output.ts'
import { parseTranscript } from './parse-transcript.ts'
import type { Finished } from './processes.ts'
import { type ReplayCluster, replay, type Tools } from './replay-transcript.ts'

/** Runs the transcript of a file and rewrites the file. Returns the number of changed answers. */
export async function record(path: string, tools: Tools, cluster: ReplayCluster): Promise<number> {
  const bytes = readFileSync(path)
  const answers = new Map<number, Finished>()
  // Without retries, because an answer that is not recorded yet never matches.
  await replay(parseTranscript(bytes), tools, { ...cluster, isReadLate: false }, (line, finished) =>
    answers.set(line, finished),
  )
  writeFileSync(path, Buffer.from(rewritten(bytes.toString('latin1'), answers), 'latin1'))
  return answers.size
}

/** The text of a transcript with these answers, by the lines of their steps. */
export function rewritten(
  text: string,
  answers: ReadonlyMap<number, Finished>,
  format: (answer: Finished, oldLines: readonly string[]) => string[] = answerLines,
): string {
  const out: string[] = []
  const oldLines: string[] = []
  let answer: Finished | undefined
  const lines = text.replace(/\n+$/, '').split('\n')
  const isAnswer = (line: string) => /^[>![]/.test(line)
  const finish = () => {
    if (answer === undefined) return
    const blanks = []
    while (out.at(-1) === '') blanks.push(out.pop()!)
    out.push(...format(answer, oldLines.splice(0)), ...blanks)
    answer = undefined
  }
  for (const [index, line] of lines.entries()) {
    if (/^[$&@#]/.test(line)) finish()
    const isReplaced = isAnswer(line) && answer !== undefined
    ;(isReplaced ? oldLines : out).push(line)
    answer = answers.get(index + 1) ?? answer
  }
  finish()
  return `${out.join('\n')}\n`
}

function answerLines({ stdout, stderr, code }: Finished): string[] {
  return [
    ...shownStream('>', withoutProgress(stdout.toString('latin1'))),
    ...shownStream('!', withoutClientWarnings(stderr.toString('latin1'))),
    ...(code === 0 ? [] : [`[${code}]`]),
  ]
}

function shownStream(mark: string, text: string): string[] {
  const lines = text.split('\n')
  const last = lines.pop()!
  const shown = lines.map((line) => shownLine(line))
  if (last !== '') shown.push(`${shownLine(last).replace(/\\$/, '')}\\c`)
  return withoutHelp(withoutStacks(shown)).map((line) => (line === '' ? mark : `${mark} ${line}`))
}

/** The patterns with their placeholders. The first one that matches at a position is used. */
const patterns: readonly [pattern: RegExp, placeholder: string][] = [
  [/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}/, '<log-time>'],
  [/\d{4}-\d\d-\d\dT\d\d:\d\d/, '<word>'],
  [/[\w+/]{86}==/, '<word>'],
  [/[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/, '<uuid4>'],
  [/127\.0\.0\.1:\d{4,5}|localhost:\d{5}/, '<host:port>'],
  [/(?<![\w.-])(?=[\w-]*[A-Z])(?=[\w-]*[a-z])(?=[\w-]*\d)[\w-]{22}(?![\w.-])/, '<uuid>'],
  [/(?<!\d)1[789]\d{11}(?!\d)/, '<timestamp>'],
  [/\/tmp\/[^\s",]+/, '<path>'],
]

const anyPattern = new RegExp(patterns.map(([pattern]) => `(${pattern.source})`).join('|'), 'g')

function shownLine(line: string): string {
  return escapeLine(line).replace(anyPattern, (whole, ...groups: unknown[]) => {
    const at = groups.slice(0, patterns.length).findIndex((group) => group !== undefined)
    return patterns[at]?.[1] ?? whole
  })
}

function withoutStacks(lines: readonly string[]): string[] {
  const isOfStack = (line: string) =>
    /^(?:[ \t]+(?:at|\.\.\.) |[ \t]*Suppressed: |Caused by: )/.test(line)
  return lines.flatMap((line, index) => {
    if (!isOfStack(line)) return [line]
    return index > 0 && isOfStack(lines[index - 1]!) ? [] : ['<stack>']
  })
}

/** Replaces a tool's help by `<help>`, because Jackdaw's help has other texts. */
function withoutHelp(lines: readonly string[]): string[] {
  const start = lines.findIndex((line) =>
    /^(?:Option +(?:\(\* = required\) +)?Description|usage: )/.test(line),
  )
  return start === -1 ? [...lines] : [...lines.slice(0, start), '<help>']
}
