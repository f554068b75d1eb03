# These tests use the helpers of five other folders.
set(helpers cluster security backup redis clients)
list(TRANSFORM helpers PREPEND ${PROJECT_SOURCE_DIR}/tests/)
list(JOIN helpers : python_path)
set(environment RINGKV_BIN=${PROJECT_BINARY_DIR}/bin PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=${python_path})

# With --long, the first of these builds the previous release.
set(with_old_programs upgrade secure_upgrade interrupted_upgrade kvctl)
set(with_fixtures format_1 release_0_2 release_0_3 release_0_4 release_0_5 release_0_6 release_0_7 release_0_8
  closed_boots retired_boots ordered_buckets consistent_buckets two_sites bucket_limits intents indexes bucket_map
  due_queues large_values)
# Python cannot load a sanitized library.
if(NOT RINGKV_SANITIZE)
  list(APPEND with_fixtures shared_store)
  list(APPEND with_old_programs shared_upgrade library)
endif()
foreach(name ${with_fixtures} ${with_old_programs})
  add_test(NAME compatibility.${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py -v)
  set_tests_properties(compatibility.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT "${environment}")
  if(name IN_LIST with_old_programs)
    set_tests_properties(compatibility.${name} PROPERTIES TIMEOUT 5400 RESOURCE_LOCK old_release)
  else()
    set_property(GLOBAL APPEND PROPERTY RINGKV_FIXTURE_SUITES compatibility.${name})
  endif()
endforeach()
# These wait half a minute for the nodes' background work, so they start early.
set_tests_properties(compatibility.release_0_6 compatibility.release_0_7 compatibility.release_0_8
  compatibility.closed_boots compatibility.due_queues PROPERTIES COST 50)

# It only has to compile.
add_library(public_addresses OBJECT addresses.cc)
target_include_directories(public_addresses PRIVATE ${PROJECT_SOURCE_DIR}/include)
