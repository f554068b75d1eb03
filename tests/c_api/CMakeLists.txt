ringkv_test(c_api_parts SOURCES log_test.cc queue_test.cc)

# A real C program, linked to the shared library.
enable_language(C)
add_executable(c_api_test c_api_test.c)
set_target_properties(c_api_test PROPERTIES C_STANDARD 99 C_STANDARD_REQUIRED ON C_EXTENSIONS OFF LINKER_LANGUAGE CXX)
# Only a C++ compiler knows this option.
get_target_property(options c_api_test COMPILE_OPTIONS)
list(REMOVE_ITEM options -Wno-subobject-linkage)
set_property(TARGET c_api_test PROPERTY COMPILE_OPTIONS ${options} -Wstrict-prototypes)
target_link_libraries(c_api_test PRIVATE ringkv::shared Threads::Threads)
add_test(NAME c_api COMMAND c_api_test)
set_tests_properties(c_api PROPERTIES TIMEOUT 600)

add_executable(c_api_memory_test out_of_memory_test.cc)
target_link_libraries(c_api_memory_test PRIVATE ringkv::shared GTest::gtest GTest::gtest_main ${CMAKE_DL_LIBS})
add_test(NAME c_api.out_of_memory COMMAND c_api_memory_test)
set_tests_properties(c_api.out_of_memory PROPERTIES TIMEOUT 600)
