/** The session in README.md. `npm run demo` runs it, and a test compares its output. */
export interface Step {
  readonly command: string
  readonly output: string
}

/** The file that the session reads, relative to the project. */
export const sessionFile = 'examples/orders.csv'

export function readmeSession(readme: string): Step[] {
  const session = /^```console\n(.*?)^```$/ms.exec(readme)?.[1]
  if (session === undefined) throw new Error('README.md has no session (```console)')
  return session
    .split(/^\$ /m)
    .slice(1)
    .map((step) => {
      const [command = '', ...output] = step.split('\n')
      return { command, output: output.join('\n') }
    })
}
