/** Replays a recorded session on a simulated cluster of its own. */
import { expect } from 'vitest'
import type { Signal } from '../../../src/cli/run/machine.ts'
import { noCluster } from '../../support/jackdaw-cluster.ts'
import type { Command, Running, StartOptions } from '../../support/processes.ts'
import {
  type Difference,
  type Heard,
  type ReplayCluster,
  replay,
} from '../../support/replay-transcript.ts'
import type { Scenario } from '../../support/scenarios.ts'
import { asAnsweredBy } from '../../support/tools-and-brokers.ts'
import { SimulatedCluster } from './cluster.ts'
import { Process } from './process.ts'

function launch(cluster: SimulatedCluster, command: Command, options: StartOptions = {}): Running {
  const { stdin = '', keepStdinOpen, timeoutMs } = options
  process.chdir(command.cwd!)
  const running = new Process(cluster, {
    words: [command.command.replace(/^kafka-/, ''), ...command.args],
    env: noCluster,
    input: { kind: 'pipe', pieces: [Buffer.from(stdin), keepStdinOpen ? Infinity : 0] },
  })
  const [stdout, stderr] = [() => running.read('stdout'), () => running.read('stderr')]
  return {
    child: { kill: (signal: Signal) => running.signal(signal) } as unknown as Running['child'],
    stdout,
    stderr,
    get finished() {
      return cluster
        .until(() => running.code !== null, timeoutMs)
        .then((hasEnded) => {
          running.exit(137)
          return { code: running.code!, stdout: stdout(), stderr: stderr(), timedOut: !hasEnded }
        })
    },
    async outputs(isReady, waitMs) {
      const read = () => `${stdout()}\n${stderr()}`
      expect(await cluster.until(() => isReady(read()), waitMs), read()).toBe(true)
    },
  }
}

export async function replaySimulated(scenario: Scenario, heard?: Heard): Promise<Difference[]> {
  const { transcript } = asAnsweredBy({ tools: 'jackdaw', broker: 'jackdaw' }, scenario)
  const cluster = await SimulatedCluster.start(transcript.cluster, transcript.config)
  const stage: ReplayCluster = {
    bootstrap: cluster.bootstrap,
    startBroker: (id) => cluster.control('start', id),
    stopBroker: (id) => cluster.control('stop', id),
    simulation: {
      start: (command, options) => launch(cluster, command, options),
      pause: (ms) => cluster.sleep(ms),
      now: () => cluster.time.now,
    },
  }
  return replay(transcript, (command, args) => ({ command, args }), stage, heard)
}
