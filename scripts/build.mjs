// Bundles every command into dist/. The commands share the code that they have in common, and what
// is behind an `import()` is loaded when it is needed. Node starts scripts some milliseconds sooner
// than modules, but esbuild splits only modules into chunks. So each chunk is rewritten as a
// function here, and load.cjs runs the files.
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { pageFiles } from './build-page.mjs'
import { bundledPackages, nativePackages } from './lazy-packages.mjs'
import { sharedFiles } from './shared-files.mjs'

const { build, transform } = await import('esbuild').catch((error) => {
  if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error
  console.error('jackdaw cannot be built: its dependencies are missing. Run this first:  npm ci')
  process.exit(1)
})

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const dist = join(root, 'dist')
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
      contents: `import { runTool } from './run/run-tool.ts'\n${entryText(path)}`,
      resolveDir: join(root, 'src', 'cli'),
    }))
  },
}

const { outputFiles, metafile } = await build({
  ...options,
  plugins: [toolEntries],
  absWorkingDir: root,
  entryPoints: commands,
  outdir: dist,
  bundle: true,
  splitting: true,
  format: 'esm',
  external: nativePackages,
  legalComments: 'none',
  metafile: true,
  write: false,
})
const chunkName = (path) => basename(path, '.js')
const texts = new Map(outputFiles.map(({ path, text }) => [chunkName(path), text]))
const chunks = chunksOf(metafile)
const urgentStarts = temporaryClusterStarts.map((paths) => paths.map(findChunk))
const files = new Map(sharedFiles(chunks, urgentStarts).map((names) => [fileName(names), names]))
const fileOf = new Map([...files].flatMap(([file, names]) => names.map((name) => [name, file])))

const isCommand = (file) => Object.hasOwn(commands, file)
// The commands are written last. A command that starts meanwhile finds all its old files or all its
// new ones.
const inOrder = [...files].sort(([one], [other]) => isCommand(one) - isCommand(other))
const code = await Promise.all(
  inOrder.map(async ([file, names]) => [`${file}.js`, await fileText(file, names)]),
)
const hash = createHash('sha256').update(JSON.stringify(code)).digest('hex').slice(0, 16)
const loader = readFileSync(join(root, 'scripts', 'load.cjs'), 'utf8')
  .replace('BUILD', hash)
  .replace("['PACKAGES']", JSON.stringify(bundledPackages))
const types = readFileSync(join(root, 'src', 'library', 'types.ts'), 'utf8')

mkdirSync(dist, { recursive: true })
const before = readdirSync(dist)
const written = new Set()
for (const name of bundledPackages) write(`package-${name}.cjs`, await packageText(name))
for (const [name, text] of code) write(name, text)
// After the commands: no compiled code of an old file may get the hash of the new ones.
write('load.cjs', loader)
for (const name of Object.keys(commands)) write(`${name}.cjs`, `${loadText(name)}\n`)
write('package.json', '{ "type": "commonjs" }\n')
for (const [name, text] of Object.entries(await pageFiles(build, root))) write(name, text)
// Node finds the names for `import` in a plain text like this one.
write('index.cjs', `exports.startKafka = ${loadText('library')}.startKafka\n`)
write('index.d.ts', `${types}\nexport declare const startKafka: StartKafka\n`)
for (const name of before) {
  // A name with a dot is a partial file that another build is writing.
  if (written.has(name) || name.startsWith('.')) continue
  // Running commands keep adding files to this directory, so it can be emptied but not removed.
  const paths =
    name === 'compiled' ? readdirSync(join(dist, name)).map((file) => join(name, file)) : [name]
  for (const path of paths) rmSync(join(dist, path), { recursive: true, force: true })
}
console.log(`dist: ${Object.keys(commands).join(', ')}`)

function entryText(name) {
  if (Object.hasOwn(confluentTools, name)) {
    return `import { confluentTools } from './tools/confluent.ts'
      confluentTools['${name}'].loadTool().then((tool) => runTool(tool))`
  }
  return `import { tool } from './tools/${name}/${name}.ts'\nrunTool(tool)`
}

async function packageText(name) {
  const { outputFiles } = await build({
    ...options,
    absWorkingDir: root,
    entryPoints: [name],
    bundle: true,
    format: 'cjs',
    legalComments: 'none',
    write: false,
  })
  return outputFiles[0].text
}

function findChunk(source) {
  const found = Object.entries(metafile.outputs).find(([, output]) => output.entryPoint === source)
  if (found === undefined) throw new Error(`${source} is neither a command nor loaded lazily`)
  return chunkName(found[0])
}

function chunksOf({ outputs }) {
  const entries = Object.entries(outputs).map(([path, { bytes, entryPoint, imports }]) => {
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
function fileName(names) {
  const command = names.find((name) => chunks[name].isCommand)
  if (command !== undefined || names.length === 1) return command ?? names[0]
  const hash = createHash('sha256').update([...names].sort().join())
  return `shared-${hash.digest('hex').slice(0, 8)}`
}

/** Runs a command and returns its exports. */
function loadText(command) {
  return `require("./load.cjs")("${command}")("${command}")`
}

/**
 * A function that returns the exports of a chunk, and runs the chunk at the first call. The
 * parentheses around each function let V8 compile it at once: it would otherwise read most of them
 * twice.
 */
async function fileText(file, names) {
  const functions = names.map(
    async (name) => `"${name}":(function(__exports){${await chunkText(file, name)}})`,
  )
  return `(function(__load,require,__url){const __loaded={},__chunks={
${(await Promise.all(functions)).join(',\n')}
};
function __chunk(name){let exports=__loaded[name];if(exports===void 0)__chunks[name](exports=__loaded[name]={});return exports}
return __chunk
})
`
}

/**
 * The text of a chunk as the body of a function. Its imports from other chunks become constants
 * instead of getters, which every call would have to pass: the writer of batches may be in another
 * chunk than the loop that calls it. This is possible because no module reassigns an export after
 * it has run, and because chunks do not import each other in circles.
 */
async function chunkText(file, name) {
  const chunk = (path) => {
    const wanted = chunkName(path)
    const from = fileOf.get(wanted)
    return from === file ? `__chunk("${wanted}")` : `__load("${from}")("${wanted}")`
  }
  const text = texts
    .get(name)
    .replaceAll(
      /\bimport\s*\{([^}]*)\}\s*from\s*"(\.\/[^"]+)"/g,
      (_, names, path) => `const{${names.replaceAll(/\s+as\s+/g, ':')}}=${chunk(path)}`,
    )
    .replaceAll(/\bimport\s*"(\.\/[^"]+)"/g, (_, path) => chunk(path))
    .replaceAll(
      /\bimport\("(\.\/[^"]+)"\)/g,
      (_, path) => `Promise.resolve().then(()=>${chunk(path)})`,
    )
    .replace(
      /\bexport\s*\{([^}]*)\};?\s*$/,
      (_, names) =>
        `Object.assign(__exports,{${names.replaceAll(/([\w$]+)\s+as\s+([\w$]+)/g, '$2:$1')}});`,
    )
  const { code } = await transform(text, {
    ...options,
    format: 'cjs',
    // load.cjs offers only `require`.
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': '__url' },
  })
  const missed = code.match(/require\("\.\/[^"]+\.js"\)/)
  if (missed !== null) throw new Error(`${name} has an import that is not rewritten: ${missed[0]}`)
  return code
}

function write(name, text) {
  const part = join(dist, `.${name}.${process.pid}`)
  writeFileSync(part, text)
  renameSync(part, join(dist, name))
  written.add(name)
}
