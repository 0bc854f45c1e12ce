/** The latest time that a `Date` can hold (ECMA-262, "Time Values and Time Range"). */
const dateMaxMs = 8.64e15

/** Whether a record's timestamp is a date. One that a producer gave in nanoseconds isn't. */
export const isDate = (timestamp: number | bigint): boolean => timestamp <= dateMaxMs
