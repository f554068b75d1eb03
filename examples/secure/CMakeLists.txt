add_executable(secure main.cc)
target_link_libraries(secure PRIVATE ringkv::ringkv)
