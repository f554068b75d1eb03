# The Python module of the checkout, with the shared library of this build. Python cannot load a sanitized library.
if(RINGKV_SANITIZE)
  return()
endif()
set(environment RINGKV_BIN=${PROJECT_BINARY_DIR}/bin RINGKV_LIBRARY=$<TARGET_SONAME_FILE:ringkv_shared>
  PYTHONDONTWRITEBYTECODE=1)
file(GLOB python_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS python_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME python.${name} COMMAND python3 ${test} -v)
  set_tests_properties(python.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT "${environment}")
endforeach()
# With --long it compiles the library.
set_tests_properties(python.install PROPERTIES TIMEOUT 3600)
set_tests_properties(python.shared python.growing PROPERTIES COST 50)
