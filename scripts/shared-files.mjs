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
  const { ranges, processCount } = numberProcesses(chunks, urgentStarts)
  let files = Object.entries(chunks).map(([name, chunk]) =>
    fileOf([name], chunk, toBits(ranges.get(name), processCount)),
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
 * Numbers the processes: each command, alone and with the parts that it may load later. Returns the
 * ranges of processes that load each chunk. There are tens of thousands of processes, but those
 * that go on from one point get consecutive numbers.
 */
function numberProcesses(chunks, urgentStarts) {
  const names = Object.keys(chunks)
  const ranges = new Map(names.map((name) => [name, []]))
  const bitOf = new Map(names.map((name, index) => [name, 1n << BigInt(index)]))
  const processes = new Set()
  const loaded = new Set()
  const visit = (name, bitsBefore) => {
    const added = [...closure(chunks, name, loaded)]
    const bits = added.reduce((all, chunk) => all | bitOf.get(chunk), bitsBefore)
    const first = processes.size
    // V8 hashes only the lowest 64 bits of a BigInt.
    processes.add(bits.toString(32))
    for (const chunk of added) loaded.add(chunk)
    for (const later of added.flatMap((chunk) => chunks[chunk].lazyImports)) {
      if (!loaded.has(later)) visit(later, bits)
    }
    for (const chunk of added) {
      loaded.delete(chunk)
      ranges.get(chunk).push([first, processes.size])
    }
  }
  for (const [name, { isCommand, isVariant }] of Object.entries(chunks)) {
    if (isCommand && !isVariant) visit(name, 0n)
  }
  // Every test run waits for these, so each step counts as much as many other commands.
  let processCount = processes.size
  for (const steps of urgentStarts) {
    const urgent = new Set()
    for (const name of steps) {
      for (const chunk of closure(chunks, name, new Set(), urgent))
        ranges.get(chunk).push([processCount, processCount + urgentWeight])
      processCount += urgentWeight
    }
  }
  return { ranges, processCount }
}

function toBits(ranges, count) {
  const bits = new Int32Array(Math.ceil(count / 32))
  for (const [first, end] of ranges) {
    for (let index = first; index < end; index++) bits[index >> 5] |= 1 << (index & 31)
  }
  return bits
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
    // Counting is slow, and most pairs would save nothing even with the greatest overlap.
    .filter((other) => savedBytes(one, other, Math.min(one.loads, other.loads)) > 0)
    .map((other) => ({ one, other, saved: savedBytes(one, other, countCommonLoads(one, other)) }))
    .filter(({ saved }) => saved > 0)

function countCommonLoads(one, other) {
  let count = 0
  for (let index = 0; index < one.isLoadedBy.length; index++) {
    const both = one.isLoadedBy[index] & other.isLoadedBy[index]
    if (both !== 0) count += countBits(both)
  }
  return count
}

/** `both` is the number of processes that load both files. */
function savedBytes(one, other, both) {
  if (one.isCommand && other.isCommand) return -Infinity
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
