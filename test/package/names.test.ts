/** The owner's command and `npm version`, on this repository's files but only in memory. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { applyNames } from '../../scripts/release/apply-names.ts'
import { applyVersion } from '../../scripts/release/apply-version.ts'
import { type Files, readFiles } from '../../scripts/release/edits.ts'
import { deriveNames, readProject } from '../../scripts/release/names.ts'
import { projectRoot } from '../support/project.ts'

const project = readProject(projectRoot)
const files = readFiles(projectRoot)
const chosen = {
  repository: 'https://example.com/owner/bird',
  npm: '@example/bird',
  pypi: 'bird-py',
  image: 'registry.example.com/owner/bird',
}
const names = deriveNames(chosen)

function findLines(texts: Files, pattern: RegExp): string[] {
  return [...texts].flatMap(([path, text]) =>
    text.split('\n').flatMap((line) => (pattern.test(line) ? [`${path}: ${line}`] : [])),
  )
}

test.each([
  ['https://github.com/Some-One/Bird.git', 'github.com/Some-One/Bird/go', 'io.github.some-one'],
  ['https://git.example.com/team/bird/', 'git.example.com/team/bird/go', 'com.example.git.team'],
])('%s gives the Go module %s and the Maven group %s', (repository, goModule, mavenGroup) => {
  expect(deriveNames({ ...chosen, repository })).toMatchObject({ goModule, mavenGroup })
})

test.each([
  [{ repository: 'git@example.com:owner/bird.git' }, '--repository must be'],
  [{ repository: 'https://example.com/owner/<bird>' }, '--repository must be'],
  [{ npm: 'Bird' }, '--npm must be'],
  [{ npm: 'jackdaw' }, 'taken by an unrelated project'],
  [{ pypi: '' }, '--pypi must be'],
  [{ pypi: 'jackdaw' }, 'unrelated project'],
  [{ image: 'bird' }, '--image must be'],
  [{ image: 'registry.example.com/bird:1' }, '--image must be'],
])("the owner's command refuses %o", (wrong, message) => {
  expect(() => deriveNames({ ...chosen, ...wrong })).toThrow(message)
})

test('every file has the version of package.json', () => {
  const applied = applyVersion(files, project.names, project.version)
  expect([...files.keys()].filter((path) => applied.get(path) !== files.get(path))).toEqual([])
})

test.each([project.version, '1.0.0'])(
  'a new version replaces %s wherever it names a file or a package',
  (version) => {
    const before = applyVersion(files, project.names, version)
    const applied = new Map(applyVersion(before, project.names, `${version.slice(0, 2)}987.654`))
    for (const path of ['CHANGELOG.md', 'package.json', 'package-lock.json']) applied.delete(path)
    // Other software in the docs and examples may have our version, but none has our first one.
    const first = String.raw`(?<!Jackdaw |[\d.])0\.1\.0`
    const named = String.raw`jackdaw\S*(?<![\d.])${version.replaceAll('.', '\\.')}`
    const old = new RegExp(String.raw`(${first}|${named})(?!\.?\d)`)
    expect(findLines(applied, old).filter((line) => !line.includes('go.sum'))).toEqual([])
  },
)

test('a new version leaves other projects alone, even if their names end in ours', () => {
  const others = 'apache/kafka:4.3.1 confluent-kafka==2.1.0 @other/kafka@1.22.0 kafka-4.3.1-src.tgz'
  const page = (version: string) =>
    `${others} kafka@V kafka==V ./kafka-V.tgz kafka-V-py3`.replaceAll('V', version)
  const short = deriveNames({ ...chosen, npm: 'kafka', pypi: 'kafka' })
  const applied = applyVersion(new Map([['page.md', page('0.3.0')]]), short, '0.4.0')
  expect(applied.get('page.md')).toBe(page('0.4.0'))
})

test.each(['README.md', 'docs/installation.md', 'go/process.go', 'scripts/package/launcher.sh'])(
  'with an owner, %s installs by name before it mentions another way',
  (path) => {
    const hasOwner = project.names.repository !== null
    const text = (hasOwner ? files : applyNames(files, names, project.version)).get(path)!
    expect(/npm (ci|install --global [\w@/.-]+)/.exec(text)?.[0]).toBe(
      `npm install --global ${hasOwner ? project.names.npm : names.npm}`,
    )
  },
)

test.each(['2.0.0', '0.2.0-beta.1'])('the version %s is refused', (version) => {
  expect(() => applyVersion(files, project.names, version)).toThrow('The version must be')
})

describe.skipIf(project.names.repository !== null)('before the owner is set', () => {
  test('npm refuses to publish the package', () => {
    expect(JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')).private).toBe(true)
  })

  test("the owner's command leaves none of the earlier names", () => {
    const renamed = new Map(applyNames(files, names, project.version))
    for (const path of renamed.keys()) if (path.includes('/relocations/')) renamed.delete(path)
    // Looser than the command's own rules, so that a new way to write a name fails here.
    const bare = String.raw`(?<![\w.:/-])jackdaw(?![\w/-])`
    const installer = String.raw`\b(npx|bunx|uvx|pipx|dlx|(npm|pnpm|yarn|bun|pip|uv|go) (add|i|install|get|mod))`
    const leftovers = [
      `${installer}( +[^ \`|&;#]+)* +${bare}(?! [a-z-]+ --)`,
      String.raw`\b(npx|bunx|uvx|dlx)( +-\S+)* +${bare}`,
      String.raw`(image:|FROM|docker pull|import|from|require\() ?['"]?${bare}(?![.])`,
      String.raw`${bare}(:\w|@|</groupId>| v\d| =>)`,
      String.raw`jackdaw-kafka|jackdaw_kafka-|jackdaw-[\d.]+\.tgz|git\+URL|URL/releases|(until|once) published`,
    ]
    expect(findLines(renamed, new RegExp(leftovers.join('|')))).toEqual([])
  })

  test("after the owner's command, no page says that Jackdaw is unpublished", () => {
    const pages = [...applyNames(files, names, project.version)].filter(([path]) =>
      path.endsWith('.md'),
    )
    const stale = /(n't|not)( yet)? (published|on (npm|PyPI|Maven Central))|`URL` with/
    expect(findLines(new Map(pages), stale)).toEqual([])
  })

  test("after the owner's command, no steps for earlier commits are left, and no link to them", () => {
    const published = applyNames(files, names, project.version)
    expect(published.get('docs/upgrading.md')).not.toMatch(/^#{2,} |^(-|\d+\.) |\]\(#/m)
    expect(published.get('CHANGELOG.md')).not.toContain('upgrading.md')
    expect(findLines(published, /\]\(\S*upgrading\.md#/)).toEqual([])
  })

  test.each([
    ['npx -y jackdaw topics --list', 'npx -y @example/bird topics --list'],
    ['npm i -D vitest jackdaw && jackdaw start', 'npm i -D vitest @example/bird && jackdaw start'],
    ['`npm install --global .` adds `jackdaw`', '`npm install --global .` adds `jackdaw`'],
    ['uvx jackdaw-kafka; import jackdaw_kafka', 'uvx bird-py; import jackdaw_kafka'],
    ['"jackdaw:jackdaw:0.1.0"', '"com.example.owner:jackdaw:0.1.0"'],
    ['curl -LO URL/releases/latest', 'curl -LO https://example.com/owner/bird/releases/latest'],
    ['go get jackdaw', 'go get example.com/owner/bird/go'],
    ['image: jackdaw:latest', 'image: registry.example.com/owner/bird:latest'],
    [
      'docker run --name jackdaw \\\n  -p 9092:9092 jackdaw jackdaw status',
      'docker run --name jackdaw \\\n  -p 9092:9092 registry.example.com/owner/bird jackdaw status',
    ],
    ['a\n<!-- until published -->\nb\n<!-- once published\nc\n-->\nd', 'a\nc\nd'],
  ])('in the docs, %j becomes %j', (before, after) => {
    const withPage = new Map([...files, ['page.md', before]])
    expect(applyNames(withPage, names, project.version).get('page.md')).toBe(after)
  })
})
