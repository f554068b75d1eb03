ringkv_test(runtime MODULES ringkv_runtime ringkv_base ringkv_util LIBRARIES ringkv::dependencies)
