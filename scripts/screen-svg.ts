/** A screen of the console as a small SVG. */

import { widthOf } from '../src/cli/output/characters.ts'
import type { Grid, Style } from '../src/cli/top/grid.ts'

const cell = { width: 8.4, height: 18 }
const margin = 12
const colours = {
  ...{ plain: '#d8dee9', good: '#a3be8c', warning: '#ebcb8b', bad: '#e06c75', dim: '#7b8494' },
  background: '#1d2129',
}

export function svgOf(grid: Grid, title: string): string {
  const width = Math.ceil(grid.width * cell.width + 2 * margin)
  const height = grid.height * cell.height + 2 * margin
  const rows = Array.from({ length: grid.height }, (_, y) =>
    grid
      .parts(y)
      .map((part) => partOf(part, y))
      .join(''),
  )
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" role="img" aria-label="${escaped(title)}">
<rect width="${width}" height="${height}" rx="6" fill="${colours.background}"/>
<g font-family="ui-monospace,Menlo,Consolas,'DejaVu Sans Mono',monospace" font-size="14" fill="${colours.plain}">
${rows.filter((row) => row !== '').join('\n')}
</g>
</svg>
`
}

type Part = { readonly x: number; readonly text: string; readonly style: Style }

function partOf({ x, text, style }: Part, y: number): string {
  const { tone = 'plain', isBold = false, isReversed = false } = style
  const left = round(margin + x * cell.width)
  const top = margin + y * cell.height
  const width = round(widthOf(text) * cell.width)
  const box = isReversed
    ? `<rect x="${left}" y="${top}" width="${width}" height="${cell.height}" fill="${colours[tone]}"/>`
    : ''
  const fill = isReversed ? colours.background : tone === 'plain' ? null : colours[tone]
  // SVG joins blanks, so that each column is a text of its own.
  const words = [...text.matchAll(/\S+(?: \S+)*/g)].map(({ 0: word, index }) => {
    const attributes = [
      `x="${round(left + widthOf(text.slice(0, index)) * cell.width)}"`,
      `y="${top + 13}"`,
      // Fonts differ in width, above all for blocks.
      `textLength="${round(widthOf(word) * cell.width)}"`,
      ...(fill === null ? [] : [`fill="${fill}"`]),
      ...(isBold ? ['font-weight="bold"'] : []),
    ]
    return `<text ${attributes.join(' ')}>${escaped(word)}</text>`
  })
  return box + words.join('')
}

const round = (value: number) => Math.round(value * 10) / 10

const escaped = (text: string) =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')
