/** Who is measured, and the same jobs as commands of Jackdaw, kcat and Apache Kafka. */
import { apache, apacheCommand } from '../../test/support/apache-tools.ts'
import { jackdawCommand } from '../../test/support/jackdaw-cluster.ts'
import type { Kind } from '../../test/support/launch-node.ts'
import type { Command } from '../../test/support/processes.ts'
import { which } from '../../test/support/project.ts'

export type Rival = 'jackdaw' | 'kcat' | 'apache'

export const java = apache()
export const kcat = which('kcat')
if (kcat === null) console.warn('without kcat: not on the PATH (Debian: apt-get install kcat)')

/** Those that are installed on this machine. */
export const rivals: readonly Rival[] = [
  'jackdaw',
  ...(kcat === null ? [] : (['kcat'] as const)),
  ...(java.ok ? (['apache'] as const) : []),
]

/**
 * The brokers that are measured. Apache Kafka is absent without Java, and with ALONE=1 in the
 * environment.
 */
export const kinds: readonly Kind[] =
  java.ok && process.env.ALONE !== '1' ? ['jackdaw', 'apache'] : ['jackdaw']

/** Java's flags in Kafka's own scripts for tools. */
export const stockJava = ['-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20', '-Xmx512M']
/** Java's flags in Kafka's own scripts for brokers. */
export const stockBroker = ['-Xmx1G', '-Xms1G', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20']

export function producer(rival: Rival, bootstrap: string, topic: string, acks: string): Command {
  switch (rival) {
    case 'jackdaw':
      return ours('console-producer', bootstrap, [
        '--topic',
        topic,
        '--request-required-acks',
        acks,
      ])
    case 'apache':
      return theirs('kafka-console-producer', bootstrap, [
        ...['--topic', topic, '--request-required-acks', acks],
      ])
    case 'kcat':
      return {
        command: 'kcat',
        args: ['-b', bootstrap, '-P', '-t', topic, '-X', `acks=${acks}`],
      }
  }
}

export function consumer(rival: Rival, bootstrap: string, topic: string, count: number): Command {
  const most = ['--topic', topic, '--from-beginning', '--max-messages', String(count)]
  switch (rival) {
    case 'jackdaw':
      return ours('console-consumer', bootstrap, most)
    case 'apache':
      return theirs('kafka-console-consumer', bootstrap, most)
    case 'kcat':
      return {
        command: 'kcat',
        args: ['-b', bootstrap, '-C', '-t', topic, '-o', 'beginning', '-e', '-q'],
      }
  }
}

export function ours(tool: string, bootstrap: string, args: string[]): Command {
  return jackdawCommand(tool, ['--bootstrap-server', bootstrap, ...args])!
}

export function theirs(tool: string, bootstrap: string, args: string[]): Command {
  return apacheCommand(tool, ['--bootstrap-server', bootstrap, ...args], { java: stockJava })!
}
