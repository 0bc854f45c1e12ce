/**
 * Runs many of Apache's tools in few Java processes. To start Java takes a tool most of its time.
 * Each process runs one tool at a time (ToolRunner.java).
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Command, Finished, StartOptions } from './processes.ts'
import { cacheFolder, projectRoot, scratchFolder } from './project.ts'

const idleMs = 20_000
const timeoutMs = 120_000

const idle: JavaProcess[] = []

/**
 * Most programs run for seconds. To compile hot code, or to start several threads for the garbage
 * collector, would take longer than it saves.
 */
export const quickStart = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']

/** Codecs and RocksDB unpack native code into a temporary file, and a kill leaves it there. */
export const scratchFlag = (): string => `-Djava.io.tmpdir=${scratchFolder()}`

/** The command that runs a source file. Java itself would compile the file at each start. */
export function javaProgram(source: string, classpath: string): Command {
  const classes = compiledClasses(source, classpath)
  if (classes === null) throw new Error(`${source} cannot be compiled`)
  return {
    command: 'java',
    args: [...quickStart, scratchFlag(), basename(source, '.java')],
    env: { CLASSPATH: `${classpath}:${classes}` },
  }
}

/**
 * Runs a main class and waits for its end, as a process of its own would. `java` starts a process
 * that has ToolRunner as its main class.
 */
export async function runInJava(
  java: Command,
  words: readonly string[],
  options: StartOptions = {},
): Promise<Finished> {
  const process = idle.pop() ?? new JavaProcess(java)
  const { isReusable, ...finished } = await process.run(words, options)
  if (isReusable) {
    idle.push(process)
    process.endAfter(idleMs, () => idle.splice(idle.indexOf(process), 1))
  }
  return finished
}

/** The folder with the compiled ToolRunner, or null if it cannot be compiled. */
export function toolRunnerClasses(classpath: string): string | null {
  return compiledClasses(join(projectRoot, 'test', 'support', 'ToolRunner.java'), classpath)
}

/** The folder with the classes of one source file, or null if it cannot be compiled. */
function compiledClasses(source: string, classpath: string): string | null {
  const digest = createHash('sha256').update(readFileSync(source)).update(classpath).digest('hex')
  const folder = join(cacheFolder('tool-runner'), digest.slice(0, 12))
  if (existsSync(folder)) return folder
  const part = `${folder}.${process.pid}`
  const compiler = ['-m', 'jdk.compiler/com.sun.tools.javac.Main']
  const args = [...quickStart, ...compiler, '-cp', classpath, '-d', part, source]
  const { status } = spawnSync('java', args, { stdio: ['ignore', 'inherit', 'inherit'] })
  if (status !== 0) return null
  try {
    renameSync(part, folder)
  } catch {
    // Another process was faster.
    rmSync(part, { recursive: true })
  }
  return folder
}

class JavaProcess {
  readonly #child: ChildProcess
  #received: Buffer[] = []
  #take: (() => void) | null = null
  #idle: NodeJS.Timeout | undefined

  constructor({ command, args, env }: Command) {
    this.#child = spawn(command, args, {
      env: { ...process.env, ...env },
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    this.#child.stdin!.on('error', () => {})
    this.#child.stdout!.on('data', (chunk: Buffer) => {
      this.#received.push(chunk)
      this.#take?.()
    })
    // An idle process must not keep this one alive. It ends when its stdin does.
    this.#child.unref()
    for (const stream of [this.#child.stdin, this.#child.stdout]) {
      ;(stream as unknown as { unref(): void }).unref()
    }
  }

  run(
    words: readonly string[],
    options: StartOptions,
  ): Promise<Finished & { isReusable: boolean }> {
    clearTimeout(this.#idle)
    this.#child.stdin!.write(requestOf(words, Buffer.from(options.stdin ?? '')))
    return new Promise((resolve, reject) => {
      const settle = (act: () => void) => {
        clearTimeout(timer)
        this.#take = null
        this.#child.off('close', close)
        act()
      }
      const close = (code: number | null) => {
        const answer = answerIn(this.#received)
        settle(() =>
          answer === null
            ? reject(new Error(`Java ended in the middle of ${words}`))
            : resolve({ ...answer, code: code ?? answer.code }),
        )
      }
      const timer = setTimeout(() => {
        this.#child.kill('SIGKILL')
        const nothing = Buffer.alloc(0)
        const killed = { code: 137, stdout: nothing, stderr: nothing, timedOut: true }
        settle(() => resolve({ ...killed, isReusable: false }))
      }, options.timeoutMs ?? timeoutMs)
      this.#child.once('close', close)
      this.#take = () => {
        const answer = answerIn(this.#received)
        // A process that is not reusable ends, and has the exit code of its tool.
        if (answer === null || !answer.isReusable) return
        this.#received = []
        settle(() => resolve(answer))
      }
    })
  }

  endAfter(ms: number, ended: () => void): void {
    this.#idle = setTimeout(() => {
      ended()
      this.#child.stdin!.end()
    }, ms).unref()
  }
}

function requestOf(words: readonly string[], stdin: Buffer): Buffer {
  const parts = [...words.map((word) => Buffer.from(word)), stdin]
  return Buffer.concat([int(words.length), ...parts.flatMap((part) => [int(part.length), part])])
}

/** The answer, or null if a part of it is still missing. */
function answerIn(chunks: readonly Buffer[]): (Finished & { isReusable: boolean }) | null {
  const size = chunks.reduce((sum, { length }) => sum + length, 0)
  if (size < 4) return null
  const bytes = Buffer.concat(chunks)
  if (size < 4 + bytes.readInt32BE(0)) return null
  const stderrAt = 13 + bytes.readInt32BE(9)
  return {
    code: bytes.readInt32BE(4),
    isReusable: bytes[8] === 1,
    stdout: bytes.subarray(13, stderrAt),
    stderr: bytes.subarray(stderrAt),
    timedOut: false,
  }
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
