/** Replaces the names of an unpublished Jackdaw with the owner's. */
import { posix } from 'node:path'
import type { Files } from './edits.ts'
import { formatFileStems, type OwnedNames } from './names.ts'

/** What precedes a name, the name, and its replacement. */
type Rule = [before: string, name: string, replacement: string]

const end = String.raw`(?![\w-])`
const relocatedArtifacts = ['jackdaw', 'jackdaw-embedded-kafka', 'jackdaw-node']

export function applyNames(files: Files, names: OwnedNames, version: string): Files {
  const result = new Map(files)
  for (const [path, text] of files) {
    const current = path.endsWith('.md') ? selectPublishedText(text) : text
    result.set(path, applyRules(current, listRules(path, names)))
  }
  const edit = (path: string, change: (text: string) => string) => {
    const text = change(result.get(path)!)
    if (text === result.get(path)) throw new Error(`${path} has no place for the new names.`)
    result.set(path, text)
  }
  edit('package.json', (text) => editManifest(text, names))
  edit('package-lock.json', (text) => editLockFile(text, names))
  for (const [path, hint, replacement] of listHints(names)) {
    edit(path, (text) => text.replace(hint, replacement))
  }
  edit('python/pyproject.toml', (text) => text.replace('[project.scripts]', formatUrls(names)))
  edit('python/README.md', (text) => makeLinksAbsolute(text, names))
  edit('java/pom.xml', (text) => text.replace('  <licenses>', formatPomMetadata(names)))
  for (const artifact of relocatedArtifacts) {
    const directory = `relocations/${artifact}`
    result.set(`java/${directory}/pom.xml`, formatRelocation(artifact, names, version))
    edit('java/pom.xml', (text) =>
      text.replace('  </modules>', `    <module>${directory}</module>\n$&`),
    )
  }
  return result
}

/** Instructions that can install by name once there is one. */
function listHints({ npm }: OwnedNames): [path: string, hint: RegExp, replacement: string][] {
  const install = `npm install --global ${npm}`
  return [
    [
      'README.md',
      /^(With Node\.js .*), in a clone of this repository:$/m,
      `$1:\n\n\`\`\`sh\n${install}\n\`\`\`\n\nOr, in a clone of this repository:`,
    ],
    ['README.md', /^npm install --global \. .*$/m, install],
    ['go/process.go', /"npm ci [^"]*" in a clone of Jackdaw/, `"${install}"`],
    ['scripts/package/launcher.sh', /and the npm package\./g, `and the npm package: ${install}`],
  ]
}

/** See "Names in the documentation" in docs/internals/releasing.md. */
function selectPublishedText(text: string): string {
  return text.replace(/^<!-- until published -->\n.*?^<!-- once published\n(.*?)^-->\n/gms, '$1')
}

/** The command, the Java package and the Python module keep their names. */
function listRules(path: string, names: OwnedNames): Rule[] {
  const stems = formatFileStems(names)
  const words = String.raw`(?: +[^\s\`|&;#]+)*? +`
  const options = String.raw`(?: +-[\w=-]+)* +`
  const npm: Rule[] = [
    [String.raw`\b(?:npx|bunx|(?:pnpm|yarn) dlx|npm exec)${options}`, `jackdaw${end}`, names.npm],
    [
      String.raw`\b(?:npm|pnpm|yarn|bun) (?:install|i|add|uninstall)${words}`,
      `jackdaw${end}`,
      names.npm,
    ],
    [String.raw`(?:\bfrom |\b(?:require|import)\()['"]`, `jackdaw(?=['"])`, names.npm],
    [String.raw`(?:node_modules|npmjs\.com/package)/`, `jackdaw${end}`, names.npm],
    ['', String.raw`jackdaw(?=-[\d.]+\.tgz)`, stems.tarball],
  ]
  const pypi: Rule[] = [
    ['', `jackdaw-kafka${end}`, names.pypi],
    ['', String.raw`jackdaw_kafka(?=-\d)`, stems.wheel],
  ]
  const maven: Rule[] = [
    ['<groupId>|includeGroup "', `jackdaw(?=[<"])`, names.mavenGroup],
    ['', 'jackdaw(?=:jackdaw)', names.mavenGroup],
  ]
  const image: Rule[] = [
    [String.raw`(?:\bimage: *|\bFROM |ImageName\.parse\()['"]?`, `jackdaw${end}`, names.image],
    [
      String.raw`\b(?:docker|podman) (?:run|create|pull)(?:(?!\sjackdaw\s)(?:--name jackdaw|\\\n|[^\n\`]))*?(?<!--name) `,
      String.raw`jackdaw(?![\w/-])`,
      names.image,
    ],
    [String.raw`(?<![\w:/-])`, String.raw`jackdaw(?=:(?:latest|\d+\.\d))`, names.image],
  ]
  const go: Rule[] = [
    [String.raw`^(?:\t|import )"`, 'jackdaw(?="$)', names.goModule],
    [
      String.raw`\bgo (?:get|doc)${options}|^(?:module|replace) | -(?:require|replace) `,
      `jackdaw${end}`,
      names.goModule,
    ],
    ['', String.raw`jackdaw(?= v\d+\.\d)`, names.goModule],
  ]
  if (path.startsWith('go/')) return [...go, ['npmPackage = "', 'jackdaw', names.npm]]
  if (path.startsWith('java/')) return maven
  if (path.startsWith('python/pyproject')) return pypi
  if (/^(package|scripts\/)/.test(path)) return []
  const repository: Rule[] = [
    [String.raw`\bgit\+|\bgit clone `, 'URL', `${names.repository}.git`],
    [String.raw`\b`, 'URL(?=/releases)', names.repository],
  ]
  return [...npm, ...pypi, ...maven, ...image, ...go, ...repository]
}

/** Uses a single pass, because the new names usually contain the old ones. */
function applyRules(text: string, rules: readonly Rule[]): string {
  const matches = rules.flatMap(([before, name, replacement]) =>
    [...text.matchAll(new RegExp(`(${before})${name}`, 'gm'))].map((match) => ({
      start: match.index + match[1]!.length,
      end: match.index + match[0].length,
      replacement,
    })),
  )
  let result = ''
  let position = 0
  for (const match of matches.sort((one, other) => one.start - other.start)) {
    if (match.start < position) continue
    result += text.slice(position, match.start) + match.replacement
    position = match.end
  }
  return result + text.slice(position)
}

const formatJson = (value: object) => `${JSON.stringify(value, null, 2)}\n`

/** Of a package's commands, npx runs the one that is named like the package. */
function addCommand(bin: Record<string, string>, { npm }: OwnedNames): Record<string, string> {
  const command = npm.replace(/^@.*\//, '')
  if ((bin[command] ?? bin.jackdaw) !== bin.jackdaw) {
    throw new Error(`${command} is one of Jackdaw's tools. Choose another name for --npm.`)
  }
  return { ...bin, [command]: bin.jackdaw! }
}

function editManifest(text: string, names: OwnedNames): string {
  const { name: _name, private: _private, version, description, ...rest } = JSON.parse(text)
  return formatJson({
    name: names.npm,
    version,
    description,
    homepage: names.repository,
    repository: { type: 'git', url: `git+${names.repository}.git` },
    bugs: `${names.repository}/issues`,
    ...rest,
    release: { pypi: names.pypi, image: names.image },
    bin: addCommand(rest.bin, names),
  })
}

function editLockFile(text: string, names: OwnedNames): string {
  const lock = JSON.parse(text)
  const own = lock.packages['']
  const commands = Object.entries(addCommand(own.bin, names))
  own.bin = Object.fromEntries(commands.sort(([one], [other]) => one.localeCompare(other, 'en')))
  own.name = names.npm
  return formatJson({ ...lock, name: names.npm })
}

function formatUrls({ repository }: OwnedNames): string {
  return `[project.urls]
Repository = "${repository}"
Issues = "${repository}/issues"
Changelog = "${repository}/blob/HEAD/CHANGELOG.md"

[project.scripts]`
}

/** PyPI shows the page without the files around it. */
function makeLinksAbsolute(text: string, { repository }: OwnedNames): string {
  return text.replace(
    /\]\((?!\w+:|#)([^)]+)\)/g,
    (_, target) => `](${repository}/blob/HEAD/${posix.join('python', target)})`,
  )
}

function formatPomMetadata({ repository }: OwnedNames): string {
  return `  <url>${repository}</url>

  <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:${repository}.git</connection>
    <url>${repository}</url>
  </scm>

  <developers>
    <developer>
      <name>${repository.split('/')[3]}</name>
      <url>${posix.dirname(repository)}</url>
    </developer>
  </developers>

  <licenses>`
}

function formatRelocation(artifact: string, { mavenGroup }: OwnedNames, version: string): string {
  return `<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <!-- After "mvn install", projects can keep using the group "jackdaw". This isn't published. -->
  <groupId>jackdaw</groupId>
  <artifactId>${artifact}</artifactId>
  <version>${version}</version>
  <packaging>pom</packaging>

  <distributionManagement>
    <relocation>
      <groupId>${mavenGroup}</groupId>
    </relocation>
  </distributionManagement>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.1.4</version>
      </plugin>
    </plugins>
  </build>
</project>
`
}
