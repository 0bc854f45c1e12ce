// @module-tag slow-file
/** Commands save their compiled code in dist/compiled. The tests use a copy of the package. */
import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type Context, createContext, runInContext } from 'node:vm'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

let folder: string
let compiled: string

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'jackdaw-compiled-'))
  compiled = join(folder, 'dist', 'compiled')
  for (const name of ['bin', 'dist', 'package.json']) {
    cpSync(join(projectRoot, name), join(folder, name), {
      recursive: true,
      filter: (path) => !path.includes(join('dist', 'compiled')),
    })
  }
  symlinkSync(join(projectRoot, 'node_modules'), join(folder, 'node_modules'))
})

afterEach(() => rmSync(folder, { recursive: true, force: true }))

async function version(...options: string[]): Promise<string> {
  const args = [...options, join(folder, 'bin', 'topics'), '--version']
  const { stdout, stderr } = await run({ command: process.execPath, args })
  return `${stdout}${stderr}`
}

/** The saved files with their times. A file that is saved again has another time. */
const saved = () =>
  readdirSync(compiled).map((name) => `${name} ${statSync(join(compiled, name)).mtimeMs}`)

test('the second start of a command reads the compiled code that the first one has saved', async () => {
  const first = await version()
  const before = saved()
  expect(before.join('\n')).toMatch(/^topics-/m)
  expect(await version()).toBe(first)
  expect(saved()).toEqual(before)
})

test("the Python package saves its compiled code in the user's cache, where pip leaves no files", async () => {
  const built = join(folder, 'jackdaw_kafka', 'built')
  mkdirSync(built, { recursive: true })
  for (const name of ['bin', 'dist', 'package.json'])
    renameSync(join(folder, name), join(built, name))
  const args = [join(built, 'bin', 'topics'), '--version']
  const env = { XDG_CACHE_HOME: join(folder, 'cache') }
  expect((await run({ command: process.execPath, args, env })).code).toBe(0)
  expect(existsSync(join(built, 'dist', 'compiled'))).toBe(false)
  expect(readdirSync(join(folder, 'cache/jackdaw/compiled')).join('\n')).toMatch(/^topics-/m)
})

test('each verb of jackdaw saves code of its own, but a misspelt one saves none', async () => {
  const jackdaw = (...args: string[]) =>
    run({ command: process.execPath, args: [join(folder, 'bin', 'jackdaw'), ...args] })
  await jackdaw('completion', 'bash')
  await jackdaw('topics', '--version')
  await jackdaw('tpoics', '--list')
  const verbs = readdirSync(compiled).map((name) => name.split('-')[1])
  expect(new Set(verbs)).toEqual(new Set(['completion', 'topics']))
})

test('a temporary broker saves its compiled code before it is killed', async () => {
  const args = [join(folder, 'bin', 'jackdaw'), 'run', '--', process.execPath, '--version']
  expect((await run({ command: process.execPath, args })).code).toBe(0)
  expect(saved().join('\n')).toMatch(/^broker-broker-/m)
})

test('a start with other options of V8 saves compiled code of its own', async () => {
  const first = await version()
  const before = saved()
  expect(await version('--no-opt')).toBe(first)
  expect(saved()).toHaveLength(2 * before.length)
  expect(saved()).toEqual(expect.arrayContaining(before))
})

test('another release of Node.js with the same V8 saves compiled code of its own', async () => {
  const first = await version()
  const before = saved()
  const preload = join(folder, 'other-release.cjs')
  writeFileSync(preload, "Object.defineProperty(process, 'version', { value: 'v20.99.0' })")
  expect(await version('--require', preload)).toBe(first)
  expect(saved()).toHaveLength(2 * before.length)
})

test('saving removes the code of other builds and old runtimes, and abandoned partial files', async () => {
  await version()
  const own = readdirSync(compiled)
  const withRuntime = (release: string) => own[0]!.replace(process.version, release)
  const kept = [withRuntime('v18.4.0'), withRuntime('v18.3.0')]
  const otherBuild = own[0]!.replace(/-[0-9a-f]{16}-/, '-0123456789abcdef-')
  const unused = [withRuntime('v18.2.0'), withRuntime('v18.1.0'), otherBuild, `${own[0]}.123`]
  for (const [index, name] of [...kept, ...unused].entries()) {
    writeFileSync(join(compiled, name), '')
    utimesSync(join(compiled, name), 1000 - index, 1000 - index)
  }
  rmSync(join(compiled, own[0]!))
  await version()
  expect(readdirSync(compiled).sort()).toEqual([...own, ...kept].sort())
})

test('a command replaces saved code that V8 refuses', async () => {
  const first = await version()
  const [name] = readdirSync(compiled)
  const whole = readFileSync(join(compiled, name!))
  writeFileSync(join(compiled, name!), whole.subarray(0, whole.length / 2))
  expect(await version()).toBe(first)
  expect(statSync(join(compiled, name!)).size).toBeGreaterThan(whole.length / 2)
})

test('a command runs where it cannot save its compiled code', async () => {
  // No user can create a folder with this name, not even root.
  writeFileSync(compiled, '')
  expect(await version()).toMatch(/^\d+\.\d+\.\d+/)
})

test.skipIf(process.getuid?.() !== 0)(
  'root saves no code in the package of another user, who could not remove it',
  async () => {
    chownSync(join(folder, 'dist'), 1, 1)
    expect(await version()).toMatch(/^\d+\.\d+\.\d+/)
    expect(existsSync(compiled)).toBe(false)
  },
)

test('a command needs no installed package but the native ones', async () => {
  rmSync(join(folder, 'node_modules'))
  const args = [join(folder, 'bin', 'consumer-groups'), '--validate-regex', 'a+']
  const { stdout, stderr } = await run({ command: process.execPath, args })
  expect(`${stdout}${stderr}`).toBe('The regular expression `a+` is valid.\n')
  const { default: width } = createRequire(args[0]!)('../dist/package-string-width.cjs')
  expect(width('東京')).toBe(4)
})

test('a test environment with its own globals, such as Jest, gets a library that uses them', () => {
  const context = createContext({ process, Buffer, URL, TextDecoder, TextEncoder })
  const library = requireIn(context, join(folder, 'dist', 'index.cjs'))
  expect(library.startKafka).toBeInstanceOf(runInContext('Function', context))
})

/** Loads a module and the files that it requires as Jest does. */
function requireIn(context: Context, path: string): Record<string, unknown> {
  const requireFrom = createRequire(path)
  const require = (name: string) =>
    name.startsWith('.') ? requireIn(context, requireFrom.resolve(name)) : requireFrom(name)
  const module = { exports: {} }
  const parameters = 'require, module, exports, __dirname, __filename'
  const run = runInContext(`(function(${parameters}){${readFileSync(path, 'utf8')}\n})`, context)
  run(require, module, module.exports, dirname(path), path)
  return module.exports
}
