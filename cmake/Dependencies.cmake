# Finds everything that compiling the library needs.
include(${CMAKE_CURRENT_LIST_DIR}/ringkvDependencies.cmake)
ringkv_find_dependencies(problem)
if(problem)
  message(FATAL_ERROR "${problem} `tools/install-packages` installs or lists the packages that ringkv needs.")
endif()

# These have only headers, so programs that link ringkv don't need them.
find_package(Boost 1.74 CONFIG REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_path(RINGKV_XXHASH_INCLUDE_DIR xxhash.h REQUIRED)
