ringkv_room(util)
target_link_libraries(ringkv_util PRIVATE ZLIB::ZLIB ringkv::zstd Boost::headers)
