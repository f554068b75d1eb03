# The C++ examples of the manual become programs: PAGE_1, PAGE_2 and so on, for the page's code blocks in their order.
function(manual_examples page count)
  cmake_path(GET page STEM name)
  string(TOLOWER example_${name} name)
  foreach(number RANGE 1 ${count})
    add_custom_command(OUTPUT ${name}_${number}.cc
      COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/pages.py ${PROJECT_SOURCE_DIR}/${page} ${number} ${name}_${number}.cc
      DEPENDS pages.py ${PROJECT_SOURCE_DIR}/${page})
    add_executable(${name}_${number} ${name}_${number}.cc)
    target_link_libraries(${name}_${number} PRIVATE ringkv)
  endforeach()
endfunction()

manual_examples(README.md 1)
manual_examples(docs/embedding.md 6)
target_link_libraries(example_embedding_1 PRIVATE Boost::headers)
# With -O1, GCC wrongly says this of the coroutine frames of Boost 1.81.
target_compile_options(example_embedding_1 PRIVATE -Wno-mismatched-new-delete)
target_link_libraries(example_embedding_6 PRIVATE GTest::gtest_main)
manual_examples(docs/hot-keys.md 1)
manual_examples(docs/locks.md 1)

add_test(NAME manual COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/manual_test.py -v)
add_test(NAME manual.site COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/site_test.py -v)
set_tests_properties(manual manual.site PROPERTIES TIMEOUT 600
  ENVIRONMENT "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
