/** `jackdaw broker balance` */
import { capitalize, exactText, plural } from '../../../base/format.ts'
import { UserError } from '../../../base/user-error.ts'
import { assertNotMoving } from '../../../cluster/graduation.ts'
import { assertServiceRuns } from '../../../cluster/service.ts'
import { BrokerDown, withAllBrokers } from '../../../operations/balance/all-brokers.ts'
import {
  type Balance,
  type BalancedPartition,
  balance,
  type Placement,
} from '../../../operations/balance/balance.ts'
import { explainCordons } from '../../../operations/replicas.ts'
import { followMoves } from '../../local/follow-moves.ts'
import { findHomeOption, formatLocalCommand } from '../../local/local-command.ts'
import { type Sheet, type SheetColumn, sheetOf } from '../../output/sheet.ts'
import { formatTable } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'

export async function balanceBrokers(context: Context, isDryRun: boolean): Promise<number> {
  const { machine, host, home } = context
  assertNotMoving(host, home)
  assertServiceRuns(host, home)
  let hasBegun = false
  const sheet = await followMoves(machine, findHomeOption(context), (events) =>
    withAllBrokers(context, async (cluster, brokers) => {
      hasBegun = !isDryRun
      const ids = brokers.map(({ id }) => id)
      return describeBalance(await balance(cluster, brokers, { isDryRun, events }), ids, isDryRun)
    }),
  ).catch((error: unknown) => {
    if (!(error instanceof BrokerDown)) throw error
    const outcome = hasBegun ? 'balancing is unfinished' : "the cluster can't be balanced"
    throw new UserError(`${error.message}, so ${outcome}`, {
      hint: `Run "${formatLocalCommand(context, error.remedy)}", and try again once every broker is back.`,
    })
  })
  if (typeof sheet === 'number') return sheet
  machine.stdout.write(formatTable(sheet, machine))
  return 0
}

type Holds = (placement: Placement, broker: number) => boolean

const stores: Holds = ({ replicas }, broker) => replicas.includes(broker)
const leads: Holds = ({ leader }, broker) => leader === broker

function describeBalance(
  { partitions, cordoned }: Balance,
  brokers: readonly number[],
  isDryRun: boolean,
): Sheet {
  const own = partitions.filter(({ isInternal }) => !isInternal)
  const internal = partitions.filter(({ isInternal }) => isInternal)
  const changes = describeChanges(own, isDryRun)
  const internalChanges = describeChanges(internal, isDryRun)
  const notes = [
    internalChanges && `In internal topics, ${isDryRun ? 'this ' : ''}${internalChanges}.`,
    changes && `${capitalize(changes)}${internal.length > 0 ? ' in your topics' : ''}.`,
  ].filter((note) => note !== '')
  if (notes.length === 0) notes.push('There is nothing to move.')
  else if (isDryRun) notes.push('Nothing was changed. Leave out --dry-run to apply this.')
  const countReplicas = (id: number) => own.filter(({ after }) => stores(after, id)).length
  const most = Math.max(...brokers.map(countReplicas))
  const short = brokers.filter((id) => most - countReplicas(id) > 1)
  const blocked = short.filter((id) => cordoned.includes(id))
  if (short.length > blocked.length)
    notes.unshift('The counts stay uneven, so that no partition is in fewer racks.')
  if (blocked.length > 0)
    notes.unshift(`The counts stay uneven${explainCordons({ cordoned: blocked })}.`)
  return sheetOf(
    brokers,
    [
      ['BROKER', 'right', (id) => id],
      createColumn('REPLICAS', own, stores),
      createColumn('LEADERS', own, leads),
      internal.length > 0 && createColumn('INTERNAL REPLICAS', internal, stores),
      internal.length > 0 && createColumn('INTERNAL LEADERS', internal, leads),
    ],
    { notes },
  )
}

function createColumn(
  title: string,
  partitions: readonly BalancedPartition[],
  holds: Holds,
): SheetColumn<number> {
  const formatCell = (id: number) => {
    const count = (when: 'before' | 'after') =>
      exactText(partitions.filter((partition) => holds(partition[when], id)).length)
    return `${count('before')} → ${count('after')}`
  }
  return [title, 'right', formatCell]
}

/** Such as `moved 3 replicas and 1 leader`. Empty if nothing changes. */
function describeChanges(partitions: readonly BalancedPartition[], isDryRun: boolean): string {
  const replicas = partitions.flatMap(({ before, after }) =>
    after.replicas.filter((id) => !stores(before, id)),
  ).length
  const leaders = partitions.filter(({ before, after }) => before.leader !== after.leader).length
  const parts = [
    ...(replicas > 0 ? [plural(replicas, 'replica')] : []),
    ...(leaders > 0 ? [plural(leaders, 'leader')] : []),
  ]
  return parts.length === 0 ? '' : `${isDryRun ? 'would move' : 'moved'} ${parts.join(' and ')}`
}
