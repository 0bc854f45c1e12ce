/** One group in all output formats. */
export type View = {
  readonly json: () => object
  readonly plain: () => string
  readonly table: () => Promise<string>
}
