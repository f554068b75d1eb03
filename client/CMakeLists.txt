ringkv_room(client HEADERS ringkv_replication_headers ARROWS wire runtime replication storage base)
target_link_libraries(ringkv_client PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
