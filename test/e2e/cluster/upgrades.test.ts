/** Data of every earlier release opens whole, and its commands and options still exist. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import { splitSlow } from '../../support/slow.ts'
import { newSession } from '../session.ts'

const folder = join(projectRoot, 'test', 'upgrades')
const releases = readdirSync(folder, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name)

/** These were replaced before the first release. */
const removedCommands =
  /^jackdaw (add-broker|remove-broker|registry|deliveries|given-up|client-config)( |$)/

const removedOptions = ['jackdaw find --all-partitions']

/** Release 9a11c6d has samples of the same clusters, in the same format. */
const slow = ['one-killed', 'one-stopped', 'three-stopped'].map((name) => `464ffbcb/${name}.tgz`)

let surface: ReturnType<typeof run> | undefined

describe.each(releases)('release %s', (release) => {
  const archives = readdirSync(join(folder, release)).filter((name) => name.endsWith('.tgz'))

  for (const { rows, tags } of splitSlow(archives, (name) => slow.includes(`${release}/${name}`)))
    test.each(rows)('the data of %s opens whole', { tags, timeout: 180_000 }, async (archive) => {
      const session = newSession()
      try {
        await unpack(join(folder, release, archive), session.home)
        expect(await session.sh('jackdaw start')).toMatchObject({ code: 0 })
        const name = archive.replace('.tgz', '')
        const described = await session.sh(`'${join(folder, 'describe.sh')}' ${name}`, 120_000)
        const text = readFileSync(join(folder, release, `${name}.txt`), 'utf8')
        expect(described.stdout).toBe(text)
      } finally {
        await session.end()
      }
    })

  test('the commands and options of the release still exist', async () => {
    surface ??= run(
      { command: join(folder, 'surface.sh'), args: [], env: { NODE_OPTIONS: '' } },
      { timeoutMs: 280_000 },
    )
    // The oldest list has some options with the period or hyphen that followed them.
    const split = (text: string) =>
      text
        .replaceAll(/[.-]+$/gm, '')
        .trim()
        .split('\n')
    const now = new Set(split((await surface).stdout.toString()))
    const then = split(readFileSync(join(folder, release, 'surface.txt'), 'utf8'))
      // These came from the examples in the text that `jackdaw help` printed. They aren't options.
      .filter((line) => !line.startsWith('jackdaw help'))
      .filter((line) => !removedCommands.test(line) && !removedOptions.includes(line))
    expect(then.length).toBeGreaterThan(300)
    expect(then.filter((line) => !now.has(line))).toEqual([])
  })
})

/** Unpacks a home and writes its new place and free ports into the properties of its brokers. */
async function unpack(archive: string, home: string): Promise<void> {
  mkdirSync(home)
  const unpacked = await run({
    command: 'tar',
    args: ['xzf', archive, '-C', home, '--strip-components=1'],
  })
  expect(unpacked.stderr.toString()).toBe('')
  const [registryPort] = await freePorts(1)
  for (const name of readdirSync(home).filter((name) => name.endsWith('.properties'))) {
    const path = join(home, name)
    const [port] = await freePorts(1)
    const text = readFileSync(path, 'utf8')
      .replaceAll('@HOME@', home)
      .replace(/^(listeners=.*:)\d+$/m, `$1${port}`)
      .replace(/^(jackdaw\.registry\.port=)\d+$/m, `$1${registryPort}`)
    writeFileSync(path, text)
  }
}
