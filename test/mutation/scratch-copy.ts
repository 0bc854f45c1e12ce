/** An instrumented copy of the project, whose tests run with temporary homes. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { groupBy } from '../../src/base/group-by.ts'
import { projectRoot } from '../support/project.ts'
import { instrument, type Mutant } from './mutants.ts'

export interface FileResult {
  readonly id: string
  readonly path: string
  readonly hasFailed: boolean
  readonly durationMs: number
  readonly tests: readonly { readonly id: string; readonly durationMs: number }[]
}

export interface TestRun {
  /** Null if the time ran out. */
  readonly code: number | null
  readonly files: readonly FileResult[]
}

export function createCopy(root: string, mutants: readonly Mutant[]): void {
  const filter = (path: string): boolean =>
    !['.git', '.cache', 'dist'].includes(relative(projectRoot, path))
  cpSync(projectRoot, root, { recursive: true, verbatimSymlinks: true, filter })
  for (const [file, ofFile] of groupBy(mutants, ({ file }) => file)) {
    const source = instrument(readFileSync(join(root, file), 'utf8'), ofFile)
    const path = relative(dirname(file), 'test/mutation/switch.ts')
    writeFileSync(join(root, file), `import { switchMutant } from '${path}';${source}`)
  }
  execFileSync(process.execPath, [join(root, 'scripts', 'build.mjs')], { stdio: 'inherit' })
}

export async function runTests(
  root: string,
  args: readonly string[],
  { env, timeoutMs }: { env: NodeJS.ProcessEnv; timeoutMs?: number },
): Promise<TestRun> {
  // Short, because the paths of unix sockets start with it.
  const home = mkdtempSync('/tmp/m')
  const report = join(home, 'report')
  writeFileSync(report, '')
  const cleanUp = (): void => {
    killProcessesWith(`JACKDAW_MUTANT_REPORT=${report}`)
    rmSync(home, { recursive: true, force: true, maxRetries: 5 })
  }
  // The tests must end before an earlier handler removes the copy.
  process.prependOnceListener('exit', cleanUp)
  try {
    const vitest = [
      'node_modules/vitest/vitest.mjs',
      'run',
      '--config=test/mutation/vitest.config.ts',
    ]
    const child = spawn(process.execPath, [...vitest, ...args], {
      cwd: root,
      // Nothing else is inherited, so a mutant can't find the user's clusters or credentials.
      env: {
        PATH: process.env.PATH,
        HOME: home,
        TMPDIR: home,
        AWS_EC2_METADATA_DISABLED: 'true',
        JACKDAW_MUTANT_REPORT: report,
        ...env,
      },
      stdio: 'ignore',
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
    })
    const [code] = await once(child, 'exit')
    const lines = readFileSync(report, 'utf8').split('\n').slice(0, -1)
    return { code, files: lines.map((line) => JSON.parse(line)) }
  } finally {
    process.off('exit', cleanUp)
    cleanUp()
  }
}

/** Brokers leave their process group, but they inherit the variable that is unique to their run. */
function killProcessesWith(variable: string): void {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0')
      if (variables.includes(variable)) process.kill(Number(pid), 'SIGKILL')
    } catch {
      // The process has ended, or belongs to another user.
    }
  }
}
