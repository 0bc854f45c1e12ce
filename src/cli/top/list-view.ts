import type { Focus } from '../../inspect/types.ts'
import type { Column } from '../../inspect/watch/columns.ts'
import type { Area, Grid } from './grid.ts'
import { List, type ListOptions } from './list.ts'
import type { Console, KeyHelp, View } from './view.ts'

/** A view that mainly consists of a table. */
export abstract class ListView<Row> implements View {
  abstract readonly title: string
  abstract readonly keys: readonly KeyHelp[]
  readonly columns: readonly Column<Row>[]
  protected readonly console: Console
  protected readonly list: List<Row>

  constructor(console: Console, options: Omit<ListOptions<Row>, 'isUnicode'>) {
    this.console = console
    this.columns = options.columns
    this.list = new List({ ...options, isUnicode: console.isUnicode })
  }

  protected abstract rows(): readonly Row[]

  /** Explains to a new user what to do if there are no rows. */
  protected abstract whenEmpty(): readonly string[]

  /** Handles keys that not every list has. */
  protected act(_key: string, _selected: Row | null): boolean {
    return false
  }

  abstract focus(): Focus

  get search() {
    const { list } = this
    return {
      prompt: 'part of a name',
      text: list.filter,
      isLive: true,
      apply(text: string) {
        list.filter = text
      },
    }
  }

  draw(grid: Grid, area: Area): void {
    const { list } = this
    list.setRows(this.rows())
    if (list.total === 0) {
      const lines = this.console.watch.isReady ? this.whenEmpty() : []
      for (const [i, line] of lines.entries()) {
        grid.put(area.x + 2, area.y + 1 + i, line, { tone: i === 0 ? 'plain' : 'dim' })
      }
      return
    }
    if (list.filter === '') return list.draw(grid, area)
    list.draw(grid, { ...area, height: area.height - 1 })
    const text = `"${list.filter}": ${list.rows.length} of ${list.total}. Press Esc to show all.`
    grid.put(area.x, area.y + area.height - 1, text, { tone: 'warning' }, area.width)
  }

  press(key: string): boolean {
    // A key may arrive before anything is drawn.
    this.list.setRows(this.rows())
    const action = key === 'right' || key === 'l' ? 'enter' : key
    return this.act(action, this.list.selected) || this.list.press(key)
  }

  click(x: number, y: number): void {
    if (this.list.click(x, y)) this.act('enter', this.list.selected)
  }

  scroll(lines: number): void {
    this.list.move(lines)
  }
}
