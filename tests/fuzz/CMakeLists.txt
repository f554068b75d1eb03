# Built by the fuzz preset only: libFuzzer comes with clang. `tools/test --fuzz SECONDS` runs each.
file(GLOB fuzzers CONFIGURE_DEPENDS *_fuzz.cc)
foreach(source IN LISTS fuzzers)
  cmake_path(GET source STEM name)
  add_executable(${name} ${source})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ringkv)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
endforeach()
