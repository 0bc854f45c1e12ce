/** What Confluent's serializers write before the data: a zero, and the id of the schema. */
export function headOf(id: number): Uint8Array {
  const head = Buffer.alloc(5)
  head.writeInt32BE(id, 1)
  return head
}
