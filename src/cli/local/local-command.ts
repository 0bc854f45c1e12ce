import { findHome } from '../../cluster/home.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import type { Context } from '../run/context.ts'

/** A `jackdaw` command for the same local cluster, ready to paste. */
export function formatLocalCommand({ home, machine }: Context, words: readonly string[]): string {
  const isDefault = findHome(undefined, machine.env).root === home.root
  return formatCommand(words, isDefault ? {} : { home: home.root })
}
