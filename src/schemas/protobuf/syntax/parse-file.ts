import { SchemaError } from '../../format.ts'
import { optionText, withFieldOptions } from './options.ts'
import { parseOption, parseOptionList } from './parse-options.ts'
import { isMapKey } from './scalars.ts'
import { Scanner } from './scanner.ts'
import type {
  Enum,
  EnumValue,
  Extend,
  Extensions,
  Field,
  Group,
  Label,
  Message,
  Method,
  Oneof,
  Option,
  ProtoFile,
  Range,
  Reserved,
  Service,
  Type,
} from './tree.ts'
import { fieldNumberMax } from './tree.ts'

/** Throws a SchemaError with the line and column of what is wrong. */
export function parseProtoFile(text: string): ProtoFile {
  return new Parser(new Scanner(text)).file()
}

/** The literals that protoc reads in another way, each as `LINE: sentence`. */
export function listProtocDifferences(text: string): readonly string[] {
  const scanner = new Scanner(text)
  try {
    new Parser(scanner).file()
  } catch (error) {
    // Whoever uses the schema reports its faults.
    if (!(error instanceof SchemaError)) throw error
  }
  return scanner.warnings
}

/** Messages, fields, values of enums and all others: what fills 1 MB in the schemas of people. */
const declarationsMax = 30_000

const editionAdvice = `Schema registries don't support editions. Use syntax = "proto3"; (or "proto2") instead, and remove the "features" options.`

const labels: ReadonlySet<string> = new Set<Label>(['optional', 'required', 'repeated'])

class Parser {
  readonly #scanner: Scanner
  #syntax: ProtoFile['syntax']
  #declarations = 0

  constructor(scanner: Scanner) {
    this.#scanner = scanner
  }

  file(): ProtoFile {
    const scanner = this.#scanner
    let packageName = ''
    const imports: string[] = []
    const publicImports: string[] = []
    const options: Option[] = []
    const types: Type[] = []
    const allExtends: Extend[] = []
    const services: Service[] = []
    const names = new Set<string>()
    const once = <T extends { readonly name: string }>(declared: T): T => {
      if (names.has(declared.name)) throw scanner.fault(`${declared.name} is already defined`)
      names.add(declared.name)
      return declared
    }
    for (let isFirst = true; !scanner.isAtEnd(); isFirst = false) {
      if (scanner.take(';')) continue
      const word = this.#declaration()
      if (word === 'syntax') this.#readSyntax(isFirst)
      else if (word === 'package') packageName = this.#statement(() => scanner.word())
      else if (word === 'import') this.#readImport(imports, publicImports)
      else if (word === 'option') options.push(this.#option())
      else if (word === 'message') types.push(once(this.#message()))
      else if (word === 'enum') types.push(once(this.#enum()))
      else if (word === 'extend') allExtends.push(this.#extend())
      else if (word === 'service') services.push(once(this.#service()))
      else if (word === 'edition')
        throw scanner.fault('edition is not currently supported', editionAdvice)
      else throw scanner.fault(`unexpected label: ${word}`)
    }
    const syntax = this.#syntax
    return {
      ...{ syntax, packageName, imports, publicImports },
      ...{ options, types, extends: allExtends, services },
    }
  }

  #readSyntax(isFirst: boolean): void {
    const scanner = this.#scanner
    scanner.expect('=')
    if (!isFirst) {
      throw scanner.fault("'syntax' element must be the first declaration in a file")
    }
    const name = scanner.string()
    if (name !== 'proto2' && name !== 'proto3') throw scanner.fault(`unexpected syntax: ${name}`)
    this.#syntax = name
    scanner.expect(';')
  }

  /** As in Confluent's registry, a weak import leaves no trace. */
  #readImport(imports: string[], publicImports: string[]): void {
    const scanner = this.#scanner
    const kind = scanner.isAtString() ? undefined : scanner.word()
    const path = this.#statement(() => scanner.string())
    if (kind === undefined) imports.push(path)
    else if (kind === 'public') publicImports.push(path)
    else if (kind !== 'weak') throw scanner.fault('expected quoted string')
  }

  #message(): Message {
    const scanner = this.#scanner
    const name = scanner.word()
    const reserved: Reserved[] = []
    const options: Option[] = []
    const fields: Field[] = []
    const oneofs: Oneof[] = []
    const groups: Group[] = []
    const extensions: Extensions[] = []
    const allExtends: Extend[] = []
    const types: Type[] = []
    this.#block((word) => {
      if (word === 'option') options.push(this.#option())
      else if (word === 'reserved') reserved.push(this.#reserved())
      else if (word === 'message') types.push(this.#message())
      else if (word === 'enum') types.push(this.#enum())
      else if (word === 'extend') allExtends.push(this.#extend())
      else if (word === 'oneof') oneofs.push(this.#oneof())
      else if (word === 'extensions') extensions.push(this.#extensions())
      else {
        const label = this.#label(word)
        const type = label === undefined ? word : scanner.word()
        if (type === 'group') groups.push(this.#group(label))
        else fields.push(this.#field(label, type))
      }
    })
    return {
      ...{ kind: 'message', name, reserved, options, fields, oneofs, groups },
      ...{ extensions, extends: allExtends, types },
    }
  }

  #label(word: string): Label | undefined {
    if (labels.has(word)) {
      if (word === 'required' && this.#syntax === 'proto3') {
        throw this.#scanner.fault("'required' label forbidden in proto3 field declarations")
      }
      return word as Label
    }
    if (this.#syntax === 'proto3' || word === 'map') return undefined
    throw this.#scanner.fault(`unexpected label: ${word}`)
  }

  /** The label and the first word of the type are read. */
  #field(label: Label | undefined, word: string): Field {
    const scanner = this.#scanner
    let type = word
    let keyType: string | undefined
    if (word === 'map' && scanner.peek() === '<') {
      if (label !== undefined) throw scanner.fault("'map' type cannot have label")
      scanner.expect('<')
      keyType = scanner.word()
      scanner.expect(',')
      type = scanner.word()
      scanner.expect('>')
      if (!isMapKey(keyType)) {
        throw scanner.fault(`map key must be non-byte, non-floating point scalar: ${keyType}`)
      }
    }
    const name = scanner.fieldName()
    scanner.expect('=')
    const number = scanner.integer()
    const options = this.#statement(() => parseOptionList(scanner, type))
    const others = options.filter(
      ({ name: option }) => option !== 'default' && option !== 'json_name',
    )
    const [defaultText, jsonName] = ['default', 'json_name'].map((each) =>
      optionText(options, each),
    )
    return {
      ...{ label, type, keyType, name, number },
      options: withFieldOptions(others, type, defaultText, jsonName),
    }
  }

  #oneof(): Oneof {
    const name = this.#scanner.word()
    const options: Option[] = []
    const fields: Field[] = []
    const groups: Group[] = []
    this.#block((word) => {
      if (word === 'option') options.push(this.#option())
      else if (word === 'group') groups.push(this.#group(undefined))
      else fields.push(this.#field(undefined, word))
    })
    return { name, options, fields, groups }
  }

  #group(label: Label | undefined): Group {
    const name = this.#scanner.word()
    this.#scanner.expect('=')
    const number = this.#scanner.integer()
    return { label, name, number, fields: this.#fields() }
  }

  #extend(): Extend {
    return { type: this.#scanner.word(), fields: this.#fields(true) }
  }

  /** Confluent's registry accepts a group in `extend`, and leaves it out of the schema. */
  #fields(dropsGroups = false): Field[] {
    const fields: Field[] = []
    this.#block((word) => {
      const label = this.#label(word)
      const type = label === undefined ? word : this.#scanner.word()
      if (type === 'group' && dropsGroups) this.#group(label)
      else fields.push(this.#field(label, type))
    })
    return fields
  }

  #enum(): Enum {
    const scanner = this.#scanner
    const name = scanner.word()
    const reserved: Reserved[] = []
    const options: Option[] = []
    const values: EnumValue[] = []
    this.#block((word) => {
      if (word === 'option') options.push(this.#option())
      else if (word === 'reserved') reserved.push(this.#reserved())
      else {
        scanner.expect('=')
        const number = scanner.integer()
        const valueOptions = this.#statement(() => parseOptionList(scanner))
        values.push({ name: word, number, options: valueOptions })
      }
    })
    return { kind: 'enum', name, reserved, options, values }
  }

  #service(): Service {
    const name = this.#scanner.word()
    const options: Option[] = []
    const methods: Method[] = []
    this.#block((word) => {
      if (word === 'option') options.push(this.#option())
      else if (word === 'rpc') methods.push(this.#method())
      else throw this.#scanner.fault(`unexpected label: ${word}`)
    })
    return { name, options, methods }
  }

  #method(): Method {
    const scanner = this.#scanner
    const name = scanner.word()
    const [request, isRequestStream] = this.#methodType()
    if (scanner.word() !== 'returns') throw scanner.fault("expected 'returns'")
    const [response, isResponseStream] = this.#methodType()
    const options: Option[] = []
    if (scanner.peek() === '{') {
      this.#block((word) => {
        if (word !== 'option') throw scanner.fault(`unexpected label: ${word}`)
        options.push(this.#option())
      })
    } else scanner.expect(';')
    return { name, request, isRequestStream, response, isResponseStream, options }
  }

  #methodType(): [type: string, isStream: boolean] {
    const scanner = this.#scanner
    scanner.expect('(')
    const word = scanner.word()
    const isStream = word === 'stream' && scanner.peek() !== ')'
    const type = isStream ? scanner.word() : word
    scanner.expect(')')
    return [type, isStream]
  }

  #reserved(): Reserved {
    const scanner = this.#scanner
    return this.#statement(() =>
      this.#commaList(() => (scanner.isAtString() ? scanner.string() : this.#range())),
    )
  }

  #extensions(): Extensions {
    return this.#statement(() => {
      const ranges = this.#commaList(() => this.#range())
      return { ranges, options: parseOptionList(this.#scanner) }
    })
  }

  #commaList<T>(read: () => T): T[] {
    const items = [read()]
    while (this.#scanner.take(',')) items.push(read())
    return items
  }

  #range(): number | Range {
    const scanner = this.#scanner
    const from = scanner.integer()
    if (',;['.includes(scanner.peek())) return from
    if (scanner.word() !== 'to') throw scanner.fault("expected ',', ';', or 'to'")
    if (scanner.peek() !== 'm') return { from, to: scanner.integer() }
    if (scanner.word() !== 'max') throw scanner.fault("expected a number or 'max'")
    return { from, to: fieldNumberMax }
  }

  #option(): Option {
    return this.#statement(() => parseOption(this.#scanner))
  }

  #statement<T>(read: () => T): T {
    const value = read()
    this.#scanner.expect(';')
    return value
  }

  /** Reads the first word. */
  #declaration(): string {
    if (++this.#declarations > declarationsMax) {
      throw this.#scanner.fault(`more than ${declarationsMax} declarations`)
    }
    return this.#scanner.word()
  }

  /** Reads `{ … }`, and calls `declare` after the first word of each declaration. */
  #block(declare: (word: string) => void): void {
    const scanner = this.#scanner
    scanner.expect('{')
    scanner.nested(() => {
      while (!scanner.take('}')) if (!scanner.take(';')) declare(this.#declaration())
    })
  }
}
