/** `jackdaw broker balance` */
import { capitalize, exactText, plural } from '../../../base/format.ts'
import { UserError } from '../../../base/user-error.ts'
import { assertNotMoving } from '../../../cluster/graduation.ts'
import { BrokerDown, withAllBrokers } from '../../../operations/balance/all-brokers.ts'
import {
  type BalancedPartition,
  balance,
  type Placement,
} from '../../../operations/balance/balance.ts'
import { formatLocalCommand } from '../../local/local-command.ts'
import { type Sheet, type SheetColumn, sheetOf } from '../../output/sheet.ts'
import { StatusLine } from '../../output/status-line.ts'
import { formatTable } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'

export async function balanceBrokers(context: Context, isDryRun: boolean): Promise<void> {
  const { machine, host, home } = context
  assertNotMoving(host, home)
  const status = new StatusLine(machine)
  let hasBegun = false
  const sheet = await withAllBrokers(context, async (cluster, brokers) => {
    hasBegun = !isDryRun
    const onProgress = (text: string) => status.show(text)
    const partitions = await balance(cluster, brokers, { isDryRun, onProgress })
    const ids = brokers.map(({ id }) => id)
    return describeBalance(partitions, ids, isDryRun)
  })
    .catch((error: unknown) => {
      if (!(error instanceof BrokerDown)) throw error
      const outcome = hasBegun ? 'balancing is unfinished' : "the cluster can't be balanced"
      throw new UserError(`${error.message}, so ${outcome}`, {
        hint: `Run "${formatLocalCommand(context, error.remedy)}", and try again once every broker is back.`,
      })
    })
    .finally(() => status.clear())
  machine.stdout.write(formatTable(sheet, machine))
}

type Holds = (placement: Placement, broker: number) => boolean

const stores: Holds = ({ replicas }, broker) => replicas.includes(broker)
const leads: Holds = ({ leader }, broker) => leader === broker

function describeBalance(
  partitions: readonly BalancedPartition[],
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
  const counts = brokers.map((id) => own.filter(({ after }) => stores(after, id)).length)
  if (Math.max(...counts) - Math.min(...counts) > 1)
    notes.unshift('The counts stay uneven, so that no partition is in fewer racks.')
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
