export const pageBytes = 64 * 1024

export interface Memory {
  readonly buffer: ArrayBuffer
  grow(pages: number): number
}

// TypeScript declares it only for browsers.
declare const WebAssembly: {
  Memory: new (size: { initial: number }) => Memory
  Module: new (bytes: Uint8Array) => object
  Instance: new (module: object, imports: object) => { exports: object }
}

/** Starts a module that `npm run engine` has compiled, with a new memory of so many pages. */
export function instantiate(base64: string, pages: number): { memory: Memory; exports: object } {
  const memory = new WebAssembly.Memory({ initial: pages })
  const module = new WebAssembly.Module(Buffer.from(base64, 'base64'))
  return { memory, exports: new WebAssembly.Instance(module, { env: { memory } }).exports }
}
