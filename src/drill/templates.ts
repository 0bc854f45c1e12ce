/** Writes the cluster's address into the configuration files of a service. */
import { basename, dirname, join, resolve } from 'node:path'
import { UserError } from '../base/user-error.ts'
import type { Disk } from '../host/disk.ts'
import { fileExists, isFile, isSameFile, readBinaryFile } from '../host/files.ts'

export interface Template {
  readonly source: string
  /** Null: the command names the source, and gets a temporary copy instead. */
  readonly target: string | null
  /** Latin-1, which keeps every byte of the file. */
  readonly text: string
}

interface Cluster {
  readonly bootstrapServers: string
  readonly registryUrl: string | null
  /** A directory that is deleted with the cluster. */
  readonly directory: string
}

/** `${address}` and `{{address}}` belong to the service's own configuration language. */
const placeholders = /(?<![${])\{(address(?:\.\w+)?|registry|instance)\}/g
const names = ['address', 'address.json', 'address.host', 'address.port', 'registry', 'instance']
/** The paths in an argument such as `--config=file:app.yaml`, or in the script of `sh -c`. */
const words = /[^\s=:,;'"@<]+/g

export function readTemplates(given: readonly string[], command: readonly string[]): Template[] {
  return given.map((argument) => {
    const [, source = argument, target = null] = isFile(argument)
      ? []
      : (/^([^=]+)=(.+)$/s.exec(argument) ?? [])
    if (!isFile(source)) throw new UserError(`can't read ${source}: no such file`)
    const text = Buffer.from(readBinaryFile(source)).toString('latin1')
    const used = [...text.matchAll(placeholders)].map(([, name]) => name!)
    const unknown = used.find((name) => !names.includes(name))
    if (used.length === 0 || unknown !== undefined) {
      const problem =
        unknown === undefined ? 'no placeholder' : `the unknown placeholder {${unknown}}`
      throw new UserError(
        `${source} has ${problem}; use ${names.map((name) => `{${name}}`).join(', ')}`,
      )
    }
    if (target === null && command.every((word) => replacePath(word, source, '') === word)) {
      throw new UserError(
        `the command doesn't name ${source}; pass it to the service, or use --template ${source}=FILE to write the file that the service reads`,
      )
    }
    if (target !== null && !fileExists(dirname(resolve(target))))
      throw new UserError(`can't write ${target}: its directory doesn't exist`)
    const existing = [1, 2].map((instance) => nameTarget(target ?? '', instance)).find(fileExists)
    if (existing !== undefined)
      throw new UserError(`--template would overwrite ${existing}; move or delete it first`)
    return { source, target, text }
  })
}

const nameTarget = (target: string, instance: number): string =>
  target.replaceAll('{instance}', `${instance}`)

function replacePath(argument: string, source: string, path: string): string {
  const isSource = (word: string) => isFile(word) && isSameFile(word, source)
  // A whole path may contain blanks, or a drive's colon.
  const start = argument.startsWith('-') ? argument.indexOf('=') + 1 : 0
  if (isSource(argument.slice(start))) return argument.slice(0, start) + path
  return argument.replace(words, (word) => (isSource(word) ? path : word))
}

export class TemplateWriter {
  readonly #templates: readonly Template[]
  readonly #cluster: Cluster
  readonly #disk: Disk
  readonly #targets = new Set<string>()

  constructor(templates: readonly Template[], cluster: Cluster, disk: Disk) {
    this.#templates = templates
    this.#cluster = cluster
    this.#disk = disk
  }

  /** Writes the instance's files, and returns its command. */
  prepare(command: readonly string[], instance: number): readonly string[] {
    const { bootstrapServers, registryUrl, directory } = this.#cluster
    const addresses = bootstrapServers.split(',')
    const [, host, port] = /^(.*):(\d+)$/.exec(addresses[0]!)!
    const values = [bootstrapServers, JSON.stringify(addresses), host, port, registryUrl, instance]
    return this.#templates.reduce((words, { source, target, text }, index) => {
      const filled = text.replace(placeholders, (_, name) => {
        const value = values[names.indexOf(name)]
        if (value === null)
          throw new UserError(`${source} has {registry}, but the cluster has none`)
        return `${value}`
      })
      // Many programs choose the format by the file's extension.
      const name = basename(source).replace(/(?<=.)\.(in|tmpl|tpl|template)$/, '')
      const path =
        target === null
          ? join(directory, `template-${index}-${instance}`, name)
          : nameTarget(target, instance)
      if (target === null) this.#disk.makeDirectory(dirname(path))
      else this.#targets.add(path)
      this.#disk.replaceFile(path, Buffer.from(filled, 'latin1'), 0o700)
      return target === null ? words.map((word) => replacePath(word, source, path)) : words
    }, command)
  }

  /** The address is useless once the cluster has ended. */
  removeTargets(): void {
    for (const path of this.#targets) if (fileExists(path)) this.#disk.remove(path)
  }
}
