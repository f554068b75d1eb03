# The projects beside this folder are built as a user would build them.
add_test(NAME embedding COMMAND ${PROJECT_SOURCE_DIR}/tests/embedding/run ${PROJECT_BINARY_DIR})
set_tests_properties(embedding PROPERTIES TIMEOUT 600)

set(environment RINGKV_BIN=${PROJECT_BINARY_DIR}/bin PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster PYTHONDONTWRITEBYTECODE=1)
set(suites subproject current_libraries)
if(NOT RINGKV_SANITIZE)
  list(APPEND suites installed)
endif()
foreach(name IN LISTS suites)
  add_test(NAME embedding.${name} COMMAND python3 ${PROJECT_SOURCE_DIR}/tests/embedding/${name}_test.py -v)
  # With --long, two of them compile the whole library.
  set_tests_properties(embedding.${name} PROPERTIES TIMEOUT 3600 ENVIRONMENT "${environment}")
endforeach()
