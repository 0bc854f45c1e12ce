import { groupBy } from '../../../base/group-by.ts'
import type { Scanner } from './scanner.ts'
import type { Option, OptionValue } from './tree.ts'

/** `[deprecated = true, (my.option) = {…}]`, or nothing. `fieldType` is that of their field. */
export function parseOptionList(scanner: Scanner, fieldType?: string): Option[] {
  const options: Option[] = []
  if (!scanner.take('[')) return options
  for (;;) {
    options.push(parseOption(scanner, fieldType))
    if (scanner.take(']')) return options
    if (!scanner.take(',')) throw scanner.fault("Expected ',' or ']'")
  }
}

/** `name = value`, without what precedes and follows it. */
export function parseOption(scanner: Scanner, fieldType?: string): Option {
  const path = readPath(scanner)
  scanner.expect('=')
  const isDefault = path[0].name === 'default'
  const value = scanner.nested(() => readValue(scanner, isDefault && fieldType === 'bytes'))
  // Other options keep the text of their numbers.
  if (isDefault && value.kind === 'number') scanner.noteNumber(value.text)
  return along(path, value)
}

type Name = Pick<Option, 'name' | 'isCustom'>

/** `(a.b).c.(d)`, where `(a.b)` and `(d)` are custom options. */
function readPath(scanner: Scanner): [Name, ...Name[]] {
  const path: [Name, ...Name[]] = [readName(scanner)]
  while (scanner.take('.')) {
    const { name, isCustom } = readName(scanner)
    for (const part of isCustom ? [name] : name.split('.')) path.push({ name: part, isCustom })
  }
  return path
}

function readName(scanner: Scanner): Name {
  const isCustom = scanner.take('(')
  const name = scanner.word()
  if (isCustom) scanner.expect(')')
  return { name, isCustom }
}

function along([first, ...rest]: [Name, ...Name[]], value: OptionValue): Option {
  const inner = rest.reduceRight<OptionValue>(
    (within, name) => ({ kind: 'option', option: { ...name, value: within } }),
    value,
  )
  return { ...first, value: inner }
}

function readValue(scanner: Scanner, isBytes = false): OptionValue {
  const next = scanner.peek()
  if (next === '{') return readMap(scanner)
  if (next === '[') return readList(scanner)
  if (scanner.isAtString()) return { kind: 'string', text: scanner.string({ isBytes }) }
  const text = scanner.word()
  if (/^[-\d]/.test(text)) return { kind: 'number', text }
  return { kind: text === 'true' || text === 'false' ? 'boolean' : 'enum', text }
}

/** Protobuf's text format: commas, semicolons and colons before a brace may be left out. */
function readMap(scanner: Scanner): OptionValue {
  const all: [key: string, value: OptionValue][] = []
  scanner.expect('{')
  while (!scanner.take('}')) {
    const isExtension = scanner.take('[')
    const word = scanner.word()
    if (isExtension) scanner.expect(']')
    const key = isExtension ? `[${word}]` : word
    if (!scanner.take(':') && scanner.peek() !== '{') throw scanner.fault("expected ':' in option")
    all.push([key, scanner.nested(() => readValue(scanner))])
    if (!scanner.take(',')) scanner.take(';')
  }
  const groups = groupBy(all, ([key]) => key)
  const entries = [...groups].map(([key, same]): [string, OptionValue] => [
    key,
    joined(same.map(([, value]) => value)),
  ])
  return { kind: 'map', entries: new Map(entries) }
}

/** A key that comes several times has all its values. */
export function joined(values: readonly OptionValue[]): OptionValue {
  if (values.length === 1) return values[0]!
  return {
    kind: 'list',
    items: values.flatMap((value) => (value.kind === 'list' ? value.items : [value])),
  }
}

function readList(scanner: Scanner): OptionValue {
  const items: OptionValue[] = []
  scanner.expect('[')
  while (!scanner.take(']')) {
    items.push(scanner.nested(() => readValue(scanner)))
    if (!scanner.take(',') && scanner.peek() !== ']') throw scanner.fault("expected ',' or ']'")
  }
  return { kind: 'list', items }
}
