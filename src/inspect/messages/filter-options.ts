/** The options that select records. Everything that treats them differently reads this table. */

interface FilterTraits {
  /**
   * Whether it skips records between those that are printed. A read with such a filter doesn't
   * commit for a group that only a settings file names.
   */
  readonly skipsRecords: boolean
  /** Whether it looks at keys or values, which must then be decoded. */
  readonly readsContent: boolean
  /** Whether `find` has the same option, and can be suggested instead. */
  readonly isInFind: boolean
  /** Whether this value may contain a regular expression, which needs the pattern guard. */
  readonly mayHavePattern: (value: string) => boolean
}

const never = (): boolean => false

/** In the order in which they're tested. The sample is taken from what meets the others. */
export const filterTraits = {
  key: { skipsRecords: true, readsContent: true, isInFind: true, mayHavePattern: never },
  from: { skipsRecords: false, readsContent: false, isInFind: true, mayHavePattern: never },
  to: { skipsRecords: false, readsContent: false, isInFind: true, mayHavePattern: never },
  grep: { skipsRecords: true, readsContent: true, isInFind: false, mayHavePattern: () => true },
  where: {
    skipsRecords: true,
    readsContent: true,
    isInFind: true,
    mayHavePattern: (value) => value.includes('~'),
  },
  sample: { skipsRecords: true, readsContent: false, isInFind: false, mayHavePattern: never },
} as const satisfies Record<string, FilterTraits>

export type FilterName = keyof typeof filterTraits

export const filterNames = Object.keys(filterTraits) as FilterName[]

/** The first filter on the command line that has the trait. */
export const findFilter = (
  options: { has(name: FilterName): boolean },
  trait: 'skipsRecords' | 'readsContent',
): FilterName | undefined =>
  filterNames.find((name) => filterTraits[name][trait] && options.has(name))
