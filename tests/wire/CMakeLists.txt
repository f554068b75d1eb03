ringkv_test(wire HEADERS ringkv_replication_test_headers)
# What other programs might send is made with the generated messages.
target_include_directories(wire_test SYSTEM PRIVATE ${PROJECT_BINARY_DIR}/generated)
