ringkv_test(storage APART loss_recovery_test.cc cache/record_cache_test.cc
  range_walk_test.cc rocksdb/rocksdb_lost_log_test.cc)
