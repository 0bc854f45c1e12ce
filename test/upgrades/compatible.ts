/** Compares a type of the Node.js library with that of an earlier release. */

export type Holds<Check extends true> = Check

/** Assignability alone would allow an optional field to disappear. */
type KeepsFields<Then, Now> = keyof Then extends keyof Now ? true : false

/** It would also allow a function to drop parameters, and a method to narrow them. */
type KeepsParameters<Then, Now> = [Then, Now] extends [
  (...given: infer Given) => unknown,
  (...taken: infer Taken) => unknown,
]
  ? [Given] extends [Taken]
    ? true
    : false
  : true

type KeepsMethods<Then, Now> = {
  [Name in keyof Then & keyof Now]: KeepsParameters<Then[Name], Now[Name]>
}[keyof Then & keyof Now]

/** For what a program passes to the library. */
export type Accepts<Then, Now> = [Then] extends [Now] ? KeepsFields<Then, Now> : false

/** For what the library returns. */
export type Provides<Then, Now> = [Now] extends [Then]
  ? KeepsFields<Then, Now> | KeepsParameters<Then, Now> | KeepsMethods<Then, Now>
  : false
