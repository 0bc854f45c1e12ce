// npm run demo: runs the README's example, then sends a large text file through the broker and
// checks what comes back. It uses a temporary cluster directory, which is removed at the end.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import './ts.mjs'

const { readmeSession } = await import('./readme-session.ts')

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const folder = mkdtempSync(join(tmpdir(), 'jackdaw-demo-'))
const env = {
  ...process.env,
  JACKDAW_HOME: join(folder, 'cluster'),
  XDG_STATE_HOME: join(folder, 'state'),
  PATH: `${join(root, 'bin')}${delimiter}${process.env.PATH}`,
}

let failed = 0
try {
  const readme = readFileSync(join(root, 'README.md'), 'utf8')
  for (const { command } of readmeSession(readme)) play(command)
  sendRealLines()
} finally {
  play('jackdaw stop')
  rmSync(folder, { recursive: true, force: true })
}
process.exitCode = failed === 0 ? 0 : 1

function play(command) {
  console.log(`$ ${command}`)
  if (!succeeds(command)) failed++
  console.log('')
}

function succeeds(command) {
  return spawnSync('sh', ['-c', command], { env, cwd: folder, stdio: 'inherit' }).status === 0
}

/** Compares sorted lines, because a topic with several partitions doesn't keep their order. */
function sendRealLines() {
  const count = writeLines(join(folder, 'lines.txt'))
  console.log(`Next, a round trip of ${count} lines from this project and its dependencies:\n`)
  play('jackdaw topics --create --topic lines --partitions 3')
  play('jackdaw console-producer --topic lines < lines.txt')
  play(`jackdaw console-consumer --topic lines --from-beginning --max-messages ${count} > back.txt`)
  const isSame = succeeds(
    'export LC_ALL=C; sort lines.txt > a.txt && sort back.txt > b.txt && cmp a.txt b.txt',
  )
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
