/**
 * The nodes of a quorum whose voters change (KIP-853). Each is Jackdaw or Apache Kafka, and has its
 * own ports and folder.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { jackdawCommand } from './jackdaw-cluster.ts'
import {
  apacheCommand,
  combinedNode,
  type Kind,
  launchNode,
  type Properties,
  startTimeoutMs,
  untilReady,
  writeProperties,
} from './launch-node.ts'
import { freePorts } from './ports.ts'
import { end, type Running, run, runChecked } from './processes.ts'

type Formatting = { as?: 'first' | 'joining'; cluster?: string; more?: Record<string, string> }

const clusterId = 'JackdawTestClusterAAAA'

export class QuorumNodes {
  readonly #root: string
  readonly #ports: readonly number[]
  readonly #running = new Map<number, Running>()

  static async on(root: string, count: number): Promise<QuorumNodes> {
    return new QuorumNodes(root, await freePorts(2 * count))
  }

  private constructor(root: string, ports: readonly number[]) {
    this.#root = root
    this.#ports = ports
  }

  address(id: number): string {
    return `127.0.0.1:${this.#ports[2 * id - 2]}`
  }

  properties(id: number): string {
    return join(this.#root, `node-${id}.properties`)
  }

  directory(id: number): string {
    return join(this.#root, `data-${id}`)
  }

  directoryId(id: number): string {
    const text = readFileSync(join(this.directory(id), 'meta.properties'), 'utf8')
    return /^directory\.id=(.+)$/m.exec(text)![1]!
  }

  controller(id: number): string {
    return `127.0.0.1:${this.#ports[2 * id - 1]}`
  }

  async formatOnce(id: number, formatting: Formatting = {}): Promise<void> {
    if (!this.#isFormatted(id)) await this.format(id, formatting)
  }

  /**
   * Formats a directory with Apache's tool, for the first voter or for a node that joins. Jackdaw's
   * nodes format their directories themselves.
   */
  async format(
    id: number,
    { as = 'first', cluster = clusterId, more = {} }: Formatting = {},
  ): Promise<void> {
    writeProperties(this.properties(id), this.#settings(id, more))
    const args = ['format', '--cluster-id', cluster, '--config', this.properties(id)]
    const how = as === 'first' ? '--standalone' : '--no-initial-controllers'
    await runChecked(apacheCommand('kafka.tools.StorageTool', ...args, how), {
      timeoutMs: startTimeoutMs,
    })
  }

  async start(id: number, kind: Kind, more: Record<string, string> = {}): Promise<void> {
    await untilReady(kind, this.launch(id, kind, more))
  }

  /** Starts a node that may fail to start. */
  launch(id: number, kind: Kind, more: Record<string, string> = {}): Running {
    const node = launchNode(kind, this.properties(id), this.#settings(id, more))
    this.#running.set(id, node)
    return node
  }

  async end(id: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const node = this.#running.get(id)
    this.#running.delete(id)
    if (node !== undefined) await end(node, signal, 60_000)
  }

  loseDisk(id: number): void {
    rmSync(this.directory(id), { recursive: true })
  }

  /** Runs one of our tools against this node. */
  async ask(id: number, tool: string, ...args: string[]): Promise<string> {
    const command = jackdawCommand(tool, ['--bootstrap-server', this.address(id), ...args])!
    const { code, stdout, stderr } = await run(command, { timeoutMs: startTimeoutMs })
    if (code !== 0) throw new Error(`${tool} ${args.join(' ')}: ${stderr}`)
    return stdout.toString()
  }

  /** The ids and directories of the voters, according to one node. */
  async voters(asked: number): Promise<string[]> {
    const told = await this.ask(asked, 'metadata-quorum', 'describe', '--replication')
    return [...told.matchAll(/^(\d+)\s+(\S+)\s.*(?:Leader|Follower)\s*$/gm)]
      .map(([, id, directoryId]) => `${id} ${directoryId}`)
      .sort()
  }

  async endAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((id) => this.end(id, 'SIGKILL')))
  }

  #settings(id: number, more: Properties): Properties {
    return {
      ...combinedNode(id, this.address(id), this.controller(id)),
      'controller.quorum.bootstrap.servers': this.controller(1),
      'log.dirs': this.directory(id),
      'offsets.topic.replication.factor': 1,
      'share.coordinator.state.topic.replication.factor': 1,
      'share.coordinator.state.topic.min.isr': 1,
      ...(!this.#isFormatted(id) ? { 'jackdaw.cluster.id': clusterId } : {}),
      ...more,
    }
  }

  #isFormatted(id: number): boolean {
    return existsSync(join(this.directory(id), 'meta.properties'))
  }
}
