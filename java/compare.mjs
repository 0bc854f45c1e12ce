// node java/compare.mjs PROJECT [MAVEN OPTIONS]
// Runs a Maven project's tests with jackdaw-embedded-kafka and with Apache Kafka's embedded broker,
// and lists the tests whose results differ. Its pom.xml must depend on spring-kafka-test.
import { spawnSync } from 'node:child_process'
import { existsSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

const [directory, ...mavenOptions] = process.argv.slice(2)
if (directory === undefined) exit('Usage: node java/compare.mjs PROJECT [MAVEN OPTIONS]')
const project = resolve(directory)
const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))

const original = readFileSync(join(project, 'pom.xml'), 'utf8')
const swapped = original.replace(
  /<groupId>[^<]+<\/groupId>\s*<artifactId>spring-kafka-test<\/artifactId>(\s*<version>.*?>)?/,
  `<groupId>jackdaw</groupId><artifactId>jackdaw-embedded-kafka</artifactId><version>${version}</version>`,
)
if (swapped === original) exit(`${project}/pom.xml doesn't depend on spring-kafka-test`)

const ours = runTests('jackdaw', swapped)
const theirs = runTests('apache', original)
const names = [...new Set([...theirs.keys(), ...ours.keys()])].sort()
const different = names.filter((name) => ours.get(name) !== theirs.get(name))
for (const name of different) {
  const [jackdaw, apache] = [ours, theirs].map((results) => results.get(name) ?? 'not run')
  console.log(`${name}: ${jackdaw} on Jackdaw, ${apache} on Apache Kafka`)
}
console.log(
  `${names.length - different.length} tests have the same result, ${different.length} differ`,
)
process.exit(different.length === 0 ? 0 : 1)

/** Returns the result of each test by its name. */
function runTests(broker, pomText) {
  const [pom, log] = ['xml', 'log'].map((extension) =>
    join(project, `compare-${broker}.${extension}`),
  )
  const reports = join(project, 'target', 'surefire-reports')
  rmSync(reports, { recursive: true, force: true })
  writeFileSync(pom, pomText)
  const output = openSync(log, 'w')
  const began = performance.now()
  const args = ['-B', '-f', pom, '-Dmaven.test.failure.ignore', ...mavenOptions, 'test']
  const { status } = spawnSync('mvn', args, { cwd: project, stdio: ['ignore', output, output] })
  rmSync(pom)
  if (status !== 0 || !existsSync(reports)) exit(`Maven failed or ran no tests: see ${log}`)

  const results = new Map(
    readdirSync(reports)
      .filter((name) => /^TEST-.*\.xml$/.test(name))
      .flatMap((name) => parseReport(readFileSync(join(reports, name), 'utf8'))),
  )
  const counts = ['passed', 'failed', 'skipped'].map(
    (kind) => `${[...results.values()].filter((result) => result === kind).length} ${kind}`,
  )
  const seconds = Math.round((performance.now() - began) / 1000)
  console.log(`${broker}: ${counts.join(', ')} in ${seconds} s (${log})`)
  return results
}

function parseReport(xml) {
  const cases = xml
    .replaceAll(/<!\[CDATA\[.*?\]\]>/gs, '')
    .split('<testcase ')
    .slice(1)
  return cases.map((text) => {
    const [, name, className] = /^name="(.*?)" classname="(.*?)"/s.exec(text)
    const passedOrSkipped = /<skipped\b/.test(text) ? 'skipped' : 'passed'
    return [`${className}.${name}`, /<(failure|error)\b/.test(text) ? 'failed' : passedOrSkipped]
  })
}

function exit(message) {
  console.error(message)
  process.exit(2)
}
