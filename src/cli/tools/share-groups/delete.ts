import { describeError } from '../../../protocol/describe-error.ts'
import { javaText } from '../../errors/exceptions.ts'
import { chooseDeletable, deleteAll, plainDeletions } from '../../groups/delete.ts'
import type { Run } from '../../groups/requests.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { failureCode } from '../../run/machine.ts'

/** `--delete`. */
export async function deleteGroups(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const form = chosenForm(options, machine)
  const describe = form === 'table' ? describeError : javaText
  const { refused, left } = await chooseDeletable(run, 'share', describe)
  const deletions = [...refused, ...(await deleteAll(admin, left, describe))]
  machine.stdout.write(form === 'json' ? jsonLine(deletions) : plainDeletions('share', deletions))
  return deletions.some(({ fault }) => fault !== null) ? failureCode(machine) : 0
}
