# Benchmarks are built by name and run by hand; a busy machine must not fail a test.
find_package(benchmark QUIET)
if(benchmark_FOUND)
  file(GLOB micro CONFIGURE_DEPENDS micro/*_bench.cc)
  add_executable(micro_bench EXCLUDE_FROM_ALL ${micro})
  target_include_directories(micro_bench PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(micro_bench PRIVATE ringkv benchmark::benchmark_main)
else()
  message(STATUS "Google Benchmark was not found, so micro_bench is left out")
endif()

add_executable(rounds_bench EXCLUDE_FROM_ALL rounds_bench.cc)
target_include_directories(rounds_bench PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(rounds_bench PRIVATE ringkv GTest::gtest)

add_executable(index_bench EXCLUDE_FROM_ALL index_bench.cc)
target_include_directories(index_bench PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(index_bench PRIVATE ringkv)

find_package(SQLite3 QUIET)
if(SQLite3_FOUND)
  add_executable(embedded_bench EXCLUDE_FROM_ALL embedded_bench.cc)
  target_include_directories(embedded_bench PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(embedded_bench PRIVATE ringkv SQLite3::SQLite3)
endif()

if(RINGKV_BUILD_TOOLS)
  # kvbench --compare runs it, so it lies beside kvbench.
  add_executable(bare_limit bare/bare_limit.cc bare/bare_node.cc bare/bare_store.cc bare/rocksdb_alone.cc)
  target_include_directories(bare_limit PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(bare_limit PRIVATE ringkv_kvbench)
  ringkv_unity(bare_limit)
  ringkv_use_jemalloc(bare_limit)  # what it is compared with has no head start

  add_executable(breadth_driver breadth/driver.cc)
  target_include_directories(breadth_driver PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(breadth_driver PRIVATE ringkv)
  # This test checks that the demo works, and judges no time. Python cannot load a sanitized library.
  if(NOT RINGKV_SANITIZE)
    add_test(NAME breadth COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/breadth/breadth_test.py -v)
    set_tests_properties(breadth PROPERTIES TIMEOUT 900 PROCESSORS 4
      ENVIRONMENT "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
  endif()

  add_executable(request_trace instructions/request_trace.cc)
  target_link_libraries(request_trace PRIVATE ringkv_simulation)
  # The kept figures are those of release builds.
  if(CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT RINGKV_SANITIZE)
    add_test(NAME instructions
      COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/instructions/check_instructions.py $<TARGET_FILE:request_trace>)
    set_tests_properties(instructions PROPERTIES TIMEOUT 600 PROCESSORS 2)
  endif()
endif()
