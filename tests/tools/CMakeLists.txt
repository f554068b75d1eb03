ringkv_test(tools LIBRARIES ringkv_kvnode ringkv_kvctl ringkv_kvbench APART bench_flags_test.cc)
