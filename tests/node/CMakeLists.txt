ringkv_test(node HEADERS ringkv_node_test_headers)
if(RINGKV_LUA)
  target_link_libraries(node_test PRIVATE ringkv_lua_headers)
endif()
