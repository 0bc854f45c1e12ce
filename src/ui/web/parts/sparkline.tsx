/** The last minutes of a row, as large as a word. */
export function Sparkline({ values }: { values: readonly (number | null)[] }) {
  const [width, height] = [72, 18]
  const max = Math.max(1e-9, ...values.map((value) => value ?? 0))
  const step = width / Math.max(1, values.length - 1)
  let pen = 'M'
  const line = values
    .map((value, index) => {
      if (value === null) {
        pen = 'M'
        return ''
      }
      const command = pen
      pen = 'L'
      return `${command}${(index * step).toFixed(1)} ${(height - 1 - (value / max) * (height - 2)).toFixed(1)}`
    })
    .join('')
  return (
    <svg class="sparkline" width={width} height={height} aria-hidden="true">
      <path d={line} />
    </svg>
  )
}
