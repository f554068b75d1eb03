# These tests use the helpers of tests/cluster and tests/security.
set(environment RINGKV_BIN=${PROJECT_BINARY_DIR}/bin PYTHONDONTWRITEBYTECODE=1
  PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster:${PROJECT_SOURCE_DIR}/tests/security)
foreach(name format_1 upgrade tls_upgrade kvctl typed_values files)
  add_test(NAME compatibility.${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(compatibility.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT "${environment}")
endforeach()
# With --long, the first of these five builds the old release.
set_tests_properties(compatibility.upgrade compatibility.tls_upgrade compatibility.kvctl compatibility.typed_values
  compatibility.files PROPERTIES TIMEOUT 5400 RESOURCE_LOCK old_release)
