/** Compares a type of the Node.js library with that of an earlier release. */

export type Holds<Check extends true> = Check

/** Assignability alone would allow an optional field to disappear. */
type KeepsFields<Then, Now> = keyof Then extends keyof Now ? true : false

/** TypeScript lets a method narrow its parameters, unless it's compared as a function. */
type Strict<Type> = {
  [Name in keyof Type]: Type[Name] extends (...given: infer Given) => infer Result
    ? (...given: Given) => Result
    : Type[Name]
}

/** For what a program passes to the library. */
export type Accepts<Then, Now> = [Then] extends [Now] ? KeepsFields<Then, Now> : false

/** For what the library returns. */
export type Provides<Then, Now> = [Now] extends [Then & Strict<Then>]
  ? KeepsFields<Then, Now>
  : false
