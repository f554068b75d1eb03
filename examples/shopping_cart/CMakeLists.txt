add_executable(shopping_cart main.cc)
target_link_libraries(shopping_cart PRIVATE ringkv::ringkv)
