ringkv_test(client)
