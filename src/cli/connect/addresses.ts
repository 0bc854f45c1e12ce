import { orNull } from '../../base/or-null.ts'
import { parseBootstrap } from '../../client/bootstrap.ts'
import { javaError } from '../../compat/exceptions.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import type { Address } from '../../host/net.ts'
import { describeError } from '../../protocol/describe-error.ts'

/** Parses a list of addresses. For a wrong address, the error shows the correct form. */
export function parseAddresses(text: string): Address[] {
  try {
    return parseBootstrap(text)
  } catch (error) {
    throw addressFault(text, describeError(error))
  }
}

export function addressFault(text: string, message: string): ToolError {
  return javaError('org.apache.kafka.common.config.ConfigException', message, {
    sentence: correction(text.split(',').find(isWrong)?.trim() ?? text),
  })
}

function isWrong(text: string): boolean {
  return orNull(() => parseBootstrap(text).length === 0) ?? true
}

function correction(address: string): string {
  const port = /:(\d+)$/.exec(address)?.[1]
  if (/^[\da-f]*:[\da-f:.]*:[\da-f.]*(%\w+)?$/i.test(address)) {
    const [, host = address, given = '9092'] = /^(.*:[^:]+):(\d{4,5})$/.exec(address) ?? []
    return `an IPv6 address needs brackets: [${host}]:${given}`
  }
  if (/^(\w+:\/\/)?([\w.-]+|\[[\da-f:.%]+\]):?$/i.test(address)) {
    return `the port is missing: ${address.replace(/:$/, '')}:9092`
  }
  if (/^[^\s;]+$/.test(address) && Number(port) > 65535) return `${port} is not a valid port`
  return (
    `"${address}" is not a valid address: use HOST:PORT, and separate multiple addresses ` +
    'with commas and no spaces'
  )
}
