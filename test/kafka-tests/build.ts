/** Fetches Kafka's jars and compiles the harness, once for each version of its files. */
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, renameSync } from 'node:fs'
import { delimiter, extname, join } from 'node:path'
import { mavenClasspath } from '../support/apache-tools.ts'
import { runChecked } from '../support/processes.ts'
import { type Available, cacheFolder, which } from '../support/project.ts'
import { suiteDirectory } from './lists.ts'

/** Returns the class path of a worker. */
export async function buildHarness(): Promise<Available<string>> {
  if (which('javac') === null) return { ok: false, reason: 'no javac on the PATH (JDK 17 to 23)' }
  const jars = mavenClasspath(suiteDirectory, 'kafka-tests')
  if (!jars.ok) return jars
  const harness = join(suiteDirectory, 'harness')
  const files = readdirSync(harness, { recursive: true, encoding: 'utf8' })
    .filter((path) => extname(path) !== '')
    .sort()
    .map((path) => join(harness, path))
  const hash = createHash('sha256').update(jars.value)
  for (const file of files) hash.update(readFileSync(file))
  const classes = join(cacheFolder('kafka-tests'), `classes-${hash.digest('hex').slice(0, 12)}`)
  if (!existsSync(classes)) {
    const partial = mkdtempSync(`${classes}-`)
    const sources = files.filter((file) => file.endsWith('.java'))
    const flags = ['-J-XX:TieredStopAtLevel=1', '-nowarn', '-proc:none', '-cp', jars.value]
    await runChecked({ command: 'javac', args: [...flags, '-d', partial, ...sources] })
    const classpath = `${partial}${delimiter}${jars.value}`
    await runChecked({ command: 'java', args: ['-cp', classpath, 'jackdaw.Relink', partial] })
    cpSync(harness, partial, { recursive: true, filter: (path) => !path.endsWith('.java') })
    renameSync(partial, classes)
  }
  return { ok: true, value: `${classes}${delimiter}${jars.value}` }
}
