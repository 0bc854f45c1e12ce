/**
 * dist/load.cjs: runs the files of its folder, which are parts of the commands. V8 takes longer to
 * compile a command than to run it, so the first process of a command saves the compiled code in
 * dist/compiled, and later ones read it there. Whoever can write to that folder can change the
 * commands themselves, so compiled code needs no more trust than they do.
 */
const fs = require('node:fs')
const { join } = require('node:path')
const { pathToFileURL } = require('node:url')
const { cachedDataVersionTag } = require('node:v8')
const { Script } = require('node:vm')

/** The build script puts the hash of all files here: a build reads no compiled code of another. */
const build = 'BUILD'
const compiledFolder = join(__dirname, 'compiled')
/** V8 saves only the functions that have run, so each command and verb has its own code. */
let command
// Code that was compiled by another version of V8, or with other options, is of no use.
const compiledPath = (name) =>
  join(compiledFolder, `${command}-${name}-${build}-${cachedDataVersionTag()}`)

const files = new Map()
const unsaved = new Map()
const url = pathToFileURL(__filename).href

/** Jest runs tests and their packages, also this file, with global classes of their own. */
const hasOwnGlobals = !(fs instanceof Object)

/** Returns the function that takes the name of a chunk and returns its exports. */
module.exports = function load(name) {
  command ??= withVerb(name)
  let chunks = files.get(name)
  if (chunks === undefined) {
    chunks = run(name)(load, requireOrDefer, url)
    files.set(name, chunks)
  }
  return chunks
}

function withVerb(name) {
  const verb = process.argv[2] ?? ''
  return name === 'jackdaw' && /^[a-z][a-z-]{0,40}$/.test(verb) ? `${name}-${verb}` : name
}

/** Parts of Node that take milliseconds to load, and that most commands have no use for. */
const seldomUsed = ['node:child_process', 'node:crypto', 'node:dgram', 'node:dns/promises']

/** The build script puts the names of the packages here that are files of this folder. */
const bundledPackages = ['PACKAGES']

const requirePackage = (name) =>
  require(bundledPackages.includes(name) ? `./package-${name}.cjs` : name)

/** Loads a seldom used part when a function of it is called. */
function requireOrDefer(name) {
  // Only `lazily` asks for a `require` of its own.
  if (name === 'node:module') return { createRequire: () => requirePackage }
  if (!seldomUsed.includes(name)) return require(name)
  return new Proxy({}, { get: (_, property) => require(name)[property] })
}

function run(name) {
  const filename = join(__dirname, `${name}.js`)
  const code = fs.readFileSync(filename, 'utf8')
  // A script would run with Node's globals, and a test would get errors that are no `Error` to it.
  // biome-ignore lint/security/noGlobalEval: the code is that of this package.
  if (hasOwnGlobals) return globalThis.eval(`${code}\n//# sourceURL=${filename}`)
  const cachedData = compiledCode(name)
  const script = new Script(code, { filename, cachedData })
  if (cachedData === undefined || script.cachedDataRejected) saveLater(name, script)
  return script.runInThisContext()
}

function compiledCode(name) {
  try {
    return fs.readFileSync(compiledPath(name))
  } catch {
    // No process has saved it yet, or the folder cannot be written.
    return undefined
  }
}

/** A broker may be killed, and a command ends soon. By then V8 has compiled what they run. */
const saveAfterMs = 1000

function saveLater(name, script) {
  if (unsaved.size === 0) {
    setTimeout(save, saveAfterMs).unref()
    process.once('exit', save)
  }
  unsaved.set(name, script)
}

/** A command that has failed may be misspelt, and has not run its usual functions. */
function save(exitCode = 0) {
  process.off('exit', save)
  try {
    if (exitCode === 0 && isOwner()) {
      fs.mkdirSync(compiledFolder, { recursive: true })
      for (const [name, script] of unsaved) {
        replaceFile(compiledPath(name), script.createCachedData())
      }
    }
  } catch {
    // The folder may be read-only, or the disk may be full.
  }
  unsaved.clear()
}

/** The owner of the package could not remove what root saves here, so npm and builds would fail. */
function isOwner() {
  // Windows has no such numbers.
  return process.getuid === undefined || process.getuid() === fs.statSync(__dirname).uid
}

/** V8 does not check compiled code, so a power cut must not leave a part of it under this name. */
function replaceFile(path, bytes) {
  const part = `${path}.${process.pid}`
  try {
    fs.writeFileSync(part, bytes, { flush: true })
    fs.renameSync(part, path)
  } catch (error) {
    fs.rmSync(part, { force: true })
    throw error
  }
}
