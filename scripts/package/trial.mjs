// Runs checks on installed packages, in a temporary directory that is removed at the end.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export const temporary = mkdtempSync(join(tmpdir(), 'jackdaw-package-'))

export const clusters = new Set()
export const children = new Set()
export const networks = new Set()
/** Functions to call before the temporary directory is removed. */
export const cleanups = []
let passed = 0
let failed = 0
let isEnding = false

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void finish(1))

/**
 * Lines go in and come out, a group reads them, and after more lines have arrived its lag is their
 * number.
 */
export async function mainJob({ folder, command = installed(folder), env = {} }) {
  const home = mkdtempSync(join(temporary, 'home-'))
  const cluster = { folder, command, env: { ...env, JACKDAW_HOME: home } }
  const jackdaw = (text, input) =>
    run(folder, command[0], [...command.slice(1), ...text.split(' ')], { env: cluster.env, input })
  const lines = (first, count) =>
    Array.from({ length: count }, (_, index) => `order ${first + index}\n`)
  const sorted = (text) => text.split('\n').sort().join('\n')
  clusters.add(cluster)
  try {
    await jackdaw('topics --create --topic orders --partitions 3 --replication-factor 1')
    await jackdaw('console-producer --topic orders', lines(0, 1000).join(''))
    const all = '--topic orders --from-beginning --max-messages 1000'
    const read = await jackdaw(`console-consumer ${all} --group billing`)
    equal(sorted(read), sorted(lines(0, 1000).join('')), 'the lines that came back')
    await jackdaw('console-producer --topic orders', lines(1000, 70).join(''))
    const groups = await jackdaw('consumer-groups --describe --group billing --output plain')
    const lags = [...groups.matchAll(/^billing +orders +\d+ +\d+ +\d+ +(\d+)/gm)]
    equal(
      lags.reduce((sum, [, lag]) => sum + Number(lag), 0),
      70,
      'the lag of the group',
    )
  } finally {
    await stop(cluster)
  }
}

export function installed(folder) {
  return [join(folder, 'node_modules/.bin/jackdaw')]
}

export function emptyFolder(name) {
  const folder = join(temporary, name)
  mkdirSync(folder)
  writeFileSync(join(folder, 'package.json'), '{ "private": true }\n')
  return folder
}

export async function install(folder, packages) {
  await run(folder, 'npm', ['install', '--no-audit', '--no-fund', ...packages])
}

export async function fails(folder, [file, ...first], args, expected, env) {
  const { code, output } = await outcome(folder, file, [...first, ...args], { env })
  if (code === 0) throw new Error('it succeeds')
  if (!expected.test(output)) throw new Error(`it says:\n${output}`)
}

export function equal(actual, expected, what) {
  if (actual !== expected) throw new Error(`${what}: ${actual}\nexpected: ${expected}`)
}

export async function run(folder, file, args, options) {
  const { code, output, stdout } = await outcome(folder, file, args, options)
  if (code !== 0) throw new Error(`${[file, ...args].join(' ')} ended with ${code}:\n${output}`)
  return stdout
}

export function outcome(cwd, file, args, { env = {}, input = '', isCleanup = false } = {}) {
  if (isEnding && !isCleanup) return Promise.reject(new Error('interrupted'))
  return new Promise((resolve, reject) => {
    const child = spawn(file, args, { cwd, env: { ...environment(), ...env } })
    children.add(child)
    let stdout = ''
    let output = ''
    child.stdout.on('data', (text) => {
      stdout += text
      output += text
    })
    child.stderr.on('data', (text) => {
      output += text
    })
    child.on('error', reject)
    child.on('close', (code) => {
      children.delete(child)
      resolve({ code, output, stdout })
    })
    // A command that ends early has not read its input. Its exit code tells more than this error.
    child.stdin.on('error', () => {})
    child.stdin.end(input)
  })
}

/** Starts a command that runs until a signal, and returns the first line of its output. */
export async function firstLine(cwd, file, args, env) {
  const child = spawn(file, args, { cwd, env: { ...environment(), ...env } })
  children.add(child)
  const closed = once(child, 'close').then(() => children.delete(child))
  const end = () => {
    child.kill()
    return closed
  }
  for await (const text of child.stdout) return { line: `${text}`.trim(), end }
  throw new Error(`${args.join(' ')} ended without output`)
}

/**
 * The environment of a person's shell: `npm run` adds its own settings, and npm takes them for
 * those of the command line.
 */
export function environment() {
  const own = Object.entries(process.env).filter(([name]) => !/^(npm_|JACKDAW_)/i.test(name))
  // An audit would send the names of our packages to the registry.
  const npm = { npm_config_audit: 'false', npm_config_logs_max: '0' }
  return { ...Object.fromEntries(own), TMPDIR: temporary, ...npm }
}

/** Runs one check and prints its result. Returns whether it passed. */
export async function check(name, body) {
  const began = performance.now()
  try {
    await body()
    passed++
    const seconds = ((performance.now() - began) / 1000).toFixed(1)
    console.log(`ok ${name} (${seconds} s)`)
    return true
  } catch (error) {
    failed++
    console.log(`FAILED: ${name}\n${shorten(error.message).replaceAll(/^/gm, '  ')}`)
    return false
  }
}

/** The command is at the start of a message, and the reason usually at its end. */
function shorten(message) {
  return message.length > 4000 ? `${message.slice(0, 1000)}\n…\n${message.slice(-3000)}` : message
}

export async function stop(cluster) {
  const { folder, command, env } = cluster
  await run(folder, command[0], [...command.slice(1), 'stop'], { env, isCleanup: true })
  clusters.delete(cluster)
}

export async function removeNetwork(name) {
  await run(temporary, 'ip', ['netns', 'del', name], { isCleanup: true })
  networks.delete(name)
}

/** Prints "N passed, N failed", cleans up and exits. */
export function report() {
  console.log(`${passed} passed, ${failed} failed`)
  return finish(failed === 0 ? 0 : 1)
}

async function finish(code) {
  isEnding = true
  for (const child of children) child.kill()
  await Promise.allSettled([...[...clusters].map(stop), ...[...networks].map(removeNetwork)])
  await Promise.allSettled(cleanups.map((cleanUp) => cleanUp()))
  rmSync(temporary, { recursive: true, force: true, maxRetries: 5 })
  process.exit(code)
}
