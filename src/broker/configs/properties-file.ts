/** Reads the properties files of a broker, and the values that they have elsewhere. */
import { decodeProperties, parsePropertiesFile } from '../../base/properties.ts'
import { systemDisk } from '../../host/disk.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'

/** `source`: where the path comes from. */
export function textOf(path: string, source: string): string {
  if (systemDisk.stat(path) === null) {
    throw new KafkaError('INVALID_CONFIG', `${source} names ${path}, but there is no such file`)
  }
  try {
    return decodeProperties(systemDisk.readFile(path), path)
  } catch (error) {
    throw error instanceof SyntaxError ? new KafkaError('INVALID_CONFIG', error.message) : error
  }
}

/** Replaces variables such as `${file:path:key}`. Without `config.providers` there are none. */
export async function lookUpVariables(
  properties: Properties,
  env: { readonly [name: string]: string | undefined },
): Promise<Properties> {
  if ((properties.get('config.providers') ?? '') === '') return properties
  const { withVariables } = await import('./config-variables.ts')
  const readProperties = (path: string) => parsePropertiesFile(textOf(path, 'a variable'), path)
  return withVariables(properties, { env, readProperties })
}
