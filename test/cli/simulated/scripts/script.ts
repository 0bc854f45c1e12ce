/**
 * A shell for tests that compute their input or follow a command's advice. The shell is real, but
 * Jackdaw's commands run one at a time on a simulated cluster, as does the test's own client code.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { afterAll, aroundEach, beforeAll, onTestFinished, vi } from 'vitest'
import { toolNames } from '../../../../src/cli/tools.ts'
import { changeFaults, faultOf } from '../../../../src/client/admin/faults.ts'
import { parseBootstrap } from '../../../../src/client/bootstrap.ts'
import { Cluster } from '../../../../src/client/cluster.ts'
import type { Said } from '../../../e2e/session.ts'
import { SimulatedCluster, socketOf } from '../cluster.ts'
import { Process } from '../process.ts'

/** About what a real command takes to start. */
const startMs = 100

export class Script {
  /** A client for the test itself. */
  cluster!: Cluster
  #sim!: SimulatedCluster
  #own!: Process
  readonly #lines: (() => Promise<void>)[] = []

  /** Call it at the top of a file. Its tests share the cluster, and `Date.now` is simulated. */
  constructor(prepare: () => Promise<unknown>, { brokers = 1 } = {}) {
    let stop: (() => Promise<void>) | undefined
    beforeAll(async () => {
      this.#sim = await SimulatedCluster.start(brokers, {}, (cleanUp) => {
        stop = cleanUp
      })
      this.#own = new Process(this.#sim)
      this.#sim.client = this.#own
      vi.spyOn(Date, 'now').mockImplementation(() => Math.floor(this.#own.now()))
      this.cluster = new Cluster({ bootstrap: parseBootstrap(this.address) })
      mkdirSync(this.#bin)
      for (const name of ['jackdaw', ...toolNames])
        symlinkSync(join(import.meta.dirname, 'command.sh'), join(this.#bin, name))
      await this.#drive(prepare())
    })
    aroundEach((runTest) => this.#drive(runTest()))
    afterAll(() => stop?.())
  }

  get folder(): string {
    return this.#sim.folder
  }

  get address(): string {
    return this.#sim.bootstrap
  }

  get #bin(): string {
    return join(this.folder, '.bin')
  }

  /** A command gets its input once that has ended, and its stdout comes before its stderr. */
  readonly sh = (line: string): Promise<Said> =>
    new Promise((resolve, reject) => {
      this.#lines.push(() => this.#runShell(line).then(resolve, reject))
    })

  /** Does the same as `jackdaw fail` on broker 1, until the test ends. */
  async fail(
    api: string,
    error: string,
    scope: { topic?: string | undefined; times: number },
  ): Promise<void> {
    await changeFaults(socketOf(1), { added: [faultOf(api, { api, error, ...scope })] })
    onTestFinished(async () => void (await changeFaults(socketOf(1), { removed: [api] })))
  }

  /** Lets simulated time pass until the work is done, except while a real shell is busy. */
  async #drive(work: Promise<unknown>): Promise<void> {
    let isDone = false
    void Promise.allSettled([work]).then(() => {
      isDone = true
    })
    while (!isDone) {
      if (!(await this.#sim.until(() => isDone || this.#lines.length > 0)))
        throw new Error('the test waits for something that the simulation never does')
      await this.#lines.shift()?.()
    }
    await work
  }

  async #runShell(line: string): Promise<Said> {
    const PATH = this.#bin + delimiter + process.env.PATH
    const shell = spawn('sh', ['-c', line], {
      cwd: this.folder,
      env: { PATH, SIMULATED_CALLS: this.#bin },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    })
    const ended = Promise.all([once(shell, 'exit'), text(shell.stdout!), text(shell.stderr!)])
    const calls = shell.stdio[3] as Socket
    try {
      for await (const pid of createInterface(calls))
        calls.write(`${await this.#runCommand(join(this.#bin, pid))}\n`)
    } finally {
      calls.destroy()
    }
    const [[code], stdout, stderr] = await ended
    return { code, stdout, stderr }
  }

  /** Returns the exit code. */
  async #runCommand(call: string): Promise<number> {
    const fields = readFileSync(`${call}.words`, 'utf8').split('\0').slice(0, -1)
    const [input, output, folder, zone, ...words] = fields
    await this.#sim.sleep(startMs)
    process.chdir(folder!)
    vi.stubEnv('TZ', zone || 'UTC')
    const command = new Process(this.#sim, {
      words,
      env: output === 'file' ? { FILE: '1' } : {},
      input: { kind: input as 'pipe' | 'file', pieces: [readFileSync(`${call}.in`)] },
    })
    const hasEnded = await this.#sim.until(() => command.code !== null)
    this.#sim.client = this.#own
    if (command.failure !== null) throw command.failure
    if (!hasEnded) throw new Error(`${words.join(' ')} is still running`)
    for (const side of ['stdout', 'stderr'] as const)
      writeFileSync(`${call}.${side}`, command.read(side))
    return command.code!
  }
}
