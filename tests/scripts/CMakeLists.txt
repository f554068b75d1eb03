# Tests of the scripts behind tools/test and tools/quickstart, and of tools/reference.
file(GLOB script_tests CONFIGURE_DEPENDS *_test.py)
if(NOT RINGKV_BUILD_TOOLS)
  list(FILTER script_tests EXCLUDE REGEX "/reference_test\\.py$")
endif()
foreach(test IN LISTS script_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME scripts.${name} COMMAND python3 ${test} -v)
  set_tests_properties(scripts.${name} PROPERTIES TIMEOUT ${low_priority_timeout}
    ENVIRONMENT "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
