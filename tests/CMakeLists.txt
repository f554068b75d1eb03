find_package(GTest CONFIG REQUIRED)
include(GoogleTest)

ringkv_precompiled_headers(ringkv_test_headers <gtest/gtest.h>)
target_link_libraries(ringkv_test_headers PRIVATE GTest::gtest)
target_compile_options(ringkv_test_headers PRIVATE ${RINGKV_LITTLE_OPTIMISATION})
set_target_properties(ringkv_test_headers PROPERTIES POSITION_INDEPENDENT_CODE OFF)

# Only this small file holds the checkout's path (source_tree.h), so ccache shares all other objects between checkouts.
file(CONFIGURE OUTPUT source_tree.cc @ONLY CONTENT [[
namespace ringkv {
const char* source_tree() { return R"(@PROJECT_SOURCE_DIR@)"; }
}
]])
add_library(ringkv_source_tree STATIC EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/source_tree.cc)

# ringkv_test(NAME [SOURCES …] [LIBRARIES …] [APART …]): one test program, NAME_test, of all *_test.cc below the folder
# or of SOURCES. `tools/test NAME` runs it. APART: see ringkv_unity.
function(ringkv_test name)
  cmake_parse_arguments(TEST "" "" "SOURCES;LIBRARIES;APART" ${ARGN})
  if(NOT TEST_SOURCES)
    file(GLOB_RECURSE TEST_SOURCES CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cc)
  endif()
  add_executable(${name}_test ${TEST_SOURCES})
  target_include_directories(${name}_test PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name}_test PRIVATE ringkv ringkv_source_tree GTest::gtest GTest::gtest_main ${TEST_LIBRARIES})
  target_compile_options(${name}_test PRIVATE ${RINGKV_LITTLE_OPTIMISATION})
  set_target_properties(${name}_test PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_precompile_headers(${name}_test REUSE_FROM ringkv_test_headers)
  ringkv_unity(${name}_test APART ${TEST_APART})
  add_test(NAME ${name} COMMAND ${name}_test)
  set_tests_properties(${name} PROPERTIES TIMEOUT 600)
endfunction()

ringkv_test(layering SOURCES layering_test.cc)
ringkv_test(dynamo_paper SOURCES dynamo_paper_test.cc)
add_subdirectory(util)
add_subdirectory(base)
add_subdirectory(storage)
add_subdirectory(gossip)
add_subdirectory(replication)
add_subdirectory(runtime)
add_subdirectory(wire)
add_subdirectory(client)
add_subdirectory(node)
add_subdirectory(c_api)
if(RINGKV_BUILD_TOOLS)
  add_subdirectory(tools)
  add_subdirectory(simulation)
  add_subdirectory(ringlab)
  add_subdirectory(cluster)
  add_subdirectory(nemesis)
  add_subdirectory(files)
  add_subdirectory(backup)
  add_subdirectory(http)
  add_subdirectory(redis)
  add_subdirectory(security)
  add_subdirectory(compatibility)
  add_subdirectory(manual)
  add_subdirectory(python)
  add_subdirectory(packaging)
  add_subdirectory(kubernetes)
  add_subdirectory(embedding/suite)
endif()
add_subdirectory(bench)
add_subdirectory(scripts)

# NAME_planted: the tests of a room once more, with the faults in the library that `--plant` sows (cmake/Plants.cmake).
# planted_test.py has the test for each fault that the simulator's seeds don't find.
if(RINGKV_BUILD_TOOLS)
  foreach(room gossip replication node simulation)
    add_executable(${room}_planted planted_main.cc $<TARGET_OBJECTS:${room}_test>)
    target_include_directories(${room}_planted PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${room}_planted PRIVATE ringkv_planted ringkv_simulation ringkv_source_tree GTest::gtest)
  endforeach()
  add_test(NAME planted COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/planted_test.py)
  set_tests_properties(planted PROPERTIES TIMEOUT 600
    ENVIRONMENT "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endif()
