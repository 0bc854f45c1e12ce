// Decides which of esbuild's chunks share a file. esbuild makes a chunk for each set of commands
// that need the same modules. That gives hundreds of chunks, and a tool loads 100 of them when it
// starts. Opening so many files is slow, and so is reading code that the tool does not run. Two
// files are joined as long as this makes the starts of all commands together cheaper.

/** Opening one more file takes a starting process as long as reading this many bytes of code. */
const bytesPerFile = 30_000
const urgentWeight = 200

/**
 * Takes chunks `{ bytes, isCommand, isVariant, imports, lazyImports }` by their names, and returns
 * the names of the chunks of each file. A file has one command at most, because loading the file
 * runs the command. A variant loads the same as another command, so its start does not count.
 * Each of `urgentStarts` lists the chunks that a process loads one after the other.
 */
export function sharedFiles(chunks, urgentStarts = []) {
  const processes = processesOf(chunks, urgentStarts)
  const words = Math.ceil(processes.length / 32)
  const loadedBy = new Map(Object.keys(chunks).map((name) => [name, new Int32Array(words)]))
  for (const [index, loaded] of processes.entries()) {
    for (const name of loaded) loadedBy.get(name)[index >> 5] |= 1 << (index & 31)
  }
  let files = Object.entries(chunks).map(([name, chunk]) =>
    fileOf([name], chunk, loadedBy.get(name)),
  )
  let pairs = files.flatMap((file, index) => pairsOf(file, files.slice(index + 1)))
  while (pairs.length > 0) {
    const { one, other } = pairs.reduce((best, pair) => (pair.saved > best.saved ? pair : best))
    const isApart = (file) => file !== one && file !== other
    const both = joined(one, other)
    files = files.filter(isApart)
    pairs = pairs.filter((pair) => isApart(pair.one) && isApart(pair.other))
    pairs.push(...pairsOf(both, files))
    files.push(both)
  }
  return files.map(({ names }) => names)
}

/**
 * The chunks that processes load: those of each command, alone and with one of the parts that it
 * may load later.
 */
function processesOf(chunks, urgentStarts) {
  const processes = new Map()
  const visit = (name, before) => {
    const added = closure(chunks, name, before)
    const loaded = new Set([...before, ...added])
    processes.set([...loaded].sort().join(), loaded)
    for (const later of [...added].flatMap((each) => chunks[each].lazyImports)) {
      if (!loaded.has(later)) visit(later, loaded)
    }
  }
  for (const [name, { isCommand, isVariant }] of Object.entries(chunks)) {
    if (isCommand && !isVariant) visit(name, new Set())
  }
  // Every test run waits for these, so each counts as much as many other commands.
  const urgent = urgentStarts.flatMap((steps) =>
    steps.map((_, index) => {
      const loaded = new Set()
      for (const name of steps.slice(0, index + 1)) closure(chunks, name, new Set(), loaded)
      return loaded
    }),
  )
  return [...processes.values(), ...urgent.flatMap((loaded) => Array(urgentWeight).fill(loaded))]
}

/** The chunk and everything that it imports at once, without what the process has loaded before. */
function closure(chunks, name, before, found = new Set()) {
  if (before.has(name) || found.has(name)) return found
  found.add(name)
  for (const each of chunks[name].imports) closure(chunks, each, before, found)
  return found
}

/** The pairs that are worth joining. */
const pairsOf = (one, others) =>
  others
    .map((other) => ({ one, other, saved: savedBytes(one, other) }))
    .filter(({ saved }) => saved > 0)

function savedBytes(one, other) {
  if (one.isCommand && other.isCommand) return -Infinity
  let both = 0
  for (let index = 0; index < one.isLoadedBy.length; index++) {
    both += countBits(one.isLoadedBy[index] & other.isLoadedBy[index])
  }
  const wasted = wastedBytes(other, one.loads - both) + wastedBytes(one, other.loads - both)
  return both * bytesPerFile - wasted
}

/** The bytes that these processes read without need. They must never load another command. */
function wastedBytes({ bytes, isCommand }, processes) {
  return isCommand && processes > 0 ? Infinity : processes * bytes
}

const joined = (one, other) =>
  fileOf(
    [...one.names, ...other.names],
    { bytes: one.bytes + other.bytes, isCommand: one.isCommand || other.isCommand },
    one.isLoadedBy.map((isLoaded, index) => isLoaded | other.isLoadedBy[index]),
  )

/** `isLoadedBy` has a bit set for each process that loads the file. */
function fileOf(names, { bytes, isCommand }, isLoadedBy) {
  const loads = isLoadedBy.reduce((sum, word) => sum + countBits(word), 0)
  return { names, bytes, isCommand, isLoadedBy, loads }
}

/** The population count of a 32-bit word, as in Hacker's Delight, section 5-1. */
function countBits(word) {
  const pairs = word - ((word >>> 1) & 0x55555555)
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333)
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24
}
