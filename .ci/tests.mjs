// Runs a test command of package.json, such as `test:ci`, with further arguments for vitest. The
// last line of its output is "N passed, N failed".
import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'

const [script = 'test', ...further] = process.argv.slice(2)
const folder = mkdtempSync(join(tmpdir(), 'tests-'))
const file = join(folder, 'result.json')
try {
  const { status } = spawnSync(
    'npm',
    ['run', script, '--', ...further, '--reporter=default', '--reporter=./.ci/skip-reporter.ts', '--reporter=json', `--outputFile.json=${file}`],
    { stdio: 'inherit' },
  )
  const result = JSON.parse(readFileSync(file, 'utf8'))
  // If a file cannot be loaded, its tests are missing from the result.
  const broken = result.testResults.filter(
    ({ status, assertionResults }) => status === 'failed' && assertionResults.every(({ status }) => status !== 'failed'),
  )
  const failed = result.numFailedTests + broken.length
  const said = (message = '') =>
    message
      .replaceAll(/\x1b\[[0-9;]*m/g, '')
      .split('\n')
      .filter((line) => !line.includes('node_modules'))
      .slice(0, 20)
      .join('\n  ')
      .slice(0, 2000)
  for (const { name, message, assertionResults, startTime, endTime } of result.testResults) {
    const file = relative(process.cwd(), name)
    const seconds = String(Math.round((endTime - startTime) / 1000)).padStart(5)
    if (process.env.JACKDAW_FILE_TIMES) appendFileSync(process.env.JACKDAW_FILE_TIMES, `${seconds} s  ${file}\n`)
    if (broken.some((each) => each.name === name)) console.log(`FAILED: ${file}\n  ${said(message)}`)
    for (const { status, fullName, failureMessages } of assertionResults) {
      if (status === 'failed') console.log(`FAILED: ${file}: ${fullName}\n  ${said(failureMessages[0])}`)
    }
  }
  console.log(`${result.numPassedTests} passed, ${failed} failed`)
  process.exitCode = status === 0 && failed === 0 ? 0 : 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}
