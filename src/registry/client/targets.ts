/** Finds or registers the schemas that the keys and values of a topic are written with. */
import { inParallel } from '../../base/in-parallel.ts'
import { UserError } from '../../base/user-error.ts'
import { type Schema, SchemaError } from '../../schemas/format.ts'
import {
  messageOptions,
  type RegisteredSchema,
  schemaOptions,
  type Target,
} from './encode-record.ts'
import { resolveMessage } from './encode-value.ts'
import type { Side } from './frames.ts'
import { findGuid, prepareContent } from './parse-schema.ts'
import { checkFile, isRegistered, parseFile, registerFile } from './register.ts'
import { listWarnings, readSchemaFile } from './schema-file.ts'
import {
  RegistryError,
  type SchemaRegistry,
  type SchemaVersion,
  schemaMissing,
} from './schema-registry.ts'
import { isMissing, versionsOf } from './versions.ts'

export interface Wanted {
  /** A file, or `latest`. */
  readonly schema: string | undefined
  readonly message: string | undefined
}

interface Request extends Wanted {
  readonly side: Side
  readonly subject: string
  /** Whether the input can have records of earlier versions. */
  readonly needsHistory: boolean
  readonly warn?: ((text: string) => void) | undefined
}

export type Targets = { readonly [side in Side]: Target }

export interface TargetPlan {
  /** Whether a schema has to be registered. Until then, `draft` only serves to check the input. */
  readonly isNew: boolean
  readonly draft: Targets
  register(): Promise<Targets>
}

/** Changes nothing in the registry. */
export async function planTargets(
  registry: SchemaRegistry,
  topic: string,
  wanted: { readonly [side in Side]: Wanted },
  { needsHistory, warn }: Pick<Request, 'needsHistory' | 'warn'>,
): Promise<TargetPlan> {
  const plan = (side: Side) => {
    const request = { ...wanted[side], side, subject: `${topic}-${side}`, needsHistory, warn }
    const { schema } = request
    return schema === undefined || schema === 'latest'
      ? planLatest(registry, request)
      : planFile(registry, request, schema)
  }
  // A mistake on either side must leave nothing registered.
  const value = await plan('value')
  const key = await plan('key')
  return {
    isNew: value.register !== undefined || key.register !== undefined,
    draft: { value: value.draft, key: key.draft },
    async register() {
      await value.checkClaims?.()
      await key.checkClaims?.()
      return {
        value: (await value.register?.()) ?? value.draft,
        key: (await key.register?.()) ?? key.draft,
      }
    },
  }
}

interface Plan {
  readonly draft: Target
  readonly checkClaims?: () => Promise<void>
  readonly register?: () => Promise<Target>
}

async function planFile(registry: SchemaRegistry, request: Request, path: string): Promise<Plan> {
  const { subject, side } = request
  const file = readSchemaFile(path, subject)
  const reject = (faults: readonly string[]) =>
    new UserError(`${file.title} cannot become a version of ${subject}: ${faults.join('; ')}`)
  let parsed: Schema
  try {
    parsed = await parseFile(registry, file)
  } catch (error) {
    throw error instanceof SchemaError
      ? new UserError(`${path} cannot be used: ${error.message}`)
      : error
  }
  for (const warning of listWarnings(file)) request.warn?.(warning)
  const message = resolveMessage(parsed.codec, request.message, messageOptions[side])
  // Values are registered first, so only the check for keys has to be made in advance.
  const faults = side === 'key' ? await checkFile(registry, file, { acceptsRegistered: true }) : []
  if (faults.length > 0) throw reject(faults)
  const register = async (): Promise<Target> => {
    const registered = await registerFile(registry, file)
    if ('faults' in registered) throw reject(registered.faults)
    const guid = registered.guid ?? findGuid(await registry.getVersion(subject, registered.version))
    const schema = { id: registered.id, guid, title: file.title, parsed }
    return { subject, choice: 'file', schema, versions: [schema], message }
  }
  const isKnown = await isRegistered(registry, file).catch((error) => {
    // A user may be allowed to register schemas, but not to read them.
    if (isDenied(error)) return false
    throw error
  })
  if (isKnown) return { draft: await register() }
  const schema = { id: 0, guid: '', title: file.title, parsed }
  const claimedIds = new Set<number>()
  return {
    draft: { subject, choice: 'file', schema, versions: [], message, claimedIds },
    async checkClaims() {
      for (const id of claimedIds) {
        if (await hasId(registry, parsed, { id, subject })) continue
        throw new UserError(
          `the input has a ${side} that is already encoded with schema ${id}, which is not ${file.title}. Omit the schema options to copy the bytes, or consume with --registry to decode them. Nothing was sent.`,
        )
      }
    },
    register,
  }
}

/** A schema that another subject has already keeps its ID when it's registered. */
async function hasId(
  registry: SchemaRegistry,
  schema: Schema,
  { id, subject }: { id: number; subject: string },
): Promise<boolean> {
  try {
    const parse = await prepareContent(registry, {
      ...(await registry.getSchema(id, subject)),
      subject,
    })
    return parse().canonical === schema.canonical
  } catch (error) {
    if (error instanceof RegistryError && error.errorCode === schemaMissing) return false
    throw error
  }
}

async function planLatest(registry: SchemaRegistry, request: Request): Promise<Plan> {
  const { subject, side } = request
  const isAsked = request.schema !== undefined
  const versions = await fetchVersions(registry, request).catch((error) => {
    // A user may have no access to the subject that they didn't ask for.
    if (isMissing(error) || (isDenied(error) && !isAsked)) return []
    throw error
  })
  const schema = versions.at(-1)
  if (schema === undefined && isAsked) {
    throw new UserError(
      `${subject} has no schema yet: specify a file, such as ${schemaOptions[side]} order.avsc`,
    )
  }
  const message =
    schema && resolveMessage(schema.parsed.codec, request.message, messageOptions[side])
  const choice = isAsked ? 'latest' : 'implied'
  return { draft: { subject, choice, schema, versions, message } }
}

const isDenied = (error: unknown): boolean =>
  error instanceof RegistryError && /^40[13]/.test(String(error.errorCode))

/** Oldest first. */
async function fetchVersions(
  registry: SchemaRegistry,
  { subject, needsHistory }: Request,
): Promise<RegisteredSchema[]> {
  const numbers: (number | 'latest')[] = needsHistory
    ? await versionsOf(registry, subject)
    : ['latest']
  return inParallel(numbers, async (number) =>
    loadVersion(registry, await registry.getVersion(subject, number)),
  )
}

/** Parses the schema when a record first needs it, because most versions are never used. */
async function loadVersion(
  registry: SchemaRegistry,
  version: SchemaVersion,
): Promise<RegisteredSchema> {
  const parse = await prepareContent(registry, version)
  const title = `version ${version.version} of ${version.subject}`
  let parsed: Schema | undefined
  return {
    id: version.id,
    guid: findGuid(version),
    title,
    get parsed() {
      try {
        parsed ??= parse()
      } catch (error) {
        throw error instanceof SchemaError
          ? new UserError(`${title} cannot be used: ${error.message}`)
          : error
      }
      return parsed
    },
  }
}
