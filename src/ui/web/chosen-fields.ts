/** The fields of JSON that are columns in the list of records. */
import { changeQuery, query } from './address.ts'
import { cluster } from './state.ts'
import { loadItem, saveItem } from './storage.ts'

const storageName = (topic: string) => `fields ${cluster.peek()?.clusterId} ${topic}`

/** Paths such as `$.customer.city`, as the address of the page holds them. */
export const chosenFields = (): readonly string[] => query.value.getAll('column')

/** Puts them into the address, and remembers them for the topic. */
export function chooseFields(topic: string, fields: readonly string[]): void {
  changeQuery({ column: fields })
  saveItem(storageName(topic), JSON.stringify(fields))
}

/** Unless the address names some, the topic has the columns that it had before. */
export function restoreFields(topic: string): void {
  const stored = loadItem(storageName(topic))
  if (stored !== null && !query.peek().has('column')) changeQuery({ column: JSON.parse(stored) })
}
