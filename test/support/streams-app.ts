/**
 * The command `streams-app` of the transcripts. Apache's tools get a real application of Kafka
 * Streams. Jackdaw's get a program that does the same, because their tests run without Java.
 */
import { createHash } from 'node:crypto'
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { mavenClasspath } from './apache-tools.ts'
import { javaProgram } from './java-process.ts'
import type { Command } from './processes.ts'
import { projectRoot, which } from './project.ts'

export const streamsApp = 'streams-app'

/** Null if Java is missing, or if Kafka Streams cannot be fetched. */
export function apacheStreamsApp(args: readonly string[]): Command | null {
  if (which('java') === null) return null
  const folder = join(projectRoot, 'test', 'client-libraries', 'streams')
  const classpath = mavenClasspath(folder, 'streams')
  if (!classpath.ok) return null
  const program = javaProgram(join(folder, 'CountValues.java'), classpath.value)
  return { ...program, args: [...program.args, ...args] }
}

let bundle: string | undefined

export function ownStreamsApp(args: readonly string[]): Command {
  bundle ??= makeBundle()
  return { command: process.execPath, args: [bundle, ...args] }
}

/** The bundle lies in node_modules, where it finds the packages that it imports. */
function makeBundle(): string {
  const { contents } = buildSync({
    entryPoints: [join(projectRoot, 'test', 'support', 'member', 'count-values.ts')],
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    packages: 'external',
    logLevel: 'silent',
    write: false,
  }).outputFiles[0]!
  const folder = join(projectRoot, 'node_modules', '.member')
  const digest = createHash('sha256').update(contents).digest('hex').slice(0, 12)
  const path = join(folder, `count-values-${digest}.mjs`)
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${path}.${process.pid}`, contents)
  renameSync(`${path}.${process.pid}`, path)
  return path
}
