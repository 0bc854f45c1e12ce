/** Compares a schema registry with the schemas of a file of topics, and adds what is missing. */
import { groupBy } from '../../base/group-by.ts'
import { inParallel } from '../../base/in-parallel.ts'
import { findBrokenVersions } from '../../registry/client/find-faults.ts'
import { isDeclined } from '../../registry/client/registry-error.ts'
import {
  RegistryError,
  type SchemaRegistry,
  schemaMissing,
} from '../../registry/client/schema-registry.ts'
import { isMissing, versionsOf } from '../../registry/client/versions.ts'
import { type Schema, SchemaError } from '../../schemas/format.ts'
import { type FileSchema, parseFileSchema } from './schema-files.ts'
import type { Fault } from './topic-file.ts'

interface Registered {
  readonly id: number
  readonly version: number
}

interface Step {
  readonly schema: FileSchema
  readonly references: readonly { readonly name: string; readonly step: Step }[]
  /** Null until the registry has the schema. */
  registered: Registered | null
  readonly faults: Fault[]
  /** What `jackdaw apply` says about a new version. */
  line: string
  /** A remark that calls for no change. */
  note: string
}

export class SchemaPlan {
  readonly #registry: SchemaRegistry
  /** A schema comes after those that it refers to. */
  readonly #ordered = new Set<Step>()
  readonly #steps = new Map<string, Step>()
  readonly #stepOf = new Map<FileSchema, Step>()
  /** The schemas that will become versions of a subject, the first one first. */
  readonly #next = new Map<string, Schema[]>()

  constructor(registry: SchemaRegistry) {
    this.#registry = registry
  }

  get faults(): Fault[] {
    return [...this.#ordered].flatMap(({ faults }) => faults)
  }

  /** A line for each new version. */
  get lines(): string[] {
    return [...this.#ordered].flatMap(({ line }) => line || [])
  }

  get notes(): string[] {
    return [...this.#ordered].flatMap(({ note }) => note || [])
  }

  /** Changes nothing. `schemas` are those of the topics. */
  async add(schemas: readonly FileSchema[]): Promise<void> {
    // A topic can refer to an old version of another topic's schema, whose latest one comes later.
    for (const { references } of schemas) {
      for (const used of references.values()) await this.#add(used)
    }
    for (const step of this.#steps.values()) this.#ordered.add(step)
    // The schemas of one subject are compared with each other.
    const subjects = groupBy(schemas, ({ subject }) => subject)
    await inParallel([...subjects.values()], async (ofSubject) => {
      for (const schema of ofSubject) await this.#compareWithLatest(await this.#add(schema))
    })
    for (const schema of schemas) this.#ordered.add(this.#stepOf.get(schema)!)
  }

  async #compareWithLatest(step: Step): Promise<void> {
    const { schema, registered } = step
    if (registered === null) return
    const { subject, title } = schema
    const latest = (await this.#registry.listVersions(subject)).at(-1)
    if (latest === registered.version) return
    step.note = `${subject} has ${title} as version ${registered.version}, and version ${latest} is newer`
  }

  async #add(schema: FileSchema): Promise<Step> {
    const known = this.#stepOf.get(schema)
    if (known !== undefined) return known
    const references: { name: string; step: Step }[] = []
    for (const [name, used] of schema.references) {
      references.push({ name, step: await this.#add(used) })
    }
    const places = [...this.#steps.values()]
    const key = JSON.stringify([
      ...[schema.subject, schema.schemaType, schema.schema],
      ...references.map(({ name, step }) => [name, places.indexOf(step)]),
    ])
    let step = this.#steps.get(key)
    if (step === undefined) {
      step = { schema, references, registered: null, faults: [], line: '', note: '' }
      step.registered = await this.#find(step)
      if (step.registered === null) await this.#judge(step)
      this.#steps.set(key, step)
    }
    this.#stepOf.set(schema, step)
    return step
  }

  async #find(step: Step): Promise<Registered | null> {
    const content = contentOf(step)
    if (content === null) return null
    try {
      return await this.#registry.lookUp(step.schema.subject, content)
    } catch (error) {
      const isNew = error instanceof RegistryError && error.errorCode === schemaMissing
      if (isNew || isMissing(error)) return null
      throw error
    }
  }

  /** Finds out whether the registry will take the schema. */
  async #judge(step: Step): Promise<void> {
    const { path, subject, title } = step.schema
    const next = this.#next.get(subject) ?? []
    try {
      const schema = parseFileSchema(step.schema, { isNew: true })
      const faults = await this.#findFaults(step, schema, next)
      const refusal = `${title} cannot be registered under ${subject}`
      step.faults.push(...faults.map((fault) => ({ path, message: `${refusal}: ${fault}` })))
      this.#next.set(subject, [...next, schema])
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      step.faults.push({ path, message: error.message })
    }
    const versions = await versionsOf(this.#registry, subject, { withDeleted: true })
    const version = (versions.at(-1) ?? 0) + next.length + 1
    const which = version === 1 ? 'the first version' : `version ${version}`
    step.line = `register ${title} as ${which} of ${subject}`
  }

  async #findFaults(step: Step, schema: Schema, next: readonly Schema[]): Promise<string[]> {
    const { subject } = step.schema
    const mode = await this.#registry.getMode(subject).catch((error) => {
      // A user may be allowed to register schemas, but not to read modes.
      if (isDeclined(error)) return 'READWRITE'
      throw error
    })
    if (mode !== 'READWRITE') return [`the subject is in ${mode} mode`]
    const broken = await findBrokenVersions(this.#registry, subject, schema, next)
    const content = contentOf(step)
    if (broken.length > 0 || content === null || next.length > 0) return broken
    // The registry can have rules of its own.
    const verdict = await this.#registry.checkCompatibility(subject, content).catch((error) => {
      if (isMissing(error)) return { isCompatible: true, messages: [] }
      throw error
    })
    return verdict.isCompatible ? [] : [verdict.messages.join(', ')]
  }

  /** Registers what is missing. */
  async execute(): Promise<void> {
    for (const step of this.#ordered) {
      step.registered ??= await this.#registry.register(step.schema.subject, contentOf(step)!)
    }
  }

  /** Null before the schema is registered. */
  idOf(schema: FileSchema): number | null {
    return this.#stepOf.get(schema)?.registered?.id ?? null
  }
}

/** Null if it refers to schemas that are not registered yet. */
function contentOf({ schema: { schema, schemaType }, references }: Step) {
  const known = references.flatMap(({ name, step: { schema, registered } }) =>
    registered === null ? [] : [{ name, subject: schema.subject, version: registered.version }],
  )
  return known.length < references.length ? null : { schema, schemaType, references: known }
}
