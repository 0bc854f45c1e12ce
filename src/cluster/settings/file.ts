/** `broker-N.properties`, which belongs to the user. Edits keep its other lines and its comments. */
import {
  decodeProperties,
  formatProperties,
  parseProperties,
  parsePropertiesFile,
} from '../../base/properties.ts'
import type { Disk } from '../../host/disk.ts'
import { findRealPath } from '../../host/files.ts'
import { type Home, propertiesPath } from '../home.ts'

export type Settings = ReadonlyMap<string, string>

type Reader = { readonly disk: Pick<Disk, 'readFile'> }

export function readFileText({ disk }: Reader, home: Pick<Home, 'root'>, id: number): string {
  const path = propertiesPath(home, id)
  return decodeProperties(disk.readFile(path), path)
}

/** The file's settings, without any override. */
export const readWritten = (host: Reader, home: Pick<Home, 'root'>, id: number): Settings =>
  parsePropertiesFile(readFileText(host, home, id), propertiesPath(home, id))

/** For numbers only: the encoding of another cluster's file must not fail this one. */
export function skimWritten({ disk }: Reader, home: Pick<Home, 'root'>, id: number): Settings {
  const path = propertiesPath(home, id)
  return parsePropertiesFile(Buffer.from(disk.readFile(path)).toString(), path)
}

export function editFile(
  host: { readonly disk: Disk },
  home: Pick<Home, 'root'>,
  id: number,
  edit: (text: string) => string,
): void {
  const before = readFileText(host, home, id)
  const after = edit(before)
  if (after === before) return
  const path = propertiesPath(home, id)
  try {
    // A symbolic link stays one, unless its target is read-only.
    host.disk.replaceFile(findRealPath(path), Buffer.from(after))
  } catch (error) {
    if (!['EACCES', 'EPERM', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? ''))
      throw error
    host.disk.replaceFile(path, Buffer.from(after))
  }
}

/** Gives `edit` lines that end with LF, and ends those of its result like the text's first. */
export function editLines(text: string, edit: (text: string) => string): string {
  const plain = text.replace(/\r\n?/g, '\n')
  const edited = edit(plain)
  return edited === plain ? text : edited.replaceAll('\n', /\r\n?|\n/.exec(text)?.[0] ?? '\n')
}

/**
 * Replaces the value of a property, or removes the property if the value is null. Keeps comments
 * and order.
 */
export const withProperty = (text: string, name: string, value: string | null): string =>
  editLines(text, (lines) => replaceLine(lines, name, value))

function replaceLine(text: string, name: string, value: string | null): string {
  const kept: string[] = []
  let isMeant = false
  let isContinued = false
  let isWritten = value === null
  for (const line of text.split('\n')) {
    const isComment: boolean = !isContinued && /^\s*[#!]/.test(line)
    if (!isContinued) isMeant = parseProperties(line).has(name)
    if (!isMeant) kept.push(line)
    else if (!isWritten) {
      kept.push(formatProperties([[name, value!]]).trimEnd())
      isWritten = true
    }
    isContinued = !isComment && /(?<!\\)(\\\\)*\\$/.test(line)
  }
  return isWritten ? kept.join('\n') : appendLines(text, formatProperties([[name, value!]]))
}

/** The last line may lack its line break, or end with a backslash. */
export const appendLines = (text: string, lines: string): string =>
  text.replace(/[^\n]$/, '$&\n').replace(/\\\r?\n$/, '$&\n') + lines
