ringkv_test(node)
