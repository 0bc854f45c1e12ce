/** Recognizes the unedited scripts that any release of `jackdaw shims` has written. */
import { stopClass } from './kafka-home/run-class.ts'

/** A word as `shellWord` or `plainWord` writes it. */
const word = String.raw`(?:'[^']*'(?:\\''[^']*')*|[\w@%+=:,./-]+)`
const path = `(?='?/)${word}`
const node = `${path}(?<=/(?:node|deno)[^/]*)`
const jackdaw = String.raw`${path}(?<=/jackdaw(?:\.cjs)?'?)`

const serverClasses: { readonly [name: string]: string } = {
  'run-class': '',
  'server-start': ' kafka.Kafka',
  'server-stop': ` ${stopClass}`,
  storage: ' kafka.tools.StorageTool',
}

const quote = (text: string): string => text.replace(/[.$]/g, '\\$&')

/**
 * Only the paths of Node.js and of the installation may differ from what a release writes under
 * this name. A script with another variable, argument or comment is the user's.
 */
export function isOwnScript(fileName: string, text: string): boolean {
  const name = fileName.replace(/\.cmd$/, '')
  const tool = name.replace(/^kafka-|\.(sh|bat)$/g, '')
  const forms = /\.(cmd|bat)$/.test(fileName)
    ? [describeBatchFile(name, tool)]
    : describeShellScripts(name, tool).map((form) => `#!/bin/sh\n${form} "\\$@"\n`)
  return new RegExp(`^(?:${forms.join('|')})$`).test(text)
}

function describeShellScripts(name: string, tool: string): string[] {
  const serverClass = serverClasses[tool]
  if (serverClass !== undefined)
    return [`exec ${path} ${path} kafka-run-class --kafka-home ${path}${quote(serverClass)}`]
  const findNode = `jackdaw_node=${path}\n\\[ -x "\\$jackdaw_node" \\] \\|\\| jackdaw_node=node\n`
  const launch = `${findNode}exec "\\$jackdaw_node" ${path}`
  // Only its paths tell the earliest form from a wrapper around another program.
  const earliest = `exec ${node} ${jackdaw}`
  if (name === 'jackdaw') return [launch, earliest]
  const command = `export JACKDAW_COMMAND=${quote(name)}\n`
  return [
    `${command}${launch} ${tool}`,
    `${command}exec ${node} ${path} ${tool}`,
    `JACKDAW_KAFKA_LAUNCHER=1 exec ${path} ${path} ${tool}`,
    `${earliest} ${tool}`,
  ]
}

function describeBatchFile(name: string, tool: string): string {
  const start = '(?:@chcp 65001 >nul(?: <nul)?\r\n)?@setlocal\r\n'
  if (name === 'jackdaw') return `${start}@"[^"]+" "[^"]+jackdaw(?:\\.cjs)?" %\\*\r\n`
  return `${start}@set JACKDAW_COMMAND=${quote(name)}\r\n@"[^"]+" "[^"]+" "${tool}" %\\*\r\n`
}
