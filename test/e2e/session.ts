/** A shell session: runs the commands of `bin/` by their names, with a Jackdaw home of its own. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { portsOfItsOwn, type Status } from '../support/jackdaw-cluster.ts'
import { type Finished, type Running, run, type StartOptions, start } from '../support/processes.ts'
import { projectRoot } from '../support/project.ts'

export type Said = { code: number; stdout: string; stderr: string }

export type Session = {
  home: string
  folder: string
  env: Record<string, string>
  /** Runs a line with `sh` in the session's own folder. */
  sh(line: string, timeoutMs?: number): Promise<Said>
  /** Repeats a line until its stdout satisfies the condition, and returns that output. */
  until(line: string, ready: (stdout: string) => boolean): Promise<string>
  start(line: string, options?: StartOptions): Running
  status(): Promise<Status>
  end(): Promise<void>
}

const patienceMs = 60_000
// Without a back-off, the repeated command would take the CPU from the brokers that it waits for.
const firstPauseMs = 50
const pauseMsMax = 500

export function newSession(): Session {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-session-'))
  const home = join(folder, 'home')
  const env = {
    JACKDAW_HOME: home,
    ...portsOfItsOwn(folder),
    XDG_CONFIG_HOME: join(folder, 'config'),
    PATH: `${join(projectRoot, 'bin')}${delimiter}${process.env.PATH}`,
    // Without the settings of vitest, the tools print what they print in a shell.
    NODE_OPTIONS: '',
  }
  const command = (line: string) => ({ command: 'sh', args: ['-c', line], env, cwd: folder })
  const sh = async (line: string, timeoutMs = 60_000) =>
    said(await run(command(line), { timeoutMs }))
  return {
    home,
    folder,
    env,
    sh,
    async until(line, ready) {
      const deadline = performance.now() + patienceMs
      for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(pauseMs * 2, pauseMsMax)) {
        const { stdout, stderr } = await sh(line)
        if (ready(stdout)) return stdout
        if (performance.now() > deadline)
          throw new Error(`${line} still prints:\n${stdout}${stderr}`)
        await setTimeout(pauseMs)
      }
    },
    start: (line, options) => start(command(line), options),
    status: async () => JSON.parse((await sh('jackdaw status --json')).stdout),
    async end() {
      await sh('jackdaw stop')
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

function said({ code, stdout, stderr }: Finished): Said {
  return { code, stdout: stdout.toString(), stderr: stderr.toString() }
}
