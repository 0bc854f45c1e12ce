/**
 * Says which Node.js Jackdaw needs, or returns null if this one can run it. Node.js 12 must be able
 * to parse this file and those that load it. The build copies the function's text into every entry
 * file of dist/, which spares each start a file, so it can't use anything else in this module.
 */
module.exports = function describeOldNode() {
  const { node, bun, deno } = process.versions
  // Other runtimes only name the version that they imitate.
  if (bun !== undefined || deno !== undefined) return null
  const [major, minor] = node.split('.').map(Number)
  // 20.8 to 20.18 aren't supported, but they work.
  if (major > 20 || (major === 20 && minor >= 8)) return null
  return `jackdaw needs Node 20.19 or newer; this is Node ${node}.`
}
