/** `jackdaw shims` writes into directories that have other programs too. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let bin: string
beforeEach(() => {
  session = newSession()
  bin = join(session.folder, 'bin')
  mkdirSync(bin)
})
afterEach(() => session.end())

const read = (name: string) => readFileSync(join(bin, name), 'utf8')
const listBackups = () => readdirSync(bin).filter((name) => name.includes('.bak'))

test("in npm's bin, the link to Jackdaw stays, and the short names work after a second run", async () => {
  const jackdaw = join(projectRoot, 'bin', 'jackdaw')
  symlinkSync(jackdaw, join(bin, 'jackdaw'))
  for (const _ of [1, 2]) {
    expect(await session.sh('bin/jackdaw shims --short bin')).toMatchObject({
      code: 0,
      stderr: 'jackdaw shims: kept jackdaw, which is part of this installation\n',
    })
  }
  expect([readlinkSync(join(bin, 'jackdaw')), listBackups()]).toEqual([jackdaw, []])
  expect(await session.sh('bin/topics --version')).toMatchObject({ code: 0 })
})

test.each([
  { options: '--short bin', name: 'topics' },
  { options: 'bin', name: 'kafka-topics.sh' },
  { options: '--kafka-home .', name: 'kafka-server-start.sh' },
])('shims $options renames and names any other $name', async ({ options, name }) => {
  const path = join(bin, name)
  const shims = async () => (await session.sh(`jackdaw shims ${options}`)).stderr
  writeFileSync(path, 'first')
  writeFileSync(`${path}.tmp`, 'beside')
  expect(await shims()).toMatch(RegExp(`^jackdaw shims: renamed .*/${name} to ${name}.bak\n$`))
  const edited = read(name).replace('\n', '\nexport JACKDAW_HOME=/mine\n')
  writeFileSync(path, edited)
  expect(await shims()).toContain(`to ${name}.bak.1\n`)
  await session.sh(`ln -sf nowhere ${path}`)
  expect(await shims()).toContain(`to ${name}.bak.2\n`)
  expect(await shims()).toBe('')
  expect([`${name}.bak`, `${name}.bak.1`, `${name}.tmp`].map(read)).toEqual([
    'first',
    edited,
    'beside',
  ])
  expect(readlinkSync(`${path}.bak.2`)).toBe('nowhere')
  expect(readdirSync(bin).filter((name) => name.startsWith('.'))).toEqual([])
})

test.each(['bin', '--kafka-home .'])(
  'shims %s writes nothing if one of its names is a directory',
  async (options) => {
    mkdirSync(join(bin, 'kafka-transactions.sh'))
    expect(await session.sh(`jackdaw shims ${options}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        'kafka-transactions.sh is a directory, so nothing was written',
      ),
    })
    expect(readdirSync(bin)).toEqual(['kafka-transactions.sh'])
    expect(existsSync(join(session.folder, 'config'))).toBe(false)
  },
)

test("shims --kafka-home keeps a user's libs/README", async () => {
  await session.sh('mkdir libs && echo mine > libs/README && jackdaw shims --kafka-home .')
  expect(read('../libs/README')).toBe('mine\n')
})

test.each([
  { options: '', setUp: 'true', says: 'wrote' },
  { options: '', setUp: 'mkdir -p "$name/kafka-topics"', says: 'is a directory' },
  { options: '', setUp: 'touch "$name"', says: 'EEXIST' },
  { options: '--kafka-home', setUp: 'true', says: 'wrote' },
  {
    options: '--kafka-home',
    setUp: 'mkdir -p "$name/libs" && touch "$name/libs/kafka.jar"',
    says: 'contains an Apache Kafka installation',
  },
])('shims $options escapes the directory when it says $says', async ({ options, setUp, says }) => {
  const { stdout } = await session.sh(
    `name='a\x1b[31m\nb'; ${setUp}; jackdaw shims ${options} "$name" 2>&1`,
  )
  expect(stdout).toContain(says)
  expect(stdout).toContain(String.raw`/a\u001b[31m\nb`)
  expect(stdout).not.toContain('\x1b')
})
