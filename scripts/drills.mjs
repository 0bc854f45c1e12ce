import { buildIfStale } from './dist.mjs'

process.env.JACKDAW_FETCH ??= '1'
buildIfStale()
await import('./ts.mjs')
const { main } = await import('../test/drill/main.ts')
process.exit(await main(process.argv.slice(2)))
