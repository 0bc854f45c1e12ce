/** The commands on a page of the docs. A test runs them, and `npm run demo` the README's. */

export interface PageCommand {
  /** As it's written, with its comment. */
  readonly line: string
  /** What the page shows after it. Null if it's not in a `console` block. */
  readonly output: string | null
}

/** Finds the lines of `sh` and `console` blocks, and the complete commands in prose and tables. */
export function findCommands(page: string): PageCommand[] {
  return [...page.matchAll(/^```(\w*)\n(.*?)^```$|`([^`\n]+)`/gms)].flatMap(
    ([, language, block = '', inline]) => {
      if (language === 'console') return parseSession(block)
      if (language === 'sh') return block.trimEnd().split('\n').map(withoutOutput)
      return inline !== undefined && isComplete(inline) ? [withoutOutput(inline)] : []
    },
  )
}

function parseSession(block: string): PageCommand[] {
  return block
    .split(/^\$ /m)
    .slice(1)
    .map((step) => {
      const [line = '', ...output] = step.split('\n')
      return { line, output: output.join('\n') }
    })
}

const withoutOutput = (line: string): PageCommand => ({ line, output: null })

/** `jackdaw consume` only names a command, and `jackdaw produce TOPIC` has a placeholder. */
const isComplete = (code: string): boolean =>
  /^jackdaw \S+ \S/.test(code) && !/ [A-Z]{2,}\b/.test(code)
