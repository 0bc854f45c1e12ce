// Draws docs/images/groups.svg from a real session at an 80-column terminal, on three brokers with
// live and abandoned groups. Needs `script` of util-linux and `npm run build`.
//
//   node scripts/groups-picture.mjs
import { writeFileSync } from 'node:fs'
import './ts.mjs'

const { Grid } = await import('../src/cli/top/grid.ts')
const { openShop } = await import('../test/e2e/screens/shop.ts')
const { newSession } = await import('../test/e2e/session.ts')
const { atTerminal, withoutProgress } = await import('../test/support/terminal.ts')
const { svgOf } = await import('./screen-svg.ts')

const columns = 80
const commands = ['jackdaw groups', 'jackdaw lag', 'jackdaw groups reset billing --to-earliest']

/** What each SGR code of the terminal changes. */
const styles = {
  1: { isBold: true },
  2: { tone: 'dim' },
  22: { isBold: false, tone: 'plain' },
  31: { tone: 'bad' },
  32: { tone: 'good' },
  33: { tone: 'warning' },
  39: { tone: 'plain' },
}

const session = newSession()
Object.assign(session.env, { NO_COLOR: '', TERM: 'xterm' })
let shop
try {
  shop = await openShop(session, {
    groups: ['billing', 'fraud-detector', 'sessionizer', 'shipping'],
    agesMs: { orders: 11 * 60_000, clickstream: 20_000 },
  })
  await shop.startMembers()
  const screens = []
  for (const command of commands) {
    const { raw, text, code } = await atTerminal(session, command, [], { columns })
    // A busy machine can miss the deadline of a figure.
    if (code !== 0 || text.includes('?')) throw new Error(`${command} printed:\n${text}`)
    screens.push(`\x1b[2m$\x1b[22m \x1b[1m${command}\x1b[22m\n${withoutProgress(raw)}`)
  }
  const picture = svgOf(drawScreen(screens.join('\n')), commands.join('; '))
  writeFileSync(new URL('../docs/images/groups.svg', import.meta.url), picture)
} finally {
  await shop?.close()
  await session.end()
}

function drawScreen(screen) {
  const lines = screen.trimEnd().split('\n')
  const grid = new Grid(columns, lines.length)
  let style = {}
  for (const [y, line] of lines.entries()) {
    let x = 0
    for (const [, code, text] of line.matchAll(/\x1b\[(\d+)m|\x1b\[[\d;?]*\w|([^\x1b]+)/g)) {
      if (text !== undefined) x = grid.put(x, y, text, style)
      else style = { ...style, ...styles[code] }
    }
  }
  return grid
}
