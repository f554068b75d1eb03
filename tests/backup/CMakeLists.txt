ringkv_test(backup_library)

file(GLOB backup_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS backup_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME backup.${name} COMMAND python3 ${test} -v)
  set_tests_properties(backup.${name} PROPERTIES TIMEOUT 900
    ENVIRONMENT "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
set_tests_properties(backup.create backup.moment backup.repository backup.restore PROPERTIES COST 200)
