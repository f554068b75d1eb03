ringkv_room(client ARROWS wire runtime replication storage base)
target_link_libraries(ringkv_client PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
