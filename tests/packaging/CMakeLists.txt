# These tests use the helpers of tests/cluster.
set(environment RINGKV_BIN=${PROJECT_BINARY_DIR}/bin PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster PYTHONDONTWRITEBYTECODE=1)
foreach(name container help_files settings)
  add_test(NAME packaging.${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(packaging.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT "${environment}")
endforeach()
# The packages are always made from the release build.
if(CMAKE_BUILD_TYPE STREQUAL Release)
  add_test(NAME packages COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/packages_test.py)
  set_tests_properties(packages PROPERTIES TIMEOUT 3600 ENVIRONMENT "${environment}")
  add_test(NAME packaging.wheel COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/wheel_test.py)
  set_tests_properties(packaging.wheel PROPERTIES TIMEOUT 1200 ENVIRONMENT "${environment}")
endif()
