ringkv_test(node HEADERS ringkv_node_test_headers APART membership/epoch_gate_test.cc membership/joiner_test.cc membership/lives_met_test.cc)
if(RINGKV_LUA)
  target_link_libraries(node_test PRIVATE ringkv_lua_headers)
endif()
