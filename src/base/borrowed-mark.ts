/** Follows the name of whatever comes from another cluster's schema registry. */
export const markBorrowed = (name: string, isBorrowed: boolean): string =>
  isBorrowed ? `${name} (another cluster's)` : name
