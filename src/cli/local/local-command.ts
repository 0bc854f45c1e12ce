import { findHome } from '../../cluster/home.ts'
import { type ConnectOptions, formatCommand } from '../../inspect/connect-options.ts'
import type { Context } from '../run/context.ts'

/** The `--home` that leads another command to this cluster. The default cluster needs none. */
export const findHomeOption = ({
  home,
  machine,
}: Pick<Context, 'home' | 'machine'>): ConnectOptions =>
  findHome(undefined, machine.env).root === home.root ? {} : { home: home.root }

/** A `jackdaw` command for the same local cluster, ready to paste. */
export const formatLocalCommand = (context: Context, words: readonly string[]): string =>
  formatCommand(words, findHomeOption(context))
