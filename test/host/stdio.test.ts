import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { run, start } from '../support/processes.ts'
import { projectRoot } from '../support/project.ts'

const reader = join(projectRoot, 'test', 'support', 'stdin-reader.mjs')
const pipeBytes = 65_536
const whole = Buffer.from(Array.from({ length: 3_000_000 }, (_, i) => (i * 31 + (i >> 9)) & 0xff))
let folder: string
let file: string

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'stdin-'))
  file = join(folder, 'bytes')
  writeFileSync(file, whole)
})

afterAll(() => rmSync(folder, { recursive: true }))

const pieces = `for size in 1 65536 65535 65537 10 131072 300000; do head -c $size; done; cat`

test.each([
  { what: 'a pipe', script: 'cat "$1" | "$0" "$2" "$3"' },
  { what: 'a pipe in pieces', script: `cat "$1" | (${pieces}) | "$0" "$2" "$3"` },
  { what: 'a file', script: '"$0" "$2" "$3" < "$1"' },
])('stdin returns all bytes of $what once and in order, also with pauses', async ({ script }) => {
  for (const share of ['0', '0.3', '1']) {
    const args = ['-c', script, process.execPath, file, reader, share]
    const { stdout, stderr } = await run({ command: 'sh', args })
    const lines = stdout.toString().trim().split('\n')
    expect(stderr.toString()).toBe('')
    expect(lines.at(-1)).toBe(createHash('sha256').update(whole).digest('hex'))
    const sizes = lines.slice(0, -1).map(Number)
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(whole.length)
  }
})

test('stdin returns bytes that fill a pipe exactly without waiting for more', async () => {
  // Use a pipe of the shell, because Node gives its children sockets.
  const feed = `head -c ${2 * pipeBytes} "$1"; cat`
  const args = ['-c', `(${feed}) | "$0" "$2"`, process.execPath, file, reader]
  const running = start({ command: 'sh', args }, { keepStdinOpen: true })
  const sum = (said: string) => said.split('\n').reduce((all, size) => all + Number(size), 0)
  await running.outputs((said) => said.endsWith('\n') && sum(said) === 2 * pipeBytes, 20_000)
  running.child.stdin!.end()
  expect((await running.finished).code).toBe(0)
})

test.skipIf(!existsSync('/proc/self/fdinfo')).each([
  { what: 'a pipe', script: '"$0" "$1" | head -n 1' },
  { what: 'a socket', script: 'exec "$0" "$1"' },
])('a process notices that $what is closed, and leaves its flags alone', async ({ script }) => {
  const watcher = join(folder, 'watcher.mjs')
  const entryPoints = [join(projectRoot, 'test', 'support', 'reader-watcher.mjs')]
  await build({ entryPoints, outfile: watcher, bundle: true, platform: 'node', format: 'esm' })
  const running = start({ command: 'sh', args: ['-c', script, process.execPath, watcher] })
  await running.outputs((said) => said.includes('checked'), 60_000)
  running.child.stdout!.destroy()
  expect((await running.finished).stderr.toString()).toBe('gone, blocking')
})

test('a bookmark reads a file from where the shell has left it, or is null', async () => {
  const code = `
    await import('./scripts/ts.mjs')
    const readAt = (await import('./src/host/stdio.ts')).standardInput.bookmark()
    const bytes = Buffer.alloc(4)
    console.log(readAt && readAt(bytes, 2) && bytes.toString('hex'))`
  const script = `cd "$3" && { dd bs=5 count=1 of=/dev/null; "$0" --input-type module -e "$2"; } < "$1"`
  const args = ['-c', script, process.execPath, file, code, projectRoot]
  const { stdout } = await run({ command: 'sh', args })
  const isKnown = existsSync('/proc/self/fdinfo')
  expect(stdout.toString().trim()).toBe(isKnown ? whole.toString('hex', 7, 11) : 'null')
})
