// npm run demo: runs the README's example, then sends a large text file through the broker and
// checks what comes back. It uses a temporary cluster directory, which is removed at the end.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { constants, tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import './ts.mjs'

const { findCommands } = await import('./page-commands.ts')

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const folder = mkdtempSync(join(tmpdir(), 'jackdaw-demo-'))
const sessionFile = 'examples/orders.csv'
const isWindows = process.platform === 'win32'
// Windows spells it "Path", and a second spelling would be ignored.
const pathName = Object.keys(process.env).find((name) => name.toUpperCase() === 'PATH') ?? 'PATH'
const env = {
  ...process.env,
  JACKDAW_HOME: join(folder, 'cluster'),
  XDG_STATE_HOME: join(folder, 'state'),
  [pathName]: `${isWindows ? folder : join(root, 'bin')}${delimiter}${process.env.PATH}`,
}
if (isWindows) writeBatchFiles()
cpSync(join(root, sessionFile), join(folder, sessionFile))

// The brokers run in the background, so a signal must leave time to stop them.
const interruption = new AbortController()
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(name, () => {
    process.exitCode = 128 + constants.signals[name]
    interruption.abort()
  })
}

let failed = 0
try {
  const readme = readFileSync(join(root, 'README.md'), 'utf8')
  const session = findCommands(readme).filter(({ output }) => output !== null)
  for (const { line } of session) await play(isWindows ? line.replace('/dev/null', 'nul') : line)
  await sendRealLines()
} catch (error) {
  if (!interruption.signal.aborted) throw error
} finally {
  // Ctrl-C doesn't reach a detached process.
  await run('jackdaw stop', { detached: !isWindows })
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 })
}
process.exitCode ??= failed === 0 ? 0 : 1

/** Provides the README's `jackdaw` and `cat` for cmd.exe. */
function writeBatchFiles() {
  spawnSync(process.execPath, [join(root, 'bin', 'jackdaw'), 'shims', '--short', folder], { env })
  writeFileSync(
    join(folder, 'cat.cmd'),
    '@node -e "process.stdout.write(fs.readFileSync(process.argv[1]))" %1\r\n',
  )
}

async function play(command) {
  await run(command)
  interruption.signal.throwIfAborted()
}

async function run(command, options) {
  console.log(`$ ${command}`)
  const child = spawn(command, { shell: true, env, cwd: folder, stdio: 'inherit', ...options })
  const [code] = await once(child, 'exit')
  if (code !== 0) failed++
  console.log('')
}

/** Compares sorted lines, because a topic with several partitions doesn't keep their order. */
async function sendRealLines() {
  const count = writeLines(join(folder, 'lines.txt'))
  console.log(`Next, a round trip of ${count} lines from this project and its dependencies:\n`)
  await play('jackdaw topics --create --topic lines --partitions 3')
  await play('jackdaw console-producer --topic lines < lines.txt')
  await play(
    `jackdaw console-consumer --topic lines --from-beginning --max-messages ${count} > back.txt`,
  )
  const readSorted = (name) =>
    readFileSync(join(folder, name), 'latin1').split('\n').sort().join('\n')
  const isSame = readSorted('lines.txt') === readSorted('back.txt')
  console.log(
    isSame
      ? `All ${count} lines came back unchanged.\n`
      : 'The consumed lines differ from the input.\n',
  )
  if (!isSame) failed++
}

function writeLines(file) {
  const folders = ['src', 'docs', 'test/e2e', 'node_modules/typescript/lib', 'node_modules/vitest']
  const texts = folders.flatMap((name) => textsIn(join(root, name)))
  const lines = texts.join('\n').split(/\r\n|\r|\n/)
  writeFileSync(file, `${lines.join('\n')}\n`)
  return lines.length
}

function textsIn(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(ts|js|mjs|md)$/.test(entry.name))
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'))
}
