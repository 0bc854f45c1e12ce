import { Chalk, type ChalkInstance } from 'chalk'
import type { Tone } from '../../inspect/watch/columns.ts'
import type { Machine } from '../run/machine.ts'
import { own } from './terminal-guard.ts'

/**
 * The colours of the terminal. There are none if NO_COLOR is set (no-color.org) or if the output is
 * not a terminal.
 */
export function colours({ env, stdout }: Machine): ChalkInstance {
  const isWanted = (env.NO_COLOR ?? '') === '' && env.TERM !== 'dumb'
  const isForced = env.FORCE_COLOR !== undefined && env.FORCE_COLOR !== '0'
  const chalk = new Chalk({ level: isForced || (isWanted && stdout.isTerminal) ? 1 : 0 })
  return stdout.isTerminal && chalk.level > 0 ? withStamps(chalk) : chalk
}

/** Marks the colours as our own, but not those that are already in the text. */
function withStamps(style: ChalkInstance): ChalkInstance {
  const [open = '', close = ''] = own(style(' ')).split(' ')
  const wrap = (text: unknown) =>
    String(text).replace(/[^\n]+/g, (line) => open + line.replaceAll(close, close + open) + close)
  return new Proxy(wrap as ChalkInstance, {
    get(_, name) {
      const value = Reflect.get(style, name)
      return typeof value === 'function' ? withStamps(value) : value
    },
  })
}

const toneStyles = { good: 'green', warning: 'yellow', bad: 'red', dim: 'dim' } as const

export const paint = (text: string, tone: Tone, colour: ChalkInstance): string =>
  tone === 'plain' || text === '' ? text : colour[toneStyles[tone]](text)
