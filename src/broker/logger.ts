import type { Clock } from '../host/clock.ts'
import { type Output, standardOutput } from '../host/stdio.ts'
import type { Logger } from '../log/context.ts'
import { KafkaError } from '../protocol/errors.ts'

/** The broker's log. Each message is one line with `fields` as JSON. */
export type { Logger }

export type LogOutput = Pick<Output, 'write'>

/** Writes to standard output. A logging library would take a tenth of the time of a start. */
export function fileLogger(options: {
  nodeId: number
  clock: Pick<Clock, 'now'>
  output?: LogOutput | undefined
}): Logger {
  const { nodeId, clock, output = standardOutput } = options
  const at = (level: string) => (fields: object, message: string) => {
    const time = new Date(clock.now()).toISOString()
    const line = { level, time, node: nodeId, ...fields, msg: message }
    try {
      output.write(`${JSON.stringify(line, loggable)}\n`)
    } catch {
      // A full disk or a closed pipe must not end the broker.
    }
  }
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') }
}

function loggable(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') {
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  }
  return value instanceof Error ? errorFields(value) : value
}

/** Expected errors are logged with their message, and only our own mistakes with a stack trace. */
function errorFields(error: Error): object {
  if (error instanceof KafkaError) return { error: error.error, message: error.message }
  if ('syscall' in error) return { message: error.message }
  return { type: error.name, message: error.message, stack: stackOf(error) }
}

function stackOf({ stack = '', cause }: Error): string {
  return cause instanceof Error ? `${stack}\ncaused by: ${stackOf(cause)}` : stack
}
