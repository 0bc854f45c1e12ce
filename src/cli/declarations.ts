import type { ToolDeclaration } from './options/declare.ts'
import { type ConfluentName, confluentTools } from './tools/confluent.ts'
import { toolNames } from './tools.ts'

/** Loads the declaration of a tool without the tool itself. */
export async function loadDeclaration(name: string): Promise<ToolDeclaration> {
  if (Object.hasOwn(confluentTools, name))
    return confluentTools[name as ConfluentName].loadDeclaration()
  const file: object = await import(`./tools/${name}/declaration.ts`)
  const found = Object.values(file).find(isDeclaration)
  if (found === undefined) throw new Error(`${name} declares nothing`)
  return found
}

export function loadDeclarations(): Promise<ToolDeclaration[]> {
  return Promise.all(toolNames.map(loadDeclaration))
}

function isDeclaration(value: unknown): value is ToolDeclaration {
  return typeof value === 'object' && value !== null && 'kafkaName' in value
}
