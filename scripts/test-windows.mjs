// npm run test:windows: runs test/windows/scenarios.mjs with Node's Windows binary. On Linux, it
// first sets up Wine, and installs it if it runs as root on Debian or Ubuntu. With --if-possible,
// the tests are skipped if Wine is missing or keeps crashing. Other arguments select scenarios.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  closeSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { fetchRuntime, run, windowsLaunchers } from './package/contents.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const scenarios = join(root, 'test', 'windows', 'scenarios.mjs')
const isOptional = process.argv.includes('--if-possible')
const names = process.argv.slice(2).filter((word) => word !== '--if-possible')
const linker = 'x86_64-w64-mingw32-ld'
const timeoutMs = 600_000
/** The server of Wine 8.0 crashes up to a few times per run, which interrupts a scenario. */
const wineCrash = /wineserver crashed|wineserver\w*: .*Assertion/
/** No attempt starts later than this, so that the last one ends within CI's time limit. */
const retryUntil = Date.now() + 300_000

if (process.platform !== 'win32' && !installWine()) {
  console.log(
    `SKIPPED: the Windows tests need wine and ${linker} on Linux x64, and can't install them.`,
  )
  if (!isOptional) process.exit(1)
  console.log('0 passed, 0 failed')
  process.exit(0)
}
const directory = mkdtempSync(join(tmpdir(), 'jackdaw-windows-'))
try {
  process.exitCode = process.platform === 'win32' ? runNatively() : await runUnderWine()
} finally {
  rmSync(directory, { recursive: true, force: true, maxRetries: 10 })
}

function succeeds(file, ...args) {
  return spawnSync(file, args, { stdio: 'ignore' }).status === 0
}

function installWine() {
  if (process.platform !== 'linux' || process.arch !== 'x64') return false
  const isInstalled = () => succeeds('wine', '--version') && succeeds(linker, '--version')
  if (isInstalled()) return true
  if (process.getuid() !== 0) return false
  const packages = ['wine', 'wine64', 'binutils-mingw-w64-x86-64']
  const install = () => succeeds('apt-get', 'install', '-y', '--no-install-recommends', ...packages)
  return (install() || (succeeds('apt-get', 'update') && install())) && isInstalled()
}

/** Lays out the program as the win-x64 zip does. Returns the path of its node.exe. */
function install(target) {
  for (const { path, bytes } of [...fetchRuntime('win-x64'), ...windowsLaunchers()]) {
    mkdirSync(dirname(join(target, path)), { recursive: true })
    writeFileSync(join(target, path), bytes)
  }
  // Other processes may be writing compiled code, and parts of a build.
  const filter = (path) => !/dist[\\/](compiled|\.)/.test(path)
  cpSync(join(root, 'dist'), join(target, 'lib', 'dist'), { recursive: true, filter })
  cpSync(join(root, 'package.json'), join(target, 'lib', 'package.json'))
  return join(target, 'lib', 'node.exe')
}

function runNatively() {
  const node = install(join(directory, 'Jack Daw'))
  return (
    spawnSync(node, [scenarios, ...names], { stdio: 'inherit', timeout: timeoutMs }).status ?? 1
  )
}

async function runUnderWine() {
  const prefix = join(directory, 'wine')
  const drive = join(prefix, 'drive_c')
  // Without Mono and Gecko, Wine doesn't offer to download them.
  const wineVariables = {
    WINEPREFIX: prefix,
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: 'mscoree,mshtml=',
  }
  const env = { ...process.env, ...wineVariables, DISPLAY: '' }
  const endProcesses = () => {
    spawnSync('wineserver', ['-k'], { env, stdio: 'ignore' })
    killStrays(prefix)
    spawnSync('wineserver', ['-w'], { env, stdio: 'ignore', timeout: 10_000 })
  }
  try {
    while ((await runWine(['winecfg', '-v', 'win10'], { env })).hasCrashed) {
      if (Date.now() > retryUntil) return giveUp(0)
      endProcesses()
      rmSync(prefix, { recursive: true, force: true })
    }
    addProcessPrng(join(drive, 'windows', 'system32'))
    const node = install(join(drive, 'Program Files', 'Jack Daw'))
    cpSync(scenarios, join(drive, 'scenarios.mjs'))
    const passed = []
    while (Date.now() < retryUntil) {
      // A server that this script starts writes its own crash to the output.
      endProcesses()
      const { code, output, hasCrashed } = await runWine([node, 'C:\\scenarios.mjs', ...names], {
        env: { ...env, PASSED_SCENARIOS: passed.join('|') },
        cwd: drive,
      })
      process.stdout.write(output)
      if (!hasCrashed) return code ?? 1
      // A scenario that failed before the crash has really failed.
      if (/^FAILED/m.test(output)) return 1
      passed.push(...[...output.matchAll(/^ok: (.*) \(\d+ s\)/gm)].map(([, name]) => name))
      console.log("Wine's server crashed, so the interrupted scenario starts again.")
    }
    return giveUp(passed.length)
  } finally {
    endProcesses()
  }
}

function giveUp(passedCount) {
  console.log(
    'SKIPPED: the remaining Windows scenarios, because Wine is too slow or keeps crashing.',
  )
  console.log(`${passedCount} passed, 0 failed`)
  return isOptional && passedCount > 0 ? 0 : 1
}

/**
 * Wine needs the address 0x7ffe0000. If Linux randomly puts the heap there, the process fails with
 * "spawn UNKNOWN", so this turns randomization off. A container may not allow that.
 */
function wineCommand() {
  return succeeds('setarch', '-R', 'true') ? 'setarch -R wine' : 'wine'
}

/** After a crash of the server, `output` has only what came before it. */
async function runWine(args, options) {
  // Node.js can't write to a Linux pipe under Wine.
  const outputFile = join(directory, 'output')
  const descriptor = openSync(outputFile, 'w')
  const stdio = ['ignore', descriptor, descriptor]
  // The server only reports its crash if core dumps are off (init_signals in server/signal.c).
  const child = spawn('sh', ['-c', `ulimit -c 0; exec ${wineCommand()} "$@"`, 'wine', ...args], {
    ...options,
    stdio,
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  })
  closeSync(descriptor)
  const readOutput = () => readFileSync(outputFile, 'utf8')
  const watch = setInterval(() => wineCrash.test(readOutput()) && child.kill('SIGKILL'), 200)
  const [code] = await once(child, 'exit').finally(() => clearInterval(watch))
  const [output, ...afterCrash] = readOutput().split(wineCrash)
  return { code, output, hasCrashed: afterCrash.length > 0 }
}

/** After a crash of the server, its processes hang. Only they have this prefix as WINEPREFIX. */
function killStrays(prefix) {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      // The main thread may have exited already, and then has no environment.
      const thread = readdirSync(`/proc/${pid}/task`).at(-1)
      const variables = readFileSync(`/proc/${pid}/task/${thread}/environ`, 'utf8').split('\0')
      if (variables.includes(`WINEPREFIX=${prefix}`)) process.kill(Number(pid), 'SIGKILL')
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
}

/** The native addons import ProcessPrng, which Wine 8 lacks. This forwards it to RtlGenRandom. */
function addProcessPrng(systemDirectory) {
  const definition = join(directory, 'bcryptprimitives.def')
  writeFileSync(
    definition,
    'LIBRARY bcryptprimitives\nEXPORTS\nProcessPrng=advapi32.SystemFunction036\n',
  )
  run(linker, [
    '--shared',
    '-e',
    '0',
    definition,
    '-o',
    join(systemDirectory, 'bcryptprimitives.dll'),
  ])
}
