ringkv_room(runtime ARROWS base)
target_link_libraries(ringkv_runtime PRIVATE spdlog::spdlog Boost::headers OpenSSL::SSL)
