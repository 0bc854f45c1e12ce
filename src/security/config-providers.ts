/**
 * Replaces variables such as `${provider:path:key}` in configurations (KIP-297, KIP-421).
 * `config.providers` lists the names of the providers. `config.providers.<name>.class` sets the
 * class of one, and `config.providers.<name>.param.…` its parameters.
 */
import { basename, isAbsolute, join, normalize, sep } from 'node:path'
import { systemDisk } from '../host/disk.ts'
import { readTextFile } from '../host/files.ts'
import { KafkaError } from '../protocol/errors.ts'

/** What differs between the tools and the broker. */
export interface ProviderContext {
  readonly env: { readonly [name: string]: string | undefined }
  readonly readProperties: (path: string) => ReadonlyMap<string, string>
  /** Compiles `allowlist.pattern`. */
  readonly pattern: (source: string) => { matches(text: string): boolean }
  /** Called with the class that logs the message in Kafka. After an ERROR there is an exception. */
  readonly report: (
    level: 'WARN' | 'ERROR',
    message: string,
    about: { readonly logger: string; readonly error?: unknown; readonly missingClass?: string },
  ) => void
  /**
   * Returns what stands for a variable without a value. `missingProvider` is its name if that is
   * the reason.
   */
  readonly unresolved: (
    variable: string,
    about: { readonly configName: string; readonly missingProvider: string | null },
  ) => string
}

/** Returns the value of a key. The path may be empty. Undefined: there is none. */
type Provider = (path: string, key: string) => string | undefined

type Params = ReadonlyMap<string, string>

const prefix = 'config.providers'
const packageName = 'org.apache.kafka.common.config.provider'
const variable = /\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}/g

const classes: { readonly [name: string]: (params: Params, context: ProviderContext) => Provider } =
  {
    [`${packageName}.FileConfigProvider`]: fileProvider,
    [`${packageName}.DirectoryConfigProvider`]: directoryProvider,
    [`${packageName}.EnvVarConfigProvider`]: environmentProvider,
  }

/** Returns the properties with all variables replaced. Throws INVALID_CONFIG. */
export function resolveVariables(
  properties: ReadonlyMap<string, string>,
  context: ProviderContext,
): ReadonlyMap<string, string> {
  const names = properties.get(prefix)
  if (names === undefined || names === '') return properties
  const providers = new Map<string, Provider>()
  for (const name of names.split(',')) {
    const className = properties.get(`${prefix}.${name}.class`)
    if (className === undefined) continue
    const make = Object.hasOwn(classes, className) ? classes[className]! : null
    if (make === null) {
      context.report('ERROR', `Could not load config provider class ${className}`, {
        logger: 'org.apache.kafka.common.config.AbstractConfig',
        missingClass: className,
      })
      throw invalid(
        `Invalid value ${className} for configuration ${prefix}.${name}.class: Could not load config provider class or one of its dependencies`,
      )
    }
    providers.set(name, make(paramsOf(name, properties), context))
  }
  const resolve = (configName: string, text: string) =>
    text.replace(variable, (written, name: string, path = '', key = '') => {
      const value = providers.get(name)?.(path, key)
      const missingProvider = providers.has(name) ? null : name
      return value ?? context.unresolved(written, { configName, missingProvider })
    })
  return new Map([...properties].map(([name, text]) => [name, resolve(name, text)] as const))
}

function paramsOf(provider: string, properties: ReadonlyMap<string, string>): Params {
  const start = `${prefix}.${provider}.param.`
  return new Map(
    [...properties]
      .filter(([name]) => name.startsWith(start))
      .map(([name, value]) => [name.slice(start.length), value] as const),
  )
}

/** For example `${file:/etc/secrets.properties:password}`. */
function fileProvider(params: Params, context: ProviderContext): Provider {
  const logger = `${packageName}.FileConfigProvider`
  const allowed = allowedPath(params, context, logger)
  return (path, key) => {
    const file = allowed(path)
    if (file === null) return undefined
    try {
      return context.readProperties(file).get(key)
    } catch (error) {
      const text = `Could not read properties from file ${path}`
      context.report('ERROR', text, { logger, error })
      throw invalid(text)
    }
  }
}

/** For example `${directory:/etc/secrets:password}`. Each value has its own file. */
function directoryProvider(params: Params, context: ProviderContext): Provider {
  const logger = `${packageName}.DirectoryConfigProvider`
  const allowed = allowedPath(params, context, logger)
  return (path, key) => {
    const directory = allowed(path)
    if (directory === null) return undefined
    if (systemDisk.stat(directory)?.isDirectory !== true) {
      context.report('WARN', `The path ${path} is not a directory`, { logger })
      return undefined
    }
    const file = join(directory, key)
    const isFile = basename(key) === key && systemDisk.stat(file)?.isDirectory === false
    return isFile ? readTextFile(file) : undefined
  }
}

/** For example `${env:PASSWORD}`. */
function environmentProvider(params: Params, { env, pattern: compile }: ProviderContext): Provider {
  const pattern = compile(params.get('allowlist.pattern') ?? '.*')
  return (path, key) => {
    if (path !== '') {
      throw invalid(`Path is not supported for EnvVarConfigProvider, invalid value '${path}'`)
    }
    return pattern.matches(key) ? env[key] : undefined
  }
}

/**
 * Returns a function that normalizes a path. It returns null for an empty path, and for a path
 * outside `allowed.paths`, which it logs.
 */
function allowedPath(
  params: Params,
  context: ProviderContext,
  logger: string,
): (path: string) => string | null {
  const roots = (params.get('allowed.paths') ?? '').split(',').filter((path) => path !== '')
  const allowed = roots.map((path) => normalize(path))
  for (const path of allowed) {
    if (!isAbsolute(path)) throw invalid(`Path ${path} is not absolute`)
    if (systemDisk.stat(path) === null) throw invalid(`Path ${path} does not exist`)
  }
  const isWithin = (path: string, root: string) =>
    path === root || path.startsWith(root.endsWith(sep) ? root : root + sep)
  return (path) => {
    if (path === '') return null
    if (allowed.length === 0) return path
    const wanted = normalize(path)
    if (allowed.some((root) => isWithin(wanted, root))) return wanted
    context.report('WARN', `The path ${path} is not allowed to be accessed`, { logger })
    return null
  }
}

const invalid = (message: string) => new KafkaError('INVALID_CONFIG', message)
