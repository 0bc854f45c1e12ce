// node java/compare.mjs PROJECT [MAVEN OPTIONS]
// Runs a Maven project's tests with jackdaw-embedded-kafka and with Apache Kafka's embedded broker,
// and lists the tests whose results differ. The project or one of its modules must depend on
// spring-kafka-test or spring-boot-starter-kafka-test.
import { spawnSync } from 'node:child_process'
import { existsSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'

const [directory, ...mavenOptions] = process.argv.slice(2)
if (directory === undefined) exit('Usage: node java/compare.mjs PROJECT [MAVEN OPTIONS]')
const project = resolve(directory)
const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
const modulePattern = /<module>\s*(.*?)\s*<\/module>/gs

const rootPom = join(project, 'pom.xml')
if (!existsSync(rootPom)) exit(`${project} has no pom.xml`)
/** The text of each POM of the project, by its path. */
const poms = new Map()
readPoms(rootPom)
if ([...poms.values()].every((text) => swapDependencies(text) === text)) {
  exit(`${rootPom} and its modules don't depend on spring-kafka-test or its Spring Boot starter`)
}

const ours = withSwappedPoms(() => runTests('jackdaw', nameCopy(rootPom)))
const theirs = runTests('apache', rootPom)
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

function readPoms(pom) {
  if (poms.has(pom) || !existsSync(pom)) return
  const text = readFileSync(pom, 'utf8').replaceAll(/<!--.*?-->/gs, '')
  poms.set(pom, text)
  for (const [, module] of text.matchAll(modulePattern)) readPoms(findPom(pom, module))
}

/** A module or a parent is either a POM or its directory. */
function findPom(from, path) {
  return resolve(dirname(from), path, path.endsWith('.xml') ? '' : 'pom.xml')
}

function nameCopy(pom) {
  return pom.replace(/\.xml$/, '.compare-jackdaw.xml')
}

/** The starter stays for its other contents, but Jackdaw must come before it on the class path. */
function swapDependencies(text) {
  const blocks = /<dependencyManagement>.*?<\/dependencyManagement>|<dependency>.*?<\/dependency>/gs
  return text.replaceAll(blocks, (block) => {
    if (block.startsWith('<dependencyManagement>')) return block
    const own = block.replace(/<exclusions>.*<\/exclusions>/s, '')
    const artifact = /<artifactId>\s*(.*?)\s*</s.exec(own)?.[1]
    const jackdaw =
      '<dependency><groupId>jackdaw</groupId><artifactId>jackdaw-embedded-kafka</artifactId>' +
      `<version>${version}</version>${/<scope>.*?<\/scope>/s.exec(own)?.[0] ?? ''}</dependency>`
    if (artifact === 'spring-kafka-test') return jackdaw
    return artifact === 'spring-boot-starter-kafka-test' ? jackdaw + block : block
  })
}

/** Makes a copy of a POM name the copies of its modules and its parent. */
function linkCopies(pom, text) {
  const link = (path) => {
    const target = findPom(pom, path)
    return poms.has(target) && target !== pom ? relative(dirname(pom), nameCopy(target)) : path
  }
  const pathPattern = /<relativePath\s*\/>|<relativePath>\s*(.*?)\s*<\/relativePath>/s
  return text
    .replaceAll(modulePattern, (_, module) => `<module>${link(module)}</module>`)
    .replace(/<parent>(.*?)<\/parent>/s, (_, parent) => {
      const [, path = ''] = pathPattern.exec(parent) ?? [null, '../pom.xml']
      const others = parent.replace(pathPattern, '')
      return `<parent>${others}<relativePath>${link(path)}</relativePath></parent>`
    })
}

/** The copies lie beside the originals, so that relative paths keep their meaning. */
function withSwappedPoms(work) {
  const removeCopies = () => {
    for (const pom of poms.keys()) rmSync(nameCopy(pom), { force: true })
  }
  process.once('exit', removeCopies)
  for (const [pom, text] of poms) {
    writeFileSync(nameCopy(pom), linkCopies(pom, swapDependencies(text)))
  }
  const result = work()
  removeCopies()
  return result
}

/** Returns the result of each test by its name. */
function runTests(broker, pom) {
  const log = join(project, `compare-${broker}.log`)
  const modules = [...new Set([...poms.keys()].map(dirname))]
  for (const module of modules) rmSync(findReports(module), { recursive: true, force: true })
  const output = openSync(log, 'w')
  const began = performance.now()
  const args = ['-B', '-f', pom, '-Dmaven.test.failure.ignore', ...mavenOptions, 'test']
  const { status } = spawnSync('mvn', args, { cwd: project, stdio: ['ignore', output, output] })
  const results = new Map(modules.flatMap(readResults))
  if (status !== 0 || results.size === 0) exit(`Maven failed or ran no tests: see ${log}`)

  const counts = ['passed', 'failed', 'skipped'].map(
    (kind) => `${[...results.values()].filter((result) => result === kind).length} ${kind}`,
  )
  const seconds = Math.round((performance.now() - began) / 1000)
  console.log(`${broker}: ${counts.join(', ')} in ${seconds} s (${log})`)
  return results
}

function findReports(module) {
  return join(module, 'target', 'surefire-reports')
}

/** Two modules can have tests of the same name. */
function readResults(module) {
  const reports = findReports(module)
  const prefix = module === project ? '' : `${relative(project, module)}: `
  return (existsSync(reports) ? readdirSync(reports) : [])
    .filter((name) => /^TEST-.*\.xml$/.test(name))
    .flatMap((name) => parseReport(readFileSync(join(reports, name), 'utf8')))
    .map(([name, result]) => [prefix + name, result])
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
