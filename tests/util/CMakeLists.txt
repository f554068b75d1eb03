ringkv_test(util)
