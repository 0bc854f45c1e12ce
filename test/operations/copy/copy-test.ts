/** Tests of a copy between two simulated clusters. A snapshot has what the user was told. */
import { expect, test } from 'vitest'
import type { LocalCluster } from '../../../src/cluster/local-cluster.ts'
import {
  type CopyOptions,
  type CopyRequest,
  copyCluster,
} from '../../../src/operations/copy/copy.ts'
import type { Sides } from '../../../src/operations/copy/sides.ts'
import type { Interruption } from '../../../src/operations/copy/transfer.ts'
import { type Configs, Simulation, type TestCluster } from '../simulated-clusters.ts'

export type Given = CopyOptions &
  Partial<Sides & Pick<CopyRequest, 'one' | 'slice' | 'isSample' | 'registries'>> & {
    /** Runs between the plan and its execution. Without it, the copy has `--yes`. */
    confirm?: () => Promise<boolean | null>
    interruption?: Interruption
  }

export type Scene = {
  simulation: Simulation
  source: TestCluster
  target: TestCluster
  /** By default, it copies the topic `t`. */
  copy(given?: Given): Promise<boolean>
  /** What the user has been told so far. */
  output: readonly string[]
}

/** Confirms the plan after something else has happened. */
export const afterPlan = (event: () => Promise<unknown>): Given => ({
  confirm: () => event().then(() => true),
})

const maskMeasurements = (text: string) =>
  text
    .replace(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, 'TIME')
    .replace(/[\d.,]+ (bytes|[kKM]?i?B|s)\b/g, 'N')
    .replace(/http:\/\/[\d.:]+/g, 'URL')

type Play = (scene: Scene) => Promise<void>
type Properties = { source?: Configs; target?: Configs }

export function copyTest(title: string, play: Play, properties?: Properties): void {
  test(title, () =>
    playCopies(async (scene) => {
      await play(scene)
      expect(maskMeasurements(scene.output.join('\n'))).toMatchSnapshot()
    }, properties),
  )
}

/** For a test that makes its own assertions about the output. */
export function playCopies(play: Play, properties: Properties = {}): Promise<void> {
  return Simulation.run(async (simulation) => {
    const source = await simulation.start('old', properties.source)
    const target = await simulation.start('new', properties.target)
    const output: string[] = []
    const copy = async (given: Given = {}) => {
      const { confirm, interruption = { isRequested: false, wake() {} } } = given
      output.push('$ copy')
      const request: CopyRequest = {
        ...{ one: { topic: 't', name: 't' }, isSample: false, slice: {}, registries: null },
        ...given,
        options: { yes: confirm === undefined, ...given },
        local: {} as LocalCluster,
        clock: simulation.clock,
        watchInterruption: () => interruption,
        reporter: {
          info: (...lines) => output.push(lines.join('\n')),
          warn: (...lines) => output.push(`warning: ${lines.join('\n')}`),
          table: (rows) => output.push(...rows.map((row) => row.join(' '))),
          progress() {},
          trackRecords: () => null,
          confirm: confirm ?? (async () => null),
        },
      }
      return copyCluster({ source, target, ...given }, request).catch((error) => {
        output.push(`error: ${error.message}`)
        throw error
      })
    }
    await play({ simulation, source, target, copy, output })
  })
}
