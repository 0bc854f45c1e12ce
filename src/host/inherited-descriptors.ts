/** Keeps a background process from holding the locks and pipes of the shell that started us. */
import fs from 'node:fs'
import { isWindows } from './platform.ts'
import { namesIn } from './user.ts'

type Slot = number | 'ignore' | 'inherit' | 'pipe' | 'ipc'

/** Where a process's settings may name a descriptor, as `<(…)` does with /dev/fd/63. */
export interface Settings {
  readonly files: readonly string[]
  readonly overrides?: readonly string[]
}

const closeOnExec = 0o2000000
const accessModeMask = 0o3

/**
 * Calls `start` with `stdio` extended so that the child gets /dev/null in place of every descriptor
 * that this process has inherited, unless its arguments, environment or settings name it. Node.js
 * only closes the lowest descriptors, and `'ignore'` doesn't close one above 2.
 */
export function withoutInherited<T>(
  stdio: readonly Slot[],
  { args, settings = { files: [] } }: { args: readonly string[]; settings?: Settings | undefined },
  start: (stdio: Slot[]) => T,
): T {
  const slots = [...stdio]
  const inherited = listInherited()
  let nullDescriptor: number | undefined
  try {
    const isNeeded = inherited.length === 0 ? () => false : findNeeds(settings)
    for (const found of inherited) {
      if (found.descriptor < stdio.length || isNeeded(found)) continue
      nullDescriptor ??= fs.openSync('/dev/null', 'r')
      slots[found.descriptor] = nullDescriptor
    }
    // These are passed explicitly, because zsh's `<(…)` is among the ones that Node.js closes.
    for (const descriptor of isWindows ? [] : findNamed(args)) {
      if (descriptor >= stdio.length && fs.existsSync(`/dev/fd/${descriptor}`))
        slots[descriptor] = descriptor
    }
    return start(Array.from(slots, (slot) => slot ?? 'ignore'))
  } catch (error) {
    // libuv needs free numbers above the highest slot, which may be at the limit of open files.
    const isAtLimit = ['EINVAL', 'EMFILE'].includes((error as NodeJS.ErrnoException).code ?? '')
    if (!isAtLimit || slots.length === stdio.length) throw error
    return start([...stdio])
  } finally {
    if (nullDescriptor !== undefined) fs.closeSync(nullDescriptor)
  }
}

interface Inherited {
  readonly descriptor: number
  readonly isReadOnly: boolean
}

/** Empty except on Linux. On macOS, libuv closes them all (POSIX_SPAWN_CLOEXEC_DEFAULT). */
function listInherited(): Inherited[] {
  const directory = '/proc/self/fdinfo'
  return (isWindows ? [] : namesIn(directory)).flatMap((name) => {
    const digits = /^flags:\s*(\d+)$/m.exec(readRegularFile(`${directory}/${name}`) ?? '')?.[1]
    if (digits === undefined) return []
    const flags = Number.parseInt(digits, 8)
    const isReadOnly = (flags & accessModeMask) === fs.constants.O_RDONLY
    const descriptor = Number(name)
    return descriptor > 2 && (flags & closeOnExec) === 0 ? [{ descriptor, isReadOnly }] : []
  })
}

function findNeeds({ files, overrides = [] }: Settings): (inherited: Inherited) => boolean {
  const texts = files.map(readRegularFile)
  const named = findNamed([...texts, ...overrides, ...Object.values(process.env)])
  // Settings in a pipe can only be read once, and may name any input.
  const hasUnread = texts.includes(null)
  return ({ descriptor, isReadOnly }) => named.includes(descriptor) || (hasUnread && isReadOnly)
}

const findNamed = (texts: readonly (string | null | undefined)[]): number[] =>
  Array.from(texts.join('\n').matchAll(/\/(?:dev|proc\/self)\/fd\/(\d+)/g), ([, digits]) =>
    Number(digits),
  )

/** Null for another kind of file, and empty if it can't be read. */
function readRegularFile(path: string): string | null {
  try {
    return fs.statSync(path).isFile() ? fs.readFileSync(path, 'utf8') : null
  } catch {
    return ''
  }
}
