# The HTTP port of real processes. Each NAME_test.py is the suite http.NAME.
file(GLOB http_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS http_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  set(python python3)
  if(name STREQUAL openapi)
    set(python /usr/bin/python3)  # It needs Debian's python3-jsonschema, which another Python doesn't see.
  endif()
  add_test(NAME http.${name} COMMAND ${python} ${test} -v)
  set_tests_properties(http.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT
    "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
endforeach()
