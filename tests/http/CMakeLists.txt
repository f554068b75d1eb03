# The HTTP port of real processes. Each NAME_test.py is the suite http.NAME.
file(GLOB http_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS http_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME http.${name} COMMAND python3 ${test})
  set_tests_properties(http.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT
    "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
endforeach()
