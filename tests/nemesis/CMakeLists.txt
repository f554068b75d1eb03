# What tools/nemesis needs besides the programs. It uses the Python module, which cannot load a sanitized library.
if(RINGKV_SANITIZE)
  return()
endif()

add_executable(check_history check_history.cc)
target_link_libraries(check_history PRIVATE ringkv_simulation nlohmann_json::nlohmann_json)
target_compile_options(check_history PRIVATE ${RINGKV_LITTLE_OPTIMISATION})

add_executable(kvnode_planted planted_node.cc $<TARGET_OBJECTS:kvnode>)
target_link_libraries(kvnode_planted PRIVATE ringkv_kvnode ringkv_simulation ${RINGKV_JEMALLOC})

add_test(NAME nemesis COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/nemesis_test.py -v)
set_tests_properties(nemesis PROPERTIES TIMEOUT 1500 PROCESSORS 2 COST 250 ENVIRONMENT
  "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
