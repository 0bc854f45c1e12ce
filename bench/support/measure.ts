/** Measures one command in a pipeline: the time from launch to end, and its peak memory. */
import { type ChildProcess, spawn } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { createConnection } from 'node:net'
import type { Command } from '../../test/support/processes.ts'
import { waitForCalm } from './machine.ts'

export type Measured = {
  seconds: number
  /** The user and system time of all its threads. It depends least on other work of the machine. */
  cpuSeconds: number
  peakMb: number
  lines: number
}

/** `cat FILE | command | wc -l`. Without a file, stdin is empty. */
export async function measure(command: Command, file?: string): Promise<Measured> {
  const source = file === undefined ? null : spawn('cat', [file], { stdio: ['ignore', 'pipe', 2] })
  const counter = spawn('wc', ['-l'], { stdio: ['pipe', 'pipe', 2] })
  const counted = textOf(counter)
  const began = performance.now()
  const child = spawn(command.command, command.args, {
    env: { ...process.env, ...command.env },
    stdio: [source?.stdout ?? 'ignore', counter.stdin!, 'pipe'],
  })
  const watched = watch(child.pid!)
  const errors: Buffer[] = []
  child.stderr!.on('data', (chunk) => errors.push(chunk))
  // Only the children may keep the pipes open.
  source?.stdout?.destroy()
  counter.stdin!.destroy()
  const code = await new Promise((resolve, reject) => {
    child.once('error', reject)
    child.once('exit', resolve)
  })
  const seconds = (performance.now() - began) / 1000
  if (code !== 0) {
    const said = Buffer.concat(errors).toString().slice(-2000)
    throw new Error(`${command.command} ${command.args.join(' ')}: exit ${code}\n${said}`)
  }
  return { seconds, ...watched(), lines: Number(await counted) }
}

/**
 * The seconds from the launch of a broker to its first ApiVersions response, which needs no
 * authentication.
 */
export async function secondsToFirstAnswer(launch: () => void, port: number): Promise<number> {
  const began = performance.now()
  launch()
  while (!(await answers(port))) {
    if (performance.now() - began > 60_000) throw new Error(`nothing answers on port ${port}`)
    await new Promise((resolve) => setTimeout(resolve, 1))
  }
  return (performance.now() - began) / 1000
}

/** The duration of synchronous work. */
export function secondsToRun(work: () => unknown): number {
  const began = performance.now()
  work()
  return (performance.now() - began) / 1000
}

/** The current resident memory of a process in MB. NaN if the machine does not tell. */
export function residentMb(pid: number): number {
  return memory(pid, 'VmRSS')
}

/** The processor time of a process since its start. NaN if the machine does not tell. */
export function cpuSeconds(pid: number): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /, '')
      .split(' ')
    return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
  } catch {
    return Number.NaN
  }
}

/** How often the threads of a process have slept and been woken. NaN if the machine does not tell. */
export function countWakeUps(pid: number): number {
  try {
    return readdirSync(`/proc/${pid}/task`)
      .map((thread) => readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8'))
      .reduce(
        (sum, status) => sum + Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)![1]),
        0,
      )
  } catch {
    return Number.NaN
  }
}

/** Linux counts in hundredths of a second on every machine. */
const ticksPerSecond = 100

/** Runs all rivals in every round, so that a slow minute of the machine affects all of them. */
export async function sideBySide<R extends string, T>(
  rivals: readonly R[],
  times: number,
  job: (rival: R, round: number) => Promise<T>,
): Promise<Partial<Record<R, T[]>>> {
  const results: Partial<Record<R, T[]>> = {}
  for (let round = 0; round < times; round++) {
    // Start each round with another rival: the first one after a pause finds a broker with cold
    // caches.
    const first = round % rivals.length
    for (const rival of [...rivals.slice(first), ...rivals.slice(0, first)]) {
      await waitForCalm()
      results[rival] ??= []
      results[rival].push(await job(rival, round))
    }
  }
  return results
}

export function secondsOf({ seconds }: Measured): number {
  return seconds
}

export function cpuSecondsUsed({ cpuSeconds }: Measured): number {
  return cpuSeconds
}

export function peakMbOf({ peakMb }: Measured): number {
  return peakMb
}

/** The median of several runs. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2
}

function answers(port: number): Promise<boolean> {
  // ApiVersions (18) v0, correlation id 1, client id "b".
  const frame = Buffer.from('0000000b' + '0012' + '0000' + '00000001' + '0001' + '62', 'hex')
  return new Promise((resolve) => {
    const socket = createConnection({ host: '127.0.0.1', port })
    const end = (answered: boolean) => {
      socket.destroy()
      resolve(answered)
    }
    socket.once('connect', () => socket.write(frame))
    socket.once('data', () => end(true))
    socket.once('error', () => end(false))
    socket.once('close', () => end(false))
  })
}

// A process that has ended has no figures any more, so the last ones before its end count.
function watch(pid: number): () => { peakMb: number; cpuSeconds: number } {
  const seen = { peakMb: 0, cpuSeconds: 0 }
  const look = () => {
    const now = memory(pid, 'VmHWM')
    if (now > seen.peakMb) seen.peakMb = now
    const used = cpuSeconds(pid)
    if (used > seen.cpuSeconds) seen.cpuSeconds = used
  }
  const timer = setInterval(look, 10)
  return () => {
    clearInterval(timer)
    return seen
  }
}

function memory(pid: number, field: string): number {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8')
    return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1] ?? Number.NaN) / 1024
  } catch {
    return Number.NaN
  }
}

function textOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    let text = ''
    child.stdout!.on('data', (chunk) => {
      text += chunk
    })
    child.once('close', () => resolve(text.trim()))
  })
}
