// Bundles every command. The commands share the code that they have in common, and what is behind
// an `import()` is loaded when it is needed. Node starts scripts some milliseconds sooner than
// modules, but esbuild splits only modules into chunks. So chunk-function.mjs rewrites each chunk
// as a function, and load.cjs runs the files.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, context } from 'esbuild'
import describeOldNode from '../bin/node-version.js'
import { pageFiles } from './build-page.mjs'
import { compileChunk, linkChunk } from './chunk-function.mjs'
import { bundledPackages, nativePackages } from './lazy-packages.mjs'
import { findPackages, formatNotices } from './notices.mjs'
import { sharedFiles } from './shared-files.mjs'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const options = {
  platform: 'node',
  target: 'node20.19',
  minifySyntax: true,
  minifyWhitespace: true,
}

await import('./ts.mjs')
const { toolNames } = await import('../src/cli/tools.ts')
const { confluentTools } = await import('../src/cli/tools/confluent.ts')
const commands = {
  jackdaw: 'src/cli/main.ts',
  broker: 'src/broker/entry.ts',
  ...Object.fromEntries(toolNames.map((name) => [name, `tool:${name}`])),
  // What `import … from 'jackdaw'` gives; see below.
  library: 'src/library/index.ts',
}

/** What the processes of a temporary cluster load, in order. */
const program = [commands.jackdaw, 'src/cli/program/program.ts']
const temporaryClusterStarts = [
  [...program, 'src/cli/commands/run/run.ts'],
  [...program, 'src/cli/commands/start/start-attached.ts', 'src/library/kafka.ts'],
  [commands.broker, 'src/broker/registry-port.ts'],
]

/** Generates the entry point of each tool. */
const toolEntries = {
  name: 'tool-entries',
  setup(builder) {
    builder.onResolve({ filter: /^tool:/ }, ({ path }) => ({
      path: path.slice(5),
      namespace: 'tool',
    }))
    builder.onLoad({ filter: /./, namespace: 'tool' }, ({ path }) => ({
      contents: `import { runDirectly } from './program/run-directly.ts'\n${entryText(path)}`,
      resolveDir: join(root, 'src', 'cli'),
    }))
  },
}

// esbuild's process inherits these. Collecting its garbage less often saves a third of its time.
process.env.GOGC ??= '400'
process.env.GOMEMLIMIT ??= '800MiB'

/** Each call of `bundle` reuses what the previous one parsed and compiled. */
export async function createBundler() {
  const esbuild = await context({
    ...options,
    plugins: [toolEntries],
    absWorkingDir: root,
    entryPoints: commands,
    outdir: 'dist',
    bundle: true,
    splitting: true,
    format: 'esm',
    external: nativePackages,
    legalComments: 'none',
    sourcemap: 'external',
    sourcesContent: false,
    metafile: true,
    write: false,
  })
  const packages = await Promise.all(bundledPackages.map(bundlePackage))
  let compiled = new Map()
  const planFiles = createPlanner()

  /** Returns the files of dist/ in the order in which they must be written, and the source maps. */
  async function bundle() {
    const [{ outputFiles, metafile }, page] = await Promise.all([
      esbuild.rebuild(),
      pageFiles(build, root),
    ])
    const texts = new Map(outputFiles.map(({ path, text }) => [basename(path), text]))
    const chunks = chunksOf(metafile)
    const previous = compiled
    compiled = new Map()
    const compile = (name) => {
      const chunk = { name, text: texts.get(`${name}.js`), map: texts.get(`${name}.js.map`) }
      return compileChunk(chunk, options, { previous, current: compiled })
    }
    const bodies = Promise.all(Object.keys(chunks).map(async (name) => [name, await compile(name)]))
    const scripts = linkFiles(planFiles(chunks, metafile), new Map(await bodies))
    const code = scripts.map(({ name, text }) => [name, text])
    const inputs = [Object.keys(metafile.inputs), page.inputs, packages.map(({ inputs }) => inputs)]
    return {
      files: new Map([
        ...packages.map(({ file }) => file),
        ...code,
        ...entryFiles(code),
        ...Object.entries(page.files),
        ...noticeFiles(inputs.flat(2)),
      ]),
      sourceMaps: new Map(scripts.map(({ name, map }) => [`${name}.map`, map])),
    }
  }
  return { bundle, dispose: () => esbuild.dispose() }
}

/**
 * Returns a function that decides which chunks each file has. The grouping is slow to compute and
 * affects only start-up time, so a rebuild keeps it unless the chunks or their imports changed.
 */
function createPlanner() {
  let previous
  return (chunks, metafile) => {
    const names = Object.keys(chunks)
    // The name of a chunk changes with every edit, but its position doesn't.
    const positionOf = new Map(names.map((name, index) => [name, index]))
    const positions = (list) => list.map((name) => positionOf.get(name))
    const graph = JSON.stringify(
      Object.values(chunks).map(({ isCommand, imports, lazyImports }) => [
        isCommand,
        positions(imports).sort(),
        positions(lazyImports).sort(),
      ]),
    )
    if (previous?.graph !== graph) {
      const urgentStarts = temporaryClusterStarts.map((paths) =>
        paths.map((path) => findChunk(metafile, path)),
      )
      previous = { graph, groups: sharedFiles(chunks, urgentStarts).map(positions) }
    }
    const groups = previous.groups.map((group) => group.map((index) => names[index]))
    return commandsLast(groups.map((group) => [fileName(chunks, group), group]))
  }
}

/** A command that starts during the writes then finds all its old files or all its new ones. */
function commandsLast(files) {
  const isCommand = (file) => Object.hasOwn(commands, file)
  return files.sort(([one], [other]) => isCommand(one) - isCommand(other))
}

/**
 * Each file is a function that returns the exports of a chunk, and runs the chunk at the first
 * call. The parentheses around each function let V8 compile it at once: it would otherwise read
 * most of them twice.
 */
function linkFiles(files, bodies) {
  const fileOf = new Map(files.flatMap(([file, names]) => names.map((name) => [name, file])))
  return files.map(([file, names]) => {
    let text = '(function(__load,require,__url){const __loaded={},__chunks={\n'
    let line = 1
    const sections = []
    for (const name of names) {
      const { code, map, lines } = bodies.get(name)
      text += `"${name}":(function(__exports){${linkChunk(bodies.get(name), file, fileOf)}\n${code}}),\n`
      sections.push(`{"offset":{"line":${line + 1},"column":0},"map":${map}}`)
      line += lines + 1
    }
    text += `};
function __chunk(name){let exports=__loaded[name];if(exports===void 0)__chunks[name](exports=__loaded[name]={});return exports}
return __chunk
})
`
    return { name: `${file}.js`, text, map: `{"version":3,"sections":[${sections}]}` }
  })
}

/** Written after `code`: no compiled code of an old file may get the hash of the new ones. */
function entryFiles(code) {
  const hash = createHash('sha256')
  for (const part of code.flat()) hash.update(part)
  const loader = readFileSync(join(root, 'scripts', 'load.cjs'), 'utf8')
    .replace('BUILD', hash.digest('hex').slice(0, 16))
    .replace("['PACKAGES']", JSON.stringify(bundledPackages))
  const types = readFileSync(join(root, 'src', 'library', 'types.ts'), 'utf8')
  return [
    ['load.cjs', loader],
    ...Object.keys(commands).map((name) => [`${name}.cjs`, formatEntry(name)]),
    ['package.json', '{ "type": "commonjs" }\n'],
    // Node finds the names for `import` in a plain text like this one.
    ['index.cjs', formatEntry('library', `exports.startKafka = ${loadText('library')}.startKafka`)],
    ['index.d.ts', `${types}\nexport declare const startKafka: StartKafka\n`],
  ]
}

/** Every artifact has all of dist/, and most of them ship the native packages next to it. */
function noticeFiles(inputs) {
  const native = nativePackages.map((name) => `node_modules/${name}`)
  const packages = findPackages([...inputs, ...native], root)
  const list = packages.map(({ name, version, license }) => ({ name, version, license }))
  return [
    ['THIRD-PARTY-NOTICES.txt', formatNotices(packages)],
    ['third-party.json', `${JSON.stringify(list)}\n`],
  ]
}

const chunkName = (path) => basename(path, '.js')

function entryText(name) {
  if (Object.hasOwn(confluentTools, name)) {
    return `import { confluentTools } from './tools/confluent.ts'
      confluentTools['${name}'].loadTool().then((tool) => runDirectly(tool))`
  }
  return `import { tool } from './tools/${name}/${name}.ts'\nrunDirectly(tool)`
}

async function bundlePackage(name) {
  const { outputFiles, metafile } = await build({
    ...options,
    absWorkingDir: root,
    entryPoints: [name],
    bundle: true,
    format: 'cjs',
    legalComments: 'none',
    metafile: true,
    write: false,
  })
  return {
    file: [`package-${basename(name)}.cjs`, outputFiles[0].text],
    inputs: Object.keys(metafile.inputs),
  }
}

function findChunk(metafile, source) {
  const found = Object.entries(metafile.outputs).find(([, output]) => output.entryPoint === source)
  if (found === undefined) throw new Error(`${source} is neither a command nor loaded lazily`)
  return chunkName(found[0])
}

function chunksOf({ outputs }) {
  const scripts = Object.entries(outputs).filter(([path]) => path.endsWith('.js'))
  const entries = scripts.map(([path, { bytes, entryPoint, imports }]) => {
    const name = chunkName(path)
    const imported = (wanted) =>
      imports
        .filter(({ kind, external }) => kind === wanted && !external)
        .map((each) => chunkName(each.path))
    const chunk = {
      bytes,
      isCommand: entryPoint !== undefined && entryPoint === commands[name],
      // Confluent's console tools are Kafka's with other defaults.
      isVariant: Object.hasOwn(confluentTools, name),
      imports: imported('import-statement'),
      lazyImports: imported('dynamic-import'),
    }
    return [name, chunk]
  })
  return Object.fromEntries(entries)
}

/**
 * A file's name changes with its content: esbuild names a chunk after a hash of its text and of the
 * chunks that it imports.
 */
function fileName(chunks, names) {
  const command = names.find((name) => chunks[name].isCommand)
  if (command !== undefined || names.length === 1) return command ?? names[0]
  const hash = createHash('sha256').update([...names].sort().join())
  return `shared-${hash.digest('hex').slice(0, 8)}`
}

/** Checks the version of Node.js before load.cjs, which an old one can't parse. */
function formatEntry(command, load = loadText(command)) {
  // The library's process is the user's, so it must not end.
  const refuse =
    command === 'library' ? 'throw new Error(oldNode)' : 'console.error(oldNode); process.exit(1)'
  return `const oldNode = (${describeOldNode})()\nif (oldNode !== null) { ${refuse} }\n${load}\n`
}

/** Runs a command and returns its exports. */
function loadText(command) {
  return `require("./load.cjs")("${command}")("${command}")`
}
