# Tests of the scripts behind tools/test and tools/quickstart.
file(GLOB script_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS script_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME scripts.${name} COMMAND python3 ${test})
  set_tests_properties(scripts.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
endforeach()
