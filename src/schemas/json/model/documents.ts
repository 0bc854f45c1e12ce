/** Finds what a `$ref` names: in the schema itself, or in one that the registry refers to. */

import { orNull } from '../../../base/or-null.ts'
import {
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  parseJson,
} from '../../json-value.ts'
import { type Draft, draftOf, idKeyword } from './drafts.ts'

/** A part of a schema, and what decides about the references in it. */
export interface Place {
  readonly json: JsonValue
  readonly draft: Draft
  /** The address that references are relative to. */
  readonly base: string
  readonly outer: Place | undefined
  /** Its name in the outer place. Without one, the name of the document, empty for the schema. */
  readonly key: string
}

/** `#/properties/a`, with the name of the document in front if it is not the schema itself. */
export function locationOf({ outer, key }: Place): string {
  if (outer === undefined) return `${key}#`
  return `${locationOf(outer)}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`
}

/** The address of a schema that gives none itself. */
const defaultBase = 'mem://input/'

export class Documents {
  readonly root: Place
  readonly #documents: Place[] = []
  /** By address. */
  readonly #places = new Map<string, Place>()
  #hasNamedParts = false

  constructor(json: JsonValue, references: readonly { name: string; text: string }[]) {
    const draft = isJsonObject(json) ? draftOf(json.get('$schema')) : 7
    this.root = inside({ json, draft, base: defaultBase, outer: undefined, key: '' })
    this.#documents.push(this.root)
    this.#places.set(defaultBase, this.root).set(this.root.base, this.root)
    for (const { name, text } of references) this.#addReference(name, parseJson(text))
  }

  find(reference: string, from: Place): Place | undefined {
    const at = reference.indexOf('#')
    const document = at < 0 ? reference : reference.slice(0, at)
    const fragment = at < 0 ? '' : decoded(reference.slice(at + 1))
    // The registry's name for a schema counts also where an id has changed the base.
    const addresses = [resolve(document, from.base), resolve(document, defaultBase)]
    const isPointer = fragment === '' || fragment.startsWith('/')
    for (const address of new Set(addresses)) {
      const place = this.#at(isPointer ? address : `${address}#${fragment}`)
      const found = place && isPointer ? follow(place, fragment) : place
      if (found !== undefined) return found
    }
    return undefined
  }

  /** Few schemas have ids or anchors inside, so the search for them waits until one is missing. */
  #at(address: string): Place | undefined {
    if (!this.#places.has(address) && !this.#hasNamedParts) {
      this.#hasNamedParts = true
      for (const document of this.#documents) this.#addNamedParts(document)
    }
    return this.#places.get(address)
  }

  #addReference(name: string, json: JsonValue): void {
    const draft =
      isJsonObject(json) && json.has('$schema') ? draftOf(json.get('$schema')) : this.root.draft
    const address = withoutFragment(resolve(name, this.root.base))
    const place = inside({ json, draft, base: address, outer: undefined, key: name })
    for (const each of [address, withoutFragment(resolve(name, defaultBase))]) {
      this.#places.set(each, place)
    }
    this.#documents.push(place)
  }

  #addNamedParts(start: Place): void {
    const left = [start]
    for (let place = left.pop(); place !== undefined; place = left.pop()) {
      const { json, base, draft } = place
      if (isJsonObject(json)) {
        if (json.has(idKeyword(draft)) && !this.#places.has(base)) this.#places.set(base, place)
        for (const name of anchorsOf(json, draft)) this.#places.set(`${base}#${name}`, place)
      }
      for (const key of keysOf(json)) {
        // These have data, which may look like a schema.
        if (key !== 'enum' && key !== 'const') left.push(child(place, key)!)
      }
    }
  }
}

/** The place of a member or element, if there is one. */
export function child(place: Place, key: string): Place | undefined {
  const { json, draft, base } = place
  const value = isJsonObject(json)
    ? json.get(key)
    : isJsonArray(json) && /^\d+$/.test(key)
      ? json[Number(key)]
      : undefined
  if (value === undefined) return undefined
  return inside({ json: value, draft, base, outer: place, key })
}

/** An object with an id changes the base for itself. */
function inside(place: Place): Place {
  const { json, draft } = place
  // Up to draft 7, all keywords beside a reference are ignored.
  if (!isJsonObject(json) || (draft < 2019 && json.has('$ref'))) return place
  const id = json.get(idKeyword(draft))
  if (typeof id !== 'string' || id.startsWith('#')) return place
  return { ...place, base: withoutFragment(resolve(id, place.base)) }
}

function keysOf(json: JsonValue): Iterable<string> {
  if (isJsonObject(json)) return json.keys()
  return isJsonArray(json) ? Array.from(json, (_, index) => String(index)) : []
}

function anchorsOf(json: JsonObject, draft: Draft): string[] {
  if (draft >= 2019) {
    const names = [json.get('$anchor'), json.get('$dynamicAnchor')]
    return names.filter((name) => typeof name === 'string')
  }
  const id = json.get(idKeyword(draft))
  return typeof id === 'string' && id.startsWith('#') ? [id.slice(1)] : []
}

function follow(start: Place, pointer: string): Place | undefined {
  let place: Place | undefined = start
  for (const [index, step] of pointer.split('/').slice(1).entries()) {
    const key = step.replaceAll('~1', '/').replaceAll('~0', '~')
    let next: Place | undefined = child(place, key)
    // Confluent's registry finds definitions under both of their keywords.
    if (next === undefined && index === 0 && key === '$defs') next = child(place, 'definitions')
    if (next === undefined && index === 0 && key === 'definitions') next = child(place, '$defs')
    if (next === undefined) return undefined
    place = next
  }
  return place
}

function resolve(reference: string, base: string): string {
  if (reference === '') return base
  return URL.canParse(reference, base) ? new URL(reference, base).href : reference
}

const withoutFragment = (address: string): string => address.replace(/#.*/s, '')

function decoded(fragment: string): string {
  return orNull(() => decodeURIComponent(fragment)) ?? fragment
}
