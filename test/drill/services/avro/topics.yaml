topics:
  orders:
    partitions: 3
    schema: order.avsc
  invoices:
    partitions: 3
    schema: invoice.avsc
