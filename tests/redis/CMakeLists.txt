# The Redis port of real processes. Each NAME_test.py is the suite redis.NAME.
# They run in Debian's Python, because another one doesn't see python3-redis. This folder must not get an __init__.py,
# with which it could hide that module.
file(GLOB redis_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS redis_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME redis.${name} COMMAND /usr/bin/python3 ${test} -v)
  set_tests_properties(redis.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT
    "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
endforeach()

# The kvnode that RINGKV_LUA=OFF gives. The linker takes nothing from a static library that is already defined.
add_executable(kvnode_without_lua $<TARGET_OBJECTS:kvnode>)
set_target_properties(kvnode_without_lua PROPERTIES LINKER_LANGUAGE CXX)
target_link_libraries(kvnode_without_lua PRIVATE ringkv_ports_without_lua ringkv_kvnode)
if(NOT RINGKV_SANITIZE)
  target_link_libraries(kvnode_without_lua PRIVATE ${RINGKV_JEMALLOC})
endif()
