module jackdaw

go 1.24
