ringkv_test(node HEADERS ringkv_node_test_headers)
set_tests_properties(node PROPERTIES COST 200)
