import {
  api,
  array,
  defaulted,
  ignorable,
  int16,
  int32,
  nullableString,
  since,
  string,
  structs,
} from '../schema.ts'

/** Deletes groups without members (KIP-229). */
export const deleteGroups = api({
  key: 42,
  name: 'DeleteGroups',
  versions: [0, 3],
  flexible: 2,
  request: {
    groupsNames: array(string),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    results: structs({
      groupId: string,
      errorCode: int16,
      errorMessage: ignorable(since(3, nullableString, null)),
    }),
  },
})
