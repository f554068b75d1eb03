add_executable(minimal main.cc)
target_link_libraries(minimal PRIVATE ringkv::ringkv)
