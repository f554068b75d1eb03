ringkv_test(runtime)
