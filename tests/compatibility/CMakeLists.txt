# These tests use the helpers of tests/cluster.
set(environment RINGKV_BIN=${PROJECT_BINARY_DIR}/bin PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster PYTHONDONTWRITEBYTECODE=1)
foreach(name format_1 upgrade kvctl)
  add_test(NAME compatibility.${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(compatibility.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT "${environment}")
endforeach()
# With --long, the first of these two builds the old release.
set_tests_properties(compatibility.upgrade compatibility.kvctl PROPERTIES TIMEOUT 5400 RESOURCE_LOCK old_release)
