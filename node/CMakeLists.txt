ringkv_room(node ARROWS client wire runtime gossip replication storage base APART membership/newcomers.cc)
target_link_libraries(ringkv_node PRIVATE nlohmann_json::nlohmann_json)
ringkv_embed(ringkv_node embedded_openapi_file doors/http/openapi.json)
