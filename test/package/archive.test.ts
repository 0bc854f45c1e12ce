/** Parts of `npm run package`. `npm run try-package` uses a whole archive. */
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { tarOf } from '../../scripts/package/tar.ts'
import { projectRoot } from '../support/project.ts'

let folder: string
beforeAll(() => {
  // The launcher resolves links, and a Mac's TMPDIR is behind one.
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'an archive ')))
})
afterAll(() => rmSync(folder, { recursive: true }))

test('tar unpacks files, links, folders and long paths', () => {
  const long = `${'a'.repeat(90)}/${'b'.repeat(60)}/file`
  const entries = [
    { path: 'empty', mode: 0o700 },
    { path: 'run', bytes: Buffer.from('text'), mode: 0o755 },
    { path: 'link', link: 'run' },
    { path: long, bytes: Buffer.alloc(1000, 'x'), mode: 0o644 },
  ]
  const { stderr } = spawnSync('tar', ['-x', '-C', folder], { input: tarOf(entries) })
  expect(String(stderr)).toBe('')
  expect(statSync(join(folder, 'empty')).mode & 0o777).toBe(0o700)
  expect(readFileSync(join(folder, 'link'), 'utf8')).toBe('text')
  expect(readFileSync(join(folder, long), 'utf8')).toBe('x'.repeat(1000))
})

describe('the launcher', () => {
  /** Writes a launcher for machines that have this file. */
  function launcher(systemFile: string): string {
    const bin = join(folder, 'bin')
    const text = readFileSync(join(projectRoot, 'scripts/package/launcher.sh'), 'utf8')
    mkdirSync(bin, { recursive: true })
    writeFileSync(
      join(bin, 'jackdaw'),
      text.replaceAll('SYSTEM_FILE', systemFile).replaceAll('PLATFORM', 'linux-x64'),
    )
    chmodSync(join(bin, 'jackdaw'), 0o755)
    return bin
  }

  function program(path: string, text: string): void {
    writeFileSync(path, `#!/bin/sh\n${text}\n`)
    chmodSync(path, 0o755)
  }

  test.each([
    ['Windows', 'MINGW64_NT-10.0 x86_64', '', 'MINGW64_NT-10.0 x86_64. Use the zip for win-x64.'],
    [
      'Alpine',
      'Linux x86_64',
      '/lib/ld-musl-x86_64.so.1',
      'Linux x86_64 with musl. Install Node 20.19',
    ],
    ['a Mac', 'Darwin arm64', '', 'Darwin arm64. Use the archive for this machine'],
  ])('names the way that works on %s', (_, system, libraries, expected) => {
    const bin = launcher('/missing')
    program(join(bin, 'uname'), `echo '${system}'`)
    program(join(bin, 'ls'), `echo '${libraries}'`)
    const { status, stderr } = spawnSync(join(bin, 'jackdaw'), { env: { PATH: bin } })
    expect(status).toBe(1)
    expect(String(stderr)).toContain(
      `jackdaw: this archive is for linux-x64, and this machine is ${expected}`,
    )
  })

  test.each([
    ['jackdaw', 'jackdaw.cjs as , with a b'],
    ['topics', 'topics.cjs as topics, with a b'],
    ['kafka-topics.sh', 'topics.cjs as kafka-topics.sh, with a b'],
  ])('starts %s through links from elsewhere', (name, expected) => {
    const bin = launcher('/')
    const dist = join(folder, 'lib', 'dist')
    mkdirSync(dist, { recursive: true })
    program(join(folder, 'lib/node'), 'echo "$1 as $JACKDAW_COMMAND, with $2"')
    for (const each of ['jackdaw', 'topics']) writeFileSync(join(dist, `${each}.cjs`), '')
    if (name !== 'jackdaw') symlinkSync('jackdaw', join(bin, name))
    symlinkSync(`bin/${name}`, join(folder, `first ${name}`))
    symlinkSync(join(folder, `first ${name}`), join(folder, `second-${name}`))
    symlinkSync(bin, join(folder, `folder ${name}`))
    for (const path of [`second-${name}`, `folder ${name}/${name}`]) {
      const { stdout, stderr } = spawnSync(join(folder, path), ['a b'])
      expect(`${stdout}${stderr}`).toBe(`${folder}/lib/dist/${expected}\n`)
    }
  })
})
