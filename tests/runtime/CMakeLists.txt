ringkv_test(runtime LIBRARIES OpenSSL::SSL)
