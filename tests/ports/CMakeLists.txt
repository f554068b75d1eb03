ringkv_test(ports HEADERS ringkv_node_test_headers)
if(RINGKV_LUA)
  target_link_libraries(ports_test PRIVATE ringkv_lua_headers)
endif()
