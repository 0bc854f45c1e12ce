import { expect, test } from 'vitest'
import { Form } from '../../../src/cli/top/form.ts'
import { Grid } from '../../../src/cli/top/grid.ts'
import { resetForm } from '../../../src/cli/top/reset-form.ts'
import type { Console } from '../../../src/cli/top/view.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { Simulation } from '../../operations/simulated-clusters.ts'

test('the preview of a reset no longer asks to stop a member that has left', () =>
  Simulation.run(async (simulation) => {
    const kafka = await simulation.start('kafka', { 'group.initial.rebalance.delay.ms': '0' })
    const { cluster, clock } = kafka
    await kafka.write('t', ['a'])
    await kafka.commit('g', 't', 0n)
    const member = new Consumer(cluster, { groupId: 'g' })
    member.subscribe({ topics: ['t'] })
    await member.poll(10_000)
    const view = { groups: [{ id: 'g', members: 1, state: 'Stable' }] }
    const console = { cluster, clock, watch: { view } } as unknown as Console
    const form = new Form(resetForm(console, 'g'), () => {})
    const grid = new Grid(80, 20)
    async function readScreen(): Promise<string> {
      form.draw(grid, grid.area)
      await kafka.wait(1000)
      form.draw(grid, grid.area)
      return grid.lines().join('\n')
    }
    expect(await readScreen()).toContain('Stop its members first')
    await member.close()
    view.groups = [{ id: 'g', members: 0, state: 'Empty' }]
    const screen = await readScreen()
    expect(screen).not.toContain('Stop its members first')
    expect(screen).toContain('t-0: ')
  }))
