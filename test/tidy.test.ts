/**
 * The rules of docs/internals/architecture.md for every file: the direction of imports, and the
 * folders that may use the clock, the disk and the network.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { apis } from '../src/protocol/apis/index.ts'
import { vectorLines } from './support/vectors.ts'

const root = fileURLToPath(new URL('..', import.meta.url))

const cores = ['raft', 'metadata', 'partition', 'groups', 'transactions', 'shares']
const lower = ['base', 'host', 'protocol']

const clientSide = [...lower, 'wire', 'client', 'record-json']
const registry = ['schemas', 'registry/core', 'registry/client', 'registry/server']

/** The layers, as directories of `src`, and the other layers that each may import. */
const allowed: { readonly [layer: string]: readonly string[] } = {
  base: [],
  host: ['base'],
  protocol: ['base'],
  ...Object.fromEntries(cores.map((core) => [core, ['base', 'protocol']])),
  log: lower,
  security: lower,
  wire: [...lower, 'security'],
  client: [...lower, 'wire'],
  broker: [...lower, ...cores, 'log', 'security', 'wire'],
  cluster: ['base', 'host', 'security', 'broker'],
  'record-json': ['base', 'protocol'],
  compat: ['base', 'protocol', 'client'],
  'record-input': ['base', 'protocol', 'record-json', 'compat'],
  schemas: ['base', 'protocol'],
  inspect: [...clientSide, 'cluster'],
  'registry/core': ['base', 'protocol', 'schemas'],
  'registry/client': [...lower, 'wire', 'record-json', 'schemas', 'registry/core'],
  'registry/server': [...clientSide, 'cluster', ...registry],
  operations: [...clientSide, 'cluster', 'inspect', ...registry],
  drill: [...clientSide, 'cluster', 'library', 'operations', 'registry/client', 'record-input'],
  library: [...clientSide, 'cluster', 'registry/client'],
  'ui/server': [
    ...clientSide,
    'cluster',
    'inspect',
    'operations',
    'registry/client',
    'schemas',
    'ui',
  ],
  'ui/web': ['base', 'inspect', 'operations', 'schemas', 'ui'],
  ui: ['inspect', 'operations', 'schemas'],
  cli: [
    ...clientSide,
    ...registry,
    ...['metadata', 'log', 'security', 'cluster', 'inspect', 'operations', 'library'],
    ...['ui', 'ui/server', 'compat', 'record-input', 'drill'],
  ],
}

/** The first layer in the table that contains the path. */
const findLayer = (path: string): string =>
  Object.keys(allowed).find((layer) => path.startsWith(`src/${layer}/`)) ?? dirname(path)

/** Commands that are variants of a tool, and the tools that they may import. */
const variants: { readonly [command: string]: readonly string[] } = {
  'commands/consume': ['tools/console-consumer'],
  'commands/produce': ['tools/console-producer'],
  'commands/lag': ['tools/consumer-groups'],
  'tools/confluent.ts': ['tools/console-consumer', 'tools/console-producer'],
  'tools/client-metrics': ['tools/configs'],
  'tools/topics/alter-configs.ts': ['tools/configs'],
  'tools/topics/topic-options.ts': ['tools/configs'],
  'tools/console-share-consumer': ['tools/console-consumer'],
  'tools/share-consumer-perf-test': ['tools/consumer-perf-test'],
  'tools/verifiable-share-consumer': ['tools/verifiable-consumer'],
  'tools/consumer-perf-test/declaration.ts': ['tools/console-consumer'],
  'tools/share-groups/declaration.ts': ['tools/consumer-groups'],
  'tools/verifiable-producer/declaration.ts': ['tools/producer-perf-test'],
  'tools/streams-groups/declaration.ts': ['tools/consumer-groups', 'tools/share-groups'],
}

/** The only files outside a command's directory that may import from it. */
const commandTables = /^src\/cli\/(tools\.ts|declarations\.ts|option-names\.ts|program\/)/

/** Entry points and tables of other files. All other imports must name the file itself. */
const registries = [
  'src/protocol/apis/index.ts',
  'src/broker/handlers/index.ts',
  'src/library/index.ts',
]

/** Packages that only one file, or only one folder, may import. */
const oneFile = ['@node-rs/crc32', 'snappy', 'lz4-napi', '@toondepauw/node-zstd']
const cliAlone = ['commander', 'chalk', 'cli-table3', 'ora']

/** Time, randomness, disk and network. Only `src/host` may use them directly. */
const worldly = [
  'Date\\.now',
  'new Date\\(\\s*\\)',
  'performance\\.now',
  'process\\.hrtime',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'Math\\.random',
  'randomBytes',
  'randomUUID',
]
const worldlyModules =
  /^node:(fs|net|dgram|dns|http|https|http2|tls|timers|child_process|worker_threads)(\/|$)/

interface Source {
  /** Relative to the project's root, with slashes. */
  path: string
  folder: string
  text: string
  /** The text without comments and without the content of strings. */
  code: string
  /** `isLater` means a call of `import`, which loads the file when it is needed. */
  imports: { from: string; isType: boolean; isLater: boolean }[]
}

function filesUnder(folder: string, ending: RegExp): string[] {
  return readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && ending.test(entry.name))
    .map((entry) => relative(root, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .filter((path) => !path.includes('node_modules'))
    .sort()
}

const sources: Source[] = filesUnder('src', /\.tsx?$/).map((path) => {
  const text = readFileSync(join(root, path), 'utf8')
  const code = withoutComments(text)
  return { path, folder: findLayer(path), text, code, imports: importsOf(code) }
})

function withoutComments(text: string): string {
  const token =
    /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`|\/\*[\s\S]*?\*\/|\/\/[^\n]*/g
  return text.replace(token, (found) => (found.startsWith('/') ? '' : found))
}

function importsOf(code: string): Source['imports'] {
  const statement = /^(?:import|export)\b(\s+type\b)?[^'";]*?from\s+'([^']+)'|^import\s+'([^']+)'/gm
  const call = /\b(?:import|require|lazily)\(\s*'([^']+)'/g
  return [
    ...[...code.matchAll(statement)].map((match) => ({
      from: (match[2] ?? match[3])!,
      isType: match[1] !== undefined,
      isLater: false,
    })),
    ...[...code.matchAll(call)].map((match) => ({
      from: match[1]!,
      isType: false,
      isLater: true,
    })),
  ]
}

/** The path of a relative import, from the project's root. */
const target = (source: Source, from: string): string =>
  relative(root, join(root, dirname(source.path), from)).replaceAll('\\', '/')

/** The shortest loop through each file, without duplicates. */
function loopsOf(imports: ReadonlyMap<string, readonly string[]>): string[][] {
  const loops = new Map<string, string[]>()
  for (const start of imports.keys()) {
    const importers = new Map<string, string>()
    const reached = [start]
    for (const path of reached) {
      for (const imported of imports.get(path) ?? []) {
        if (importers.has(imported)) continue
        importers.set(imported, path)
        reached.push(imported)
      }
    }
    const last = importers.get(start)
    if (last === undefined) continue
    const loop: string[] = []
    for (let path = last; path !== start; path = importers.get(path)!) loop.unshift(path)
    loop.unshift(start)
    const key = [...loop].sort().join()
    if (!loops.has(key)) loops.set(key, loop)
  }
  return [...loops.values()]
}

function complaints(rule: (source: Source) => string[]): string[] {
  return sources.flatMap((source) => rule(source).map((what) => `${source.path}: ${what}`))
}

test('the rules find the sources and their imports', () => {
  expect(sources.length).toBeGreaterThan(200)
  const folders = new Set(sources.map(({ folder }) => folder))
  expect([...folders].filter((folder) => !(folder in allowed))).toEqual([])
  expect(sources.flatMap(({ imports }) => imports).length).toBeGreaterThan(500)
})

test('imports point downwards', () => {
  const wrong = complaints((source) =>
    source.imports
      .filter(({ from }) => from.startsWith('.'))
      .map(({ from }) => findLayer(target(source, from)))
      .filter((folder) => folder !== source.folder && !allowed[source.folder]!.includes(folder))
      .map((folder) => `imports from ${folder}`),
  )
  expect(wrong).toEqual([])
})

test('commands do not import each other, and shared code imports no command', () => {
  const findCommand = (path: string) => /^src\/cli\/((?:commands|tools)\/[^/]+)/.exec(path)?.[1]
  const wrong = complaints((source) => {
    if (commandTables.test(source.path)) return []
    const own = findCommand(source.path)
    const extended = variants[own ?? ''] ?? variants[source.path.slice('src/cli/'.length)] ?? []
    return source.imports
      .filter(({ from }) => from.startsWith('.'))
      .flatMap(({ from }) => findCommand(target(source, from)) ?? [])
      .filter((command) => command !== own && !extended.includes(command))
      .map((command) => `imports from ${command}`)
  })
  expect(wrong).toEqual([])
})

test('operations, the registry and the web UI work without a terminal', () => {
  const wrong = complaints(({ path, code }) =>
    /^src\/(operations|drill|registry|ui|inspect)\//.test(path)
      ? [...code.matchAll(/\bstd(?:in|out|err)\b|\bconsole\.\w+\(/g)].map(
          ([word]) => `uses ${word}`,
        )
      : [],
  )
  expect(wrong).toEqual([])
})

test('inspect imports nothing that changes a cluster', () => {
  const writers = /^src\/(client\/(producer|write-records)|cluster\/(start|pause))\.ts$/
  const change =
    /^(add|alter|commit|create|delete|elect|forget|incrementalAlter|remove|set|stop|update)[A-Z]|^produce$/
  const statement = /^import \{([^}]*)\} from '(\.[^']+)'/gm
  const wrong = complaints((source) => {
    if (source.folder !== 'inspect') return []
    return [...source.code.matchAll(statement)].flatMap(([, list, from]) => {
      const path = target(source, from!)
      if (!/^src\/(client|cluster|protocol\/apis)\//.test(path)) return []
      const names = list!.match(/\w+/g)!
      return names.filter((name) => writers.test(path) || change.test(name))
    })
  })
  expect(wrong).toEqual([])
})

test('the browser imports only types from operations', () => {
  const wrong = complaints((source) =>
    source.imports
      .filter(({ isType }) => !isType && ['ui', 'ui/web'].includes(source.folder))
      .filter(({ from }) => target(source, from).startsWith('src/operations/'))
      .map(({ from }) => `imports ${from}`),
  )
  expect(wrong).toEqual([])
})

/** The files of `src/cli` that match `pattern`, apart from those in `directories`. */
const findInCli = (pattern: RegExp, directories: RegExp): string[] =>
  sources
    .filter(({ folder, code }) => folder === 'cli' && pattern.test(code))
    .map(({ path }) => path.slice('src/cli/'.length))
    .filter((name) => !directories.test(name))

test('only cli/run and cli/output ask about the terminal', () => {
  // Use `applies` for what a command does, and `shows` for how it reports.
  const asks = /\.isTerminal\b|[{,] isTerminal[ ,]|\b(hasTerminal|terminalConditions)\b/
  expect(findInCli(asks, /^(run|output)\//)).toEqual([])
})

test('only audience.ts decides who is reading', () => {
  const decides =
    /\bhasKafkaSyntax\b|\bverb [!=]== undefined|\.(isKafkaScript|isForPerson|isOwnCommand)\b/
  expect(findInCli(decides, /^run\/(audience|machine)\.ts/)).toEqual([])
})

test('only the runner parses the command line of a tool', () => {
  const parses = /options\/(parse|version)\.ts|\bparseCommand\b|\bcreateInvocation\b/
  expect(findInCli(parses, /^(run|options|program)\//)).toEqual([])
})

test('src/cli contains no HTTP server', () => {
  const wrong = complaints(({ folder, code }) =>
    folder === 'cli' && /\bserve(Handed)?Http\b|node:https?\b/.test(code) ? ['serves HTTP'] : [],
  )
  expect(wrong).toEqual([])
})

test('imports form no loops', () => {
  const imports = new Map(
    sources.map((source) => [
      source.path,
      source.imports
        .filter(({ from }) => from.startsWith('.'))
        .map(({ from }) => target(source, from)),
    ]),
  )
  expect(loopsOf(imports).map((loop) => [...loop, loop[0]].join(' -> '))).toEqual([])
})

describe('code that few need does not load at a start', () => {
  /** The files and packages that these files load at once. */
  function loadedBy(paths: readonly string[]): string[] {
    const loaded = new Set(paths)
    // The loop also visits the files that it adds.
    for (const path of loaded) {
      const source = sources.find((each) => each.path === path)
      for (const { from, isType, isLater } of source?.imports ?? []) {
        if (!isType && !isLater) loaded.add(from.startsWith('.') ? target(source!, from) : from)
      }
    }
    return [...loaded]
  }

  const inCli = (...names: string[]) => names.map((name) => `src/cli/${name}.ts`)
  const tools = ['topics', 'console-producer', 'console-consumer', 'consumer-groups']

  test.each([
    {
      start: 'a cluster without --secure',
      paths: [
        'src/library/kafka.ts',
        ...inCli('commands/run/run', 'local/start', 'commands/start/start-attached'),
      ],
      unwanted: /security\/authority/,
    },
    {
      start: 'a broker',
      paths: ['src/broker/entry.ts', ...inCli('commands/broker/broker')],
      unwanted: /^src\/(schemas|shares)\/|groups\/(share|streams)\/handle|^(?!src\/|node:)/,
    },
    {
      start: 'a tool',
      paths: [...tools.map((name) => `src/cli/tools/${name}/${name}.ts`), ...inCli('main')],
      unwanted:
        /^src\/(schemas|registry|broker\/node)|records\/registry|streams|settings\/security|aws-|host\/(http-c|system-auth|routes\/ssh)|^(?!src\/|node:)/,
    },
  ])('$start', ({ paths, unwanted }) => {
    const loaded = loadedBy(paths)
    expect(loaded.length).toBeGreaterThan(100)
    expect(loaded.filter((path) => unwanted.test(path))).toEqual([])
    // The first object of Intl takes 10 ms.
    const slow = sources.filter(({ code }) => /^(export )?const \w+ = new Intl\./m.test(code))
    expect(slow.map(({ path }) => path).filter((path) => loaded.includes(path))).toEqual([])
  })
})

test('an import of a file has its full name', () => {
  const wrong = complaints(({ path, imports }) =>
    imports
      // The compiler of AssemblyScript adds `.ts` itself.
      .filter(() => !path.endsWith('.as.ts'))
      .filter(({ from }) => from.startsWith('.') && !/\.(tsx?|json|css)$/.test(from))
      .map(({ from }) => `imports ${from}`),
  )
  expect(wrong).toEqual([])
})

test('only src/host uses time, randomness, disk and network directly', () => {
  const calls = new RegExp(`(?<![\\w.])(?:${worldly.join('|')})\\b`, 'g')
  const wrong = complaints(({ folder, code, imports }) => {
    // The page runs in a browser, whose own clock and network it uses.
    if (folder === 'host' || folder === 'ui/web') return []
    const modules = imports
      .filter(({ from, isType }) => !isType && worldlyModules.test(from))
      .map(({ from }) => `imports ${from}`)
    const found = [...code.matchAll(calls)].map(([call]) => `says ${call}`)
    return [...modules, ...found]
  })
  expect(wrong).toEqual([])
})

test('only src/host knows which operating system it runs on', () => {
  const checks = /\bprocess\.(?:platform|gete?uid|kill)\b|\bplatform\(\)|'(?:win32|darwin)'/g
  const wrong = complaints(({ folder, code, imports }) => {
    if (folder === 'host') return []
    const modules = imports.filter(({ from }) => /host\/(platform\.ts|windows\/)/.test(from))
    const found = [...code.matchAll(checks)].map(([check]) => `says ${check}`)
    return [...modules.map(({ from }) => `imports ${from}`), ...found]
  })
  expect(wrong).toEqual([])
})

test('the cores are pure: they import no module of Node, and never wait', () => {
  const impure = /\bawait\b|\basync\b|\bPromise\b|\bprocess\.|\bconsole\./g
  const wrong = complaints(({ folder, code, imports }) => {
    if (![...cores, 'registry/core'].includes(folder)) return []
    const modules = imports.filter(({ from }) => !from.startsWith('.'))
    const found = [...code.matchAll(impure)].map(([word]) => `says ${word}`)
    return [...modules.map(({ from }) => `imports ${from}`), ...found]
  })
  expect(wrong).toEqual([])
})

describe('packages', () => {
  const { dependencies, devDependencies } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  ) as { [kind: string]: { [name: string]: string } }
  const importers = (name: string) =>
    sources
      .filter(({ imports }) => imports.some(({ from, isType }) => from === name && !isType))
      .map(({ path }) => path)

  test.each(oneFile)('%s is imported in one file', (name) => {
    expect(importers(name)).toHaveLength(1)
  })

  test.each(cliAlone)('only src/cli imports %s', (name) => {
    expect(importers(name).filter((path) => !path.startsWith('src/cli/'))).toEqual([])
  })

  const importedBy = (some: readonly Source[]) => {
    const names = some.flatMap(({ imports }) =>
      imports.map(({ from }) => from).filter((from) => !/^(\.|node:)/.test(from)),
    )
    const packages = names.map((name) => name.replace(/^([^@/]+|@[^/]+\/[^/]+)\/.*$/, '$1'))
    return [...new Set(packages)].sort()
  }

  test('package.json declares every imported package', () => {
    const declared = { ...dependencies, ...devDependencies }
    expect(importedBy(sources).filter((name) => !(name in declared))).toEqual([])
  })

  test('the build knows every package that is loaded at its first use', async () => {
    const { bundledPackages, nativePackages } = await import(
      join(root, 'scripts/lazy-packages.mjs')
    )
    const loaded = sources.flatMap(({ code }) =>
      [...code.matchAll(/\blazily\('(?!node:)([^']+)'\)/g)].map(([, name]) => name),
    )
    expect(loaded.sort()).toEqual([...bundledPackages, ...nativePackages].sort())
  })

  test("users install only the native packages and the CLI's libraries", async () => {
    const { nativePackages } = await import(join(root, 'scripts/lazy-packages.mjs'))
    const installed = [...nativePackages, 'chalk', 'cli-table3', 'commander', 'ora']
    expect(Object.keys(dependencies!).sort()).toEqual(installed.sort())
  })
})

test('only registries are called index, and no file only re-exports others', () => {
  const indexes = sources.filter(({ path }) => path.endsWith('/index.ts')).map(({ path }) => path)
  expect(indexes.filter((path) => !registries.includes(path))).toEqual([])
  const barrels = complaints(({ code }) =>
    /^export \* from/m.test(code) ? ['re-exports all'] : [],
  )
  expect(barrels).toEqual([])
})

test('no file names a folder outside the project', () => {
  const files = ['src', 'test', 'bench', 'scripts', 'docs', '.ci'].flatMap((folder) =>
    filesUnder(folder, /\.(ts|mjs|js|md|json|sh|py|go|rs|java)$|run$/),
  )
  const wrong = [...files, 'README.md', 'package.json']
    .filter((path) => !path.startsWith('test/kafka/vectors/'))
    .flatMap((path) =>
      pathsOutside(path, readFileSync(join(root, path), 'utf8')).map((name) => `${path}: ${name}`),
    )
  expect(wrong).toEqual([])
})

/** Relative paths in a text that lead out of the project, from the file itself or from the root. */
function pathsOutside(path: string, text: string): string[] {
  const relatives = [...text.matchAll(/(?<![\w./])(?:\.\.\/)+[\w.-]*/g)].map(([name]) => name)
  const joined = [...text.matchAll(/\b\w*[rR]oot,\s*'\.\.'/g)].map(([call]) => call)
  const leaves = (name: string) => join(dirname(path), name).startsWith('..')
  return [...relatives.filter(leaves), ...joined]
}

test('every API has vectors for its request and its response', () => {
  const missing = apis.flatMap(({ name }) => {
    const lines = vectorLines<{ direction: string }>(`messages/${name}.jsonl`)
    return ['request', 'response']
      .filter((wanted) => !lines.some(({ direction }) => direction === wanted))
      .map((direction) => `${name} ${direction}`)
  })
  expect(missing).toEqual([])
})

test('only the client decides to retry a request', () => {
  const retry = /\.retrying\(|\.requestEach\(|\bretryEach\(|\bNotYet\b/
  const wrong = filesUnder('src', /\.ts$/).filter(
    (path) => !path.startsWith('src/client/') && retry.test(readFileSync(join(root, path), 'utf8')),
  )
  expect(wrong).toEqual([])
})

test('no test is skipped or runs alone', () => {
  const aside = /\b(?:test|it|describe)\.(?:only|skip|todo)\b/
  const wrong = filesUnder('test', /\.test\.ts$/).filter((path) =>
    aside.test(withoutComments(readFileSync(join(root, path), 'utf8'))),
  )
  expect(wrong).toEqual([])
})

test('the rules detect what they forbid', () => {
  const code = withoutComments(
    "// import 'a'\nimport type { A } from './a.ts'\nawait import('x')\n",
  )
  expect(importsOf(code)).toEqual([
    { from: './a.ts', isType: true, isLater: false },
    { from: 'x', isType: false, isLater: true },
  ])
  expect(importsOf("import {\n  one,\n  two,\n} from './b.ts'\n")).toEqual([
    { from: './b.ts', isType: false, isLater: false },
  ])
  const up = '..'
  const outside = `join(root, '${up}', 'facts')\n'${up}/../facts'\n'${up}/support/vectors.ts'`
  expect(pathsOutside('test/log.test.ts', outside)).toEqual([`${up}/../facts`, `root, '${up}'`])
  const loop = { 'a.ts': ['b.ts'], 'b.ts': ['c.ts', 'd.ts'], 'c.ts': ['a.ts'], 'd.ts': [] }
  expect(loopsOf(new Map(Object.entries(loop)))).toEqual([['a.ts', 'b.ts', 'c.ts']])
  expect(worldlyModules.test('node:fs/promises')).toBe(true)
  expect(worldlyModules.test('node:path')).toBe(false)
})

test("only node-internals.ts uses Node's private APIs", () => {
  const isPrivate = /\._[a-z]|\{ _[a-z]\w*[,: ]|getOwnPropertySymbols|process\.binding/
  const users = sources.filter(({ code }) => isPrivate.test(code)).map(({ path }) => path)
  expect(users).toEqual(['src/host/node-internals.ts'])
})
