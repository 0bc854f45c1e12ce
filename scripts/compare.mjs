import { buildIfStale } from './dist.mjs'

process.env.JACKDAW_FETCH ??= '1'
buildIfStale()
await import('./ts.mjs')
const { setCertificatesAside } = await import('../test/support/project.ts')
setCertificatesAside()
const { main } = await import('../test/compare/main.ts')
process.exit(await main(process.argv.slice(2)))
