ringkv_room(backup ARROWS storage base)
target_link_libraries(ringkv_backup PRIVATE nlohmann_json::nlohmann_json)
