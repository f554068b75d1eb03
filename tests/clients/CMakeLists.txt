# All files form one suite, so that the clients are built once. Python cannot load a sanitized library.
if(RINGKV_SANITIZE)
  return()
endif()
add_test(NAME clients COMMAND python3 -m unittest discover -v -s ${CMAKE_CURRENT_SOURCE_DIR} -p *_test.py)
set_tests_properties(clients PROPERTIES TIMEOUT 5400 PROCESSORS 2 COST 250 ENVIRONMENT
  "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;RINGKV_LIBRARY=$<TARGET_SONAME_FILE:ringkv_shared>;PYTHONDONTWRITEBYTECODE=1")
