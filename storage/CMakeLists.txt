ringkv_room(storage ARROWS base)
target_link_libraries(ringkv_storage PRIVATE ringkv::dependencies)
target_include_directories(ringkv_storage SYSTEM PRIVATE ${RINGKV_XXHASH_INCLUDE_DIR})
target_link_libraries(ringkv_storage PRIVATE nlohmann_json::nlohmann_json)
