import type { Machine } from '../run/machine.ts'
import type { Form } from './form.ts'
import { jsonLine } from './json.ts'
import type { Sheet } from './sheet.ts'

/** One result in all output formats. Only the chosen one is computed. */
export type Shown = {
  /** The value that is printed as JSON. */
  readonly json: () => unknown
  /** The text of Kafka's tool. */
  readonly plain: () => string
  readonly table: () => Sheet
  /** The text for a table without rows. Without it, the plain text is printed. */
  readonly none?: string
}

export async function show(
  { json, plain = () => '', table, none }: Pick<Shown, 'json' | 'table'> & Partial<Shown>,
  { form, machine }: { form: Form; machine: Machine },
): Promise<void> {
  const { stdout } = machine
  if (form === 'json') return stdout.write(jsonLine(json()))
  if (form === 'plain') return stdout.write(plain())
  const sheet = table()
  // A table without rows is replaced by a text.
  if (sheet.rows.length === 0) return stdout.write(none ?? plain())
  const { formatTable } = await import('./table.ts')
  stdout.write(formatTable(sheet, machine))
}
