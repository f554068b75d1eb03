ringkv_test(storage)
