import type { Changed } from '../api.ts'

/** The items after an update. Without a change it is the same map, so that nothing is drawn. */
export function changed<Item>(
  items: Map<string, Item>,
  { set, gone }: Changed<Item>,
  nameOf: (item: Item) => string,
): Map<string, Item> {
  if (set.length === 0 && gone.length === 0) return items
  const next = new Map(items)
  for (const name of gone) next.delete(name)
  for (const item of set) next.set(nameOf(item), item)
  return next
}
