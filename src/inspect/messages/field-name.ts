/** The heading of a column for a field of JSON: `customer.city` for `$.customer.city`. */
export const fieldName = (path: string): string => path.replace(/^\$\.?/, '')
