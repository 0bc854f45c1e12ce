// Makes Node.js on Linux take Jackdaw's macOS code paths. See simulation.ts.
const childProcess = require('node:child_process')
const fs = require('node:fs')
const Module = require('node:module')

let platform = 'darwin'
Object.defineProperty(process, 'platform', { get: () => platform })

// Native packages must still load their Linux binaries.
const load = Module._load
Module._load = function (name, ...rest) {
  const before = platform
  if (/^(@node-rs\/|snappy$|lz4-napi$|@toondepauw\/|esbuild$)/.test(name)) platform = 'linux'
  try {
    return load.call(this, name, ...rest)
  } finally {
    platform = before
  }
}

for (const name of ['readFileSync', 'readdirSync', 'readlinkSync']) {
  const original = fs[name]
  fs[name] = (path, ...rest) =>
    original(/^\/proc(\/|$)/.test(`${path}`) ? '/no-proc' : path, ...rest)
}

const { spawnSync } = childProcess
childProcess.spawnSync = (file, args, ...rest) =>
  spawnSync(file, file === 'ps' ? args.map((arg) => arg.replace('-axEww', 'axeww')) : args, ...rest)

// kqueue doesn't report a closed pipe to a writer that only polls. The module warns when it loads.
const { emitWarning } = process
process.emitWarning = () => {}
require('node:wasi').WASI = undefined
process.emitWarning = emitWarning

Module.syncBuiltinESMExports()
