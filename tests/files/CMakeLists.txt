# kvctl load and dump on real files. Each NAME_test.py is the suite files.NAME.
file(GLOB files_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS files_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME files.${name} COMMAND python3 ${test} -v)
  set_tests_properties(files.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT
    "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
endforeach()
