import { illegalArgument } from '../../compat/exceptions.ts'
import { javaSplit } from '../../compat/java/text.ts'
import { usageError } from '../../compat/tool-error.ts'
import { addressFault } from '../connect/addresses.ts'
import type { ToolOption } from '../option-names.ts'
import { withHelp } from '../run/reports.ts'
import { type Declarations, isUsedBy } from './declare.ts'
import type { Options } from './options.ts'

/**
 * Throws for the first of these options that is missing. Kafka's tools check them in this order.
 */
export function requireOptions<Name extends ToolOption>(
  options: Options<Name>,
  ...names: readonly NoInfer<Name>[]
): void {
  for (const name of names) {
    if (options.has(name)) continue
    throw usageError(`Missing required argument "[${name}]"`, `--${name} is missing`)
  }
}

export function refuseTogether<Name extends ToolOption>(
  options: Options<Name>,
  used: NoInfer<Name>,
  refused: readonly NoInfer<Name>[],
): void {
  if (!options.has(used)) return
  for (const name of refused) {
    if (options.has(name)) {
      throw usageError(
        `Option "[${used}]" can't be used with option "[${name}]"`,
        `--${used} and --${name} cannot be used together`,
      )
    }
  }
}

/**
 * Enforces `isRefusedElsewhere` and `conflicts`, in the order in which the options are declared.
 */
export function refuseMisplaced(
  options: Options,
  declarations: Declarations,
  action: ToolOption,
): void {
  for (const option of declarations) {
    const { name, isRefusedElsewhere, conflicts = [] } = option
    const isMisplaced = isRefusedElsewhere && !isUsedBy(option, action)
    const refused = isMisplaced ? [action, ...conflicts] : conflicts
    refuseTogether(options, name as ToolOption, refused as ToolOption[])
  }
}

export function refuseBoth<Name extends ToolOption>(
  options: Options<Name>,
  a: NoInfer<Name>,
  b: NoInfer<Name>,
): void {
  if (options.has(a) && options.has(b)) {
    throw usageError(`Options --${a} and --${b} cannot be specified together.`)
  }
}

export function requireExactlyOne<Name extends ToolOption>(
  options: Options<Name>,
  names: readonly NoInfer<Name>[],
): void {
  if (names.filter((name) => options.has(name)).length === 1) return
  throw usageError(
    `Exactly one of the following arguments is required: ${names.map((name) => `[${name}]`).join(', ')}`,
    `use exactly one of ${names.map((name) => `--${name}`).join(', ')}`,
  )
}

// Kafka's tools accept `host:port`, with or without a protocol. Jackdaw's also accept the path of a
// socket.
const address = /^(?:([\w\-%.]*:\/\/)?\[?[\w\-%.:]*\]?:[0-9]+|\.{0,2}\/.*)$/

/** Some of Kafka's tools check the form of the addresses before they create a client. */
export function ensureAddresses(text: string): void {
  if (text.trim() === '') {
    const message = 'Error while validating the bootstrap address\n'
    throw withHelp(illegalArgument(message, 'the broker address is empty'))
  }
  const addresses = javaSplit(text, ',')
  if (addresses.length === 0 || !addresses.every((each) => address.test(each))) {
    const message = 'Please provide valid host:port like host1:9091,host2:9092\n'
    throw withHelp(addressFault(text, message))
  }
}
