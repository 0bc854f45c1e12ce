/** `java/compare.mjs`, with a stand-in for Maven. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../support/project.ts'

/** It keeps the POMs that it gets, and reports that one module's test fails on Jackdaw. */
const maven = `#!/bin/sh
for module in orders payments; do
  mkdir -p $module/target/surefire-reports
  result=
  case "$3" in *compare-jackdaw.xml)
    cp "$3" seen-root; cp $module/*.compare-jackdaw.xml seen-$module
    [ $module = payments ] && result='<failure/>'
  esac
  echo "<testcase name=\\"a\\" classname=\\"T\\">$result</testcase>" > $module/target/surefire-reports/TEST-T.xml
done
`

const depend = (artifact: string) =>
  `<dependency><artifactId>${artifact}</artifactId><scope>test</scope></dependency>`

test.skipIf(process.platform === 'win32')('the tests of all modules are compared', () => {
  const project = mkdtempSync(join(tmpdir(), 'compare-'))
  onTestFinished(() => rmSync(project, { recursive: true }))
  const managed = `<dependencyManagement>${depend('spring-kafka-test')}</dependencyManagement>`
  for (const [directory, pom] of [
    [
      '',
      `<parent><relativePath/></parent><module>orders</module><module>payments</module>${managed}`,
    ],
    ['orders', `<parent></parent>${depend('spring-kafka-test')}`],
    ['payments', depend('spring-boot-starter-kafka-test')],
  ] as const) {
    mkdirSync(join(project, directory), { recursive: true })
    writeFileSync(join(project, directory, 'pom.xml'), pom)
  }
  writeFileSync(join(project, 'mvn'), maven, { mode: 0o755 })

  const { status, stdout } = spawnSync(
    process.execPath,
    [join(projectRoot, 'java', 'compare.mjs'), project],
    { env: { PATH: project + delimiter + process.env.PATH }, encoding: 'utf8' },
  )

  expect(stdout).toContain('payments: T.a: failed on Jackdaw, passed on Apache Kafka\n1 tests')
  expect(status).toBe(1)
  const seen = (name: string) => readFileSync(join(project, `seen-${name}`), 'utf8')
  expect(seen('root')).toContain('<module>orders/pom.compare-jackdaw.xml</module>')
  expect(seen('root')).toContain(managed)
  expect(seen('orders')).toMatch(/>\.\.\/pom.compare-jackdaw.xml<.*jackdaw-embedded-kafka/)
  expect(seen('orders')).not.toContain('spring-kafka-test')
  expect(seen('payments')).toMatch(/jackdaw-embedded-kafka.*spring-boot-starter-kafka-test/)
  expect(readdirSync(project, { recursive: true }).join()).not.toContain('compare-jackdaw.xml')
})
