import { joinWords } from '../../../base/format.ts'
import { mayHoldSecret } from '../../../base/secret-settings.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { readProperties } from '../../connect/settings/file.ts'
import type { Options } from '../../options/options.ts'
import { formatConfigValue } from '../../output/config-value.ts'
import type { ConfigsOption } from './declaration.ts'

export type Changes = {
  /** In the order of the hash map of Kafka's tool. */
  readonly set: ReadonlyMap<string, string>
  readonly removed: readonly string[]
}

export function changesOf(options: Options<ConfigsOption>): Changes {
  const file = options.text('add-config-file')
  const fromFile = file === undefined ? [] : readProperties(file)
  const text = options.text('add-config')
  const pairs = [...fromFile, ...(text === undefined ? [] : parseChanges(text))]
  return buildChanges(pairs, options.all('delete-config'))
}

/** Each of `removals` is a comma-separated list of names. */
export function buildChanges(
  pairs: readonly (readonly [name: string, value: string])[],
  removals: readonly string[],
): Changes {
  const set = new Map(pairs)
  for (const name of set.keys()) {
    if (!/^[a-zA-Z0-9._$-]*$/.test(name)) {
      throw illegalArgument(`Invalid character found for config key: ${name}`)
    }
  }
  const removed = removals.flatMap((each) => javaSplit(each, ',')).map((each) => each.trim())
  return {
    set: new Map(javaHashMapOrder([...set.keys()]).map((each) => [each, set.get(each)!])),
    removed,
  }
}

// Matches only outside of brackets: the next bracket, if there is one, is an opening one.
const outside = '(?=[^\\]]*(?:\\[|$))'
const comma = new RegExp(`,${outside}`)
const equals = new RegExp(`[ \\t\\n\\v\\f\\r]*=[ \\t\\n\\v\\f\\r]*${outside}`)

/** Parses `a=1,b=[2,3]`. Commas and equals signs inside brackets belong to the value. */
export function parseChanges(text: string): [name: string, value: string][] {
  return javaSplit(text, comma).map((each) => {
    const pair = each.split(equals)
    if (pair.length !== 2) {
      throw illegalArgument(
        'requirement failed: Invalid entity config: all configs to be added must be in the format "key=val" or  "key=[val1,val2]" to group values which contain commas.',
        `"${each}" is not name=value; a value with commas needs brackets: name=[a,b]`,
      )
    }
    return [pair[0]!.trim(), pair[1]!.replace(/[[\]]/g, '').trim()]
  })
}

/** Turns `a=1,2` into `a=[1,2]`, so that `parseChanges` reads it as one value. */
export const bracketList = (pair: string): string =>
  pair.replace(/^([^=]+)=([^=[\],]*,[^=[\]]*)$/, '$1=[$2]')

/**
 * The sentence that confirms the changes. `owner` is such as `broker 1`, and `unset` has the
 * removed names that weren't set on it.
 */
export function describeChanges(
  { set, removed: named }: Changes,
  owner: string,
  unset: readonly string[],
): string {
  const removed = named.filter((name) => !unset.includes(name))
  const formatValue = (name: string, value: string) =>
    mayHoldSecret(name) ? 'a hidden value' : formatConfigValue(name, value) || 'an empty value'
  const values = [...set].map(
    ([name, value], index) =>
      `${name}${index === 0 ? ` of ${owner}` : ''} to ${formatValue(name, value)}`,
  )
  const sentences = [
    set.size > 0 && `Set ${joinWords(values)}.`,
    removed.length > 0 && `Removed ${joinWords(removed)} from ${owner}.`,
    unset.length > 0 &&
      `${joinWords(unset)} ${unset.length === 1 ? 'was' : 'were'} not set on ${owner}.`,
  ]
  return sentences.filter(Boolean).join(' ') || `Changed nothing in ${owner}.`
}
