import { knownFile, knownPaths } from './known/known-files.ts'
import { parseProtoFile } from './syntax/parse-file.ts'
import type { Extend, Field, ProtoFile, Type } from './syntax/tree.ts'

export interface Declared<T> {
  /** With the package, without a leading dot. */
  readonly fullName: string
  readonly element: T
  readonly file: ProtoFile
}

export interface Extension extends Declared<Field> {
  /** The extended message, as it is written in `scope`. */
  readonly extended: string
  readonly scope: string
}

/** All types that a schema can name: its own, and those of the files that it imports. */
export class Names {
  readonly file: ProtoFile
  readonly #references: ReadonlyMap<string, ProtoFile>
  readonly #types = new Map<string, Declared<Type>>()
  readonly #extensions = new Map<string, Extension>()

  constructor(file: ProtoFile, references: ReadonlyMap<string, ProtoFile>) {
    this.file = file
    this.#references = references
    const files = new Set([...references.values(), file])
    // A Set also visits what is added meanwhile.
    for (const each of files) {
      for (const path of importsOf(each)) {
        const imported = this.imported(path)
        if (imported !== undefined) files.add(imported)
      }
    }
    // The schema's own types come last, and win over others of the same name.
    files.delete(file)
    for (const each of [...files, file]) {
      this.#addTypes(each, each.types, each.packageName)
      this.#addExtensions(each, each.extends, each.packageName)
    }
  }

  /**
   * The file whose messages the records are. An empty file with one public import stands for the
   * imported one.
   */
  get recordFile(): ProtoFile {
    const { file } = this
    const own = [file.types, file.imports, file.services, file.extends]
    if (own.some(({ length }) => length > 0) || file.publicImports.length !== 1) return file
    const imported = this.imported(file.publicImports[0]!)
    return imported === undefined || imported.types.length === 0 ? file : imported
  }

  get haveRequiredFields(): boolean {
    return [...this.#types.values()].some(
      ({ element }) =>
        element.kind === 'message' && element.fields.some(({ label }) => label === 'required'),
    )
  }

  imported(path: string): ProtoFile | undefined {
    return this.#references.get(path) ?? knownFile(path)
  }

  /**
   * A name is searched in the scope where it is used, then in those around it. As in Confluent's
   * registry, Google's types are found without an import too.
   */
  type(name: string, scope: string): Declared<Type> | undefined {
    const found = find(this.#types, name, scope)
    if (found !== undefined || this === known || !/^\.?(google|confluent)\./.test(name))
      return found
    known ??= new Names({ ...parseProtoFile(''), imports: knownPaths }, new Map())
    return known.type(name, '')
  }

  /** A custom option is an extension of one of the messages in descriptor.proto. */
  extension(name: string, scope: string): Declared<Field> | undefined {
    return find(this.#extensions, name, scope)
  }

  /** The fields that `extend` blocks add to a message. */
  listExtensions(fullName: string): Extension[] {
    return [...this.#extensions.values()].filter(
      ({ extended, scope }) => this.type(extended, scope)?.fullName === fullName,
    )
  }

  #addTypes(file: ProtoFile, types: readonly Type[], scope: string): void {
    for (const element of types) {
      const fullName = within(scope, element.name)
      this.#types.set(fullName, { fullName, element, file })
      if (element.kind === 'enum') continue
      this.#addExtensions(file, element.extends, fullName)
      this.#addTypes(file, element.types, fullName)
    }
  }

  #addExtensions(file: ProtoFile, all: readonly Extend[], scope: string): void {
    for (const { type: extended, fields } of all) {
      for (const element of fields) {
        const fullName = within(scope, element.name)
        this.#extensions.set(fullName, { fullName, element, file, extended, scope })
      }
    }
  }
}

let known: Names | undefined

export function importsOf(file: ProtoFile): string[] {
  return [...file.imports, ...file.publicImports]
}

export function within(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`
}

function find<T>(all: ReadonlyMap<string, T>, name: string, scope: string): T | undefined {
  if (name.startsWith('.')) return all.get(name.slice(1))
  for (let around = scope; around !== ''; around = around.slice(0, around.lastIndexOf('.'))) {
    const found = all.get(`${around}.${name}`)
    if (found !== undefined) return found
    if (!around.includes('.')) break
  }
  return all.get(name)
}
