/** Starts one node of Jackdaw or Apache Kafka from a properties file. */
import { writeFileSync } from 'node:fs'
import { apacheJava } from './apache-cluster.ts'
import { apacheClasspath, serverLogging } from './apache-tools.ts'
import { jackdawCommand } from './jackdaw-cluster.ts'
import { type Running, start } from './processes.ts'

export type Kind = 'jackdaw' | 'apache'
export type Properties = Readonly<Record<string, string | number>>

export const startTimeoutMs = 90_000

/** For a node that is both a broker and a controller, and has a listener for each role. */
export const combinedNode = (id: number, address: string, controller: string): Properties => ({
  'process.roles': 'broker,controller',
  'node.id': id,
  'controller.listener.names': 'CONTROLLER',
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  listeners: `PLAINTEXT://${address},CONTROLLER://${controller}`,
})

export function writeProperties(path: string, properties: Properties): void {
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
  writeFileSync(path, lines.join(''))
}

/** Writes the properties to `path`, and starts the node without waiting for it. */
export function launchNode(kind: Kind, path: string, properties: Properties): Running {
  writeProperties(path, properties)
  return start(
    kind === 'apache'
      ? apacheCommand('kafka.Kafka', path)
      : jackdawCommand('jackdaw', ['broker', '--config', path])!,
  )
}

export async function untilReady(kind: Kind, node: Running): Promise<void> {
  const ready = kind === 'apache' ? 'Kafka Server started' : '"ready"'
  await node.outputs((text) => text.includes(ready), startTimeoutMs)
}

export function apacheCommand(...args: string[]): ReturnType<typeof apacheJava> {
  const classpath = apacheClasspath()
  if (classpath === null) throw new Error('Apache Kafka is not on this machine')
  const logging = [`-Dlog4j2.configurationFile=${serverLogging()}`]
  return apacheJava({ classpath, logging }, args)
}
