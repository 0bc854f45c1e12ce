import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { cliPages } from '../scripts/cli-pages.ts'
import { configsPage, protocolPage } from '../scripts/pages.ts'
import { supportOf } from '../src/broker/configs/supported-configs.ts'
import { servedOn } from '../src/broker/handlers/index.ts'
import { loadDeclarations } from '../src/cli/declarations.ts'
import { toolNames } from '../src/cli/tools.ts'
import { brokerConfigs } from '../src/protocol/configs/broker.ts'
import { groupConfigs } from '../src/protocol/configs/group.ts'
import { topicConfigs } from '../src/protocol/configs/topic.ts'
import { clients, schemaClients } from './support/client-programs.ts'
import { marks } from './support/clients-main.ts'
import { kafkaFolder } from './support/vectors.ts'

const root = fileURLToPath(new URL('..', import.meta.url))

const readPage = (page: string) => readFileSync(join(root, page), 'utf8')

const docPages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`)

const allPages = [
  'README.md',
  'CHANGELOG.md',
  '.github/CONTRIBUTING.md',
  'python/README.md',
  'test/README.md',
  ...docPages,
]

const isCommandPage = (page: string) => /^docs\/reference\/cli\/(?!README)/.test(page)

test.each<[string, () => string]>([
  ['docs/reference/protocol.md', protocolPage],
  ['docs/reference/configuration.md', configsPage],
  ...Object.entries(await cliPages()).map(
    ([path, text]) => [path, () => text] as [string, () => string],
  ),
])('%s is up to date (npm run docs)', (path, page) => {
  const file = join(root, path)
  expect(existsSync(file)).toBe(true)
  expect(readFileSync(file, 'utf8')).toBe(page())
})

test('docs/reference/cli has only the pages that are generated', async () => {
  const pages = await cliPages()
  expect(docPages.filter((page) => isCommandPage(page) && !(page in pages))).toEqual([])
})

test('the CLI reference names every option of a Kafka tool on its page', async () => {
  const tools = (await loadDeclarations()).filter((tool) => !tool.isConfluents)
  const missing = tools.flatMap((tool) => {
    const page = readPage(`docs/reference/cli/${tool.name}.md`)
    return [tool, ...(tool.commands ?? [])]
      .flatMap(({ options }) => options)
      .filter(({ name }) => name !== 'help' && !new RegExp(`(\`|-\\w, )--${name}[ \`]`).test(page))
      .map(({ name }) => `${tool.name} --${name}`)
  })
  expect(missing).toEqual([])
})

test('the broker serves all APIs that Kafka advertises, so docs/reference/differences.md names none', () => {
  const recorded = join(kafkaFolder, 'transcripts', 'kafka-broker-api-versions', 'lines.txt')
  const kafkas = [...readFileSync(recorded, 'latin1').matchAll(/^> \t\w+\((\d+)\): \d/gm)]
  const ours = servedOn('broker', { isSocket: false })
  expect(kafkas.length).toBeGreaterThan(70)
  expect(kafkas.map(([, key]) => Number(key)).filter((key) => !ours.has(key))).toEqual([])
})

test('the benchmarks in the README match docs/reference/benchmarks.md', () => {
  const [, section = ''] = /^## Benchmarks\n(.*?)^## /ms.exec(readPage('README.md')) ?? []
  const durations = section.match(/[\d.]+ s\b/g) ?? []
  const rows = readPage('docs/reference/benchmarks.md')
    .split('\n')
    .filter((row) => /^\| (broker, launch|plain )/.test(row))
    .join('\n')
  expect(durations.length).toBeGreaterThan(5)
  expect(durations.filter((duration) => !rows.includes(` ${duration}`))).toEqual([])
})

test("docs/README.md links to every page, except those that the CLI reference's index lists", () => {
  const table = readPage('docs/README.md')
  const expected = docPages.filter((page) => !isCommandPage(page) && page !== 'docs/README.md')
  expect(expected.length).toBeGreaterThan(30)
  expect(expected.filter((page) => !table.includes(`(${page.replace('docs/', '')})`))).toEqual([])
})

test('test/README.md names every directory of tests that is not named like a layer', () => {
  const map = readPage('test/README.md')
  const others = readdirSync(join(root, 'test'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !existsSync(join(root, 'src', entry.name)))
    .map(({ name }) => name)
  expect(others).toContain('e2e')
  expect(others.filter((name) => !map.includes(`\`${name}\``))).toEqual([])
})

test('docs/reference/environment-variables.md lists every JACKDAW_* variable that Jackdaw uses', () => {
  const libraries = ['python/src', 'java/jackdaw/src', 'go']
  const sources = ['src', 'bin', 'scripts/package', ...libraries].flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && !entry.name.endsWith('.pyc'))
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8')),
  )
  const findVariables = (text: string) => [...new Set(text.match(/\bJACKDAW_[A-Z0-9_]+/g))].sort()
  const used = findVariables(sources.join('\n'))
  expect(used).toContain('JACKDAW_HOME')
  expect(findVariables(readPage('docs/reference/environment-variables.md'))).toEqual(used)
})

describe('links and paths in the documentation exist', () => {
  test.each(allPages)('%s', (page) => {
    const text = readPage(page).replace(/^```[\s\S]*?^```/gm, '')
    const links = [...text.matchAll(/\]\((?!\w+:)([^)#]*)(?:#([^)]+))?\)/g)]
    const broken = links.filter(([, path, heading]) => {
      const target = path === '' ? join(root, page) : join(root, dirname(page), path!)
      if (!existsSync(target)) return true
      return heading !== undefined && !headingsOf(target).includes(heading)
    })
    const paths = [
      ...text.matchAll(/`((?:src|test|scripts|bench)\/[\w./-]+|[\w./-]+\/[\w.-]+\.ts)`/g),
    ]
    const missing = paths.filter(
      ([, path]) => !existsSync(join(root, path!)) && !existsSync(join(root, 'src', path!)),
    )
    expect([...broken, ...missing].map(([found]) => found)).toEqual([])
  })
})

test('the pages and headings that comments and messages name exist', () => {
  const references = ['src', 'bin', 'scripts']
    .flatMap((name) => readdirSync(join(root, name), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'))
    .flatMap((text) => [...text.matchAll(/(?:"([^"\n]+)" in )?\b(docs\/[\w/-]+\.md)/g)])
  const broken = references.filter(
    ([, heading, page]) =>
      !docPages.includes(page!) ||
      (heading !== undefined && !readPage(page!).includes(`# ${heading}\n`)),
  )
  expect(references.length).toBeGreaterThan(30)
  expect(broken.map(([found]) => found)).toEqual([])
})

test('examples write "jackdaw topics", because the bare names only work after "jackdaw shims"', () => {
  const bare = new RegExp(`(?:^ *(?:\\$ )?|[|;&] )(?:${toolNames.join('|')}) .*-.*$`, 'gm')
  const findBareCommands = (page: string) => {
    const blocks = readPage(page).match(/^ *```(?:sh|console)$[\s\S]*?```$/gm) ?? []
    return blocks.flatMap((block) => block.match(bare) ?? []).map((line) => `${page}: ${line}`)
  }
  expect(allPages.flatMap(findBareCommands)).toEqual([])
})

/** The anchors of the headings in a Markdown page. */
function headingsOf(file: string): string[] {
  const titles = readFileSync(file, 'utf8').matchAll(/^#+ (.+)$/gm)
  return [...titles].map(([, title]) =>
    title!
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}

describe('docs/reference/compatibility.md (npm run clients -- --write)', () => {
  const page = readFileSync(join(root, 'docs/reference/compatibility.md'), 'utf8')
  const [clientTable = ''] = page.split('\n## ')
  const rows = clientTable
    .split('\n')
    .filter((line) => line.startsWith('| ') && !/^\| (client|-+) /.test(line))
    .map((line) => line.split('|').map((cell) => cell.trim()))

  test('has a row for every client of test/client-libraries with its pinned version', () => {
    // kcat comes from Debian, so its version depends on the machine.
    const named = (name: string, version: string) => (name === 'kcat' ? name : `${name} ${version}`)
    expect(rows.map(([, name = '', version = '']) => named(name, version))).toEqual(
      clients.map(({ name, version }) => named(name, version)),
    )
  })

  test('names the pinned versions of the clients of the schema registry', () => {
    const [, table = ''] = page.split('## Schema registry clients')
    const versions = table.split('\n## ')[0]!.matchAll(/^\| [^|]+ \| (v?\d\S+) /gm)
    expect([...versions].map(([, version]) => version)).toEqual(
      schemaClients.map(({ version }) => version),
    )
  })

  test('has no failed step', () => {
    expect(rows.flat().filter((cell) => cell === marks.fail)).toEqual([])
  })
})

describe('docs/reference/configuration.md calls a configuration obeyed if the broker reads it', () => {
  // These sources name configurations without obeying them.
  const others =
    /^(protocol\/configs|cli\/|client\/|operations\/|registry\/|cluster\/node-access\.ts|broker\/configs\/supported-configs\.ts|metadata\/thread-count-rules\.ts)/
  const text = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !others.test(path.replaceAll('\\', '/')))
    .map((path) => readFileSync(join(root, 'src', path), 'utf8'))
    .join('\n')
  const derived = new Set(
    [...Object.values(topicConfigs), ...Object.values(groupConfigs)]
      .flatMap(({ brokerSynonyms = [] }) => brokerSynonyms)
      .map(({ name }) => name),
  )

  test.each([
    ['broker', Object.keys(brokerConfigs).filter((name) => !derived.has(name))],
    ['topic', Object.keys(topicConfigs)],
    ['group', Object.keys(groupConfigs)],
  ] as const)('%s', (kind, names) => {
    const read = names.filter((name) => text.includes(`'${name}'`))
    expect(names.filter((name) => supportOf(kind, name)?.fate === 'obeyed')).toEqual(read)
  })
})
