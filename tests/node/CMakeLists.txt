ringkv_test(node HEADERS ringkv_node_test_headers APART membership/epoch_gate_test.cc membership/joiner_test.cc membership/lives_met_test.cc)
if(RINGKV_LUA)
  target_link_libraries(node_test PRIVATE ringkv_lua_headers)
endif()
# These tests use the name `milliseconds`, which the precompiled headers declare too.
set_source_files_properties(membership/joiner_test.cc ${CMAKE_CURRENT_BINARY_DIR}/unity/node_test/tests_node_peer.cc
  peer/peer_errands_test.cc peer/peer_links_test.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
