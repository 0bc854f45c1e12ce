/** Checks a schema against earlier versions, at the subject's compatibility level. */
import type { EarlierVersion } from '../../schemas/compatibility.ts'
import { findIncompatibility } from '../../schemas/compatibility.ts'
import { SchemaError } from '../../schemas/format.ts'
import type { CanonicalSchema } from './given-schema.ts'
import { parseStored } from './parse-stored.ts'
import { invalidSchema } from './refusal.ts'
import { checkReservedFields } from './reserved-fields.ts'
import type { Settings } from './settings.ts'
import type { RegistryState, StoredSchema } from './state.ts'

/** `earlier` is sorted oldest first. Returns the incompatibilities. */
export function checkCompatibility(
  state: RegistryState,
  settings: Settings,
  schema: CanonicalSchema,
  earlier: readonly StoredSchema[],
): string[] {
  const { compatibilityGroup: group, compatibilityPolicy } = settings
  const validateFields = settings.validateFields === true
  const level = settings.compatibilityLevel ?? 'BACKWARD'
  const compared = group
    ? earlier.filter((each) => readGroup(each, group) === readGroup(schema, group))
    : earlier
  const found = findIncompatibility(
    level,
    schema.parsed,
    compared.map((each) => parseLazily(state, each)),
    { isLenient: compatibilityPolicy === 'LENIENT' },
  )
  const reserved = validateFields ? checkReservedFields(schema, earlier.at(-1)) : []
  const reasons = [...reserved, ...(found?.messages ?? [])]
  if (reasons.length === 0) return []
  return [...reasons, `{validateFields: '${validateFields}', compatibility: '${level}'}`]
}

const readGroup = (
  { metadata }: Pick<CanonicalSchema, 'metadata'>,
  group: string,
): string | undefined => metadata?.properties?.[group]

/** Most levels compare only with the latest version. */
const parseLazily = (state: RegistryState, stored: StoredSchema): EarlierVersion => ({
  version: stored.version,
  get schema() {
    try {
      return parseStored(state, stored)
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      throw invalidSchema(`Version ${stored.version} cannot be read: ${error.message}`)
    }
  },
})
