ringkv_room(storage ARROWS base APART record/client_context.cc)
target_link_libraries(ringkv_storage PRIVATE RocksDB::rocksdb)
