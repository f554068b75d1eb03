# The Helm chart. Each NAME_test.py is the suite kubernetes.NAME. A container's root has no place for a sanitizer's files.
if(RINGKV_SANITIZE)
  return()
endif()

file(GLOB kubernetes_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS kubernetes_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME kubernetes.${name} COMMAND python3 ${test} -v)
  set_tests_properties(kubernetes.${name} PROPERTIES TIMEOUT 1800 ENVIRONMENT
    "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
endforeach()
