import { saveSession } from './session.ts'

/**
 * Lets this browser come back when `jackdaw ui` starts again. `ui/server/known-browsers.ts`
 * says how.
 */
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
const [database, store, name] = ['jackdaw', 'keys', 'browser']

/** Browsers have no keys in a page that came over the network without encryption. */
const hasKeys = () => isSecureContext

function request<Value>(
  mode: IDBTransactionMode,
  run: (keys: IDBObjectStore) => IDBRequest<Value>,
): Promise<Value> {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(database)
    opening.onupgradeneeded = () => opening.result.createObjectStore(store)
    opening.onerror = () => reject(opening.error)
    opening.onsuccess = () => {
      const running = run(opening.result.transaction(store, mode).objectStore(store))
      running.onsuccess = () => resolve(running.result)
      running.onerror = () => reject(running.error)
      opening.result.close()
    }
  })
}

const savedKeys = (): Promise<CryptoKeyPair | undefined> =>
  request('readonly', (keys) => keys.get(name))

const base64 = (bytes: ArrayBuffer): string => btoa(String.fromCharCode(...new Uint8Array(bytes)))

const publicKeyOf = async ({ publicKey }: CryptoKeyPair): Promise<string> =>
  base64(await crypto.subtle.exportKey('spki', publicKey))

const send = (path: string, input: object = {}): Promise<Response> =>
  fetch(`/browser/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(input),
  })

/** Leaves the public key of this browser at the server, which has given it the ticket. */
export async function remember(ticket: string): Promise<void> {
  if (!hasKeys()) return
  let keys = await savedKeys()
  if (keys === undefined) {
    const made = await crypto.subtle.generateKey(algorithm, false, ['sign'])
    await request('readwrite', (all) => all.put(made, name))
    keys = made
  }
  await send('remember', { ticket, publicKey: await publicKeyOf(keys) })
}

/** The challenge of a server that does not know this browser. */
let refused = ''

/** Whether the server has let this browser in again. */
export async function comeBack(): Promise<boolean> {
  const keys = hasKeys() ? await savedKeys() : undefined
  if (keys === undefined) return false
  const challenge = (await (await send('challenge')).text()).trim()
  if (challenge === refused) return false
  const text = new TextEncoder().encode(`jackdaw ui ${location.origin} ${challenge}`)
  const signature = base64(await crypto.subtle.sign(algorithm, keys.privateKey, text))
  const response = await send('return', { publicKey: await publicKeyOf(keys), signature })
  if (response.ok) saveSession((await response.text()).trim())
  else refused = challenge
  return response.ok
}
