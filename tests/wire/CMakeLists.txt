ringkv_test(wire)
# What other programs might send is made with the generated messages.
target_include_directories(wire_test SYSTEM PRIVATE ${CMAKE_BINARY_DIR}/generated)
