# TLS, tokens and the audit log on real processes. Each NAME_test.py is the suite security.NAME.
file(GLOB security_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS security_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME security.${name} COMMAND python3 ${test} -v)
  set_tests_properties(security.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT
    "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
endforeach()
