/**
 * Makes Apache's tools start faster. Java loads about three thousand classes before a tool prints
 * anything. A class data archive (JEP 310) halves the time for that, and so the time of all
 * transcripts. It is made once for each class path, from the classes that the tools load without a
 * broker. Without it everything works, but takes longer.
 */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cacheFolder } from './project.ts'

// Classes that cannot be mapped are loaded as usual. No message about them may appear on a tool's
// stdout.
const quiet = ['-Xlog:disable', '-Xlog:all=off']

export function archivePath(name: 'tools' | 'broker', classpath: string): string {
  const digest = createHash('sha256').update(classpath).digest('hex').slice(0, 12)
  return join(cacheFolder('classpath'), `${name}-${digest}.jsa`)
}

/** Java's flags for an archive. None if it is missing. */
export const flagsOfArchive = (archive: string): string[] =>
  existsSync(archive) ? [`-XX:SharedArchiveFile=${archive}`, ...quiet] : []

/** Java's flags for the tools' archive of this class path. Makes the archive if it is missing. */
export function archiveFlags(classpath: string, java: readonly string[]): string[] {
  const archive = archivePath('tools', classpath)
  if (!existsSync(archive)) make(archive, classpath, java)
  return flagsOfArchive(archive)
}

function make(archive: string, classpath: string, java: readonly string[]): void {
  const folder = mkdtempSync(join(tmpdir(), 'class-archive-'))
  const runJava = (...args: string[]) =>
    spawnSync('java', [...java, ...args], {
      cwd: folder,
      env: { ...process.env, CLASSPATH: classpath },
      stdio: ['pipe', 'ignore', 'ignore'],
      input: 'one line\n',
      timeout: 60_000,
    })
  try {
    writeFileSync(
      join(folder, 'short.properties'),
      'default.api.timeout.ms=600\nrequest.timeout.ms=500\n',
    )
    const classes = new Set<string>()
    for (const [index, args] of rehearsals.entries()) {
      const list = join(folder, `${index}.txt`)
      runJava(`-XX:DumpLoadedClassList=${list}`, ...args)
      for (const name of readFileSync(list, 'utf8').split('\n')) classes.add(name)
    }
    writeFileSync(join(folder, 'all.txt'), [...classes].join('\n'))
    const part = `${archive}.${process.pid}`
    runJava(
      '-Xshare:dump',
      `-XX:SharedClassListFile=${join(folder, 'all.txt')}`,
      `-XX:SharedArchiveFile=${part}`,
    )
    renameSync(part, archive)
  } catch {
    // The tools also run without the archive.
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const nobody = ['--bootstrap-server', '127.0.0.1:1', '--command-config', 'short.properties']
const rehearsals = [
  ['org.apache.kafka.tools.TopicCommand', ...nobody, '--describe'],
  [
    'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
    ...nobody,
    '--list',
    '--timeout',
    '600',
  ],
  ['org.apache.kafka.tools.ConsoleProducer', ...nobody, '--topic', 'x', '--max-block-ms', '300'],
  [
    'org.apache.kafka.tools.consumer.ConsoleConsumer',
    ...nobody,
    ...['--topic', 'x', '--timeout-ms', '600'],
  ],
]
