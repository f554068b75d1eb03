# The project beside this folder is built against an installed package, as a user would.
add_test(NAME embedding COMMAND ${PROJECT_SOURCE_DIR}/tests/embedding/run ${PROJECT_BINARY_DIR})
set_tests_properties(embedding PROPERTIES TIMEOUT 600)
