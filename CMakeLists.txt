cmake_minimum_required(VERSION 3.25)
project(ringkv VERSION 0.1.0 LANGUAGES CXX)

option(RINGKV_BUILD_TOOLS "Build kvnode, kvctl, kvbench and kvsim" ON)
option(RINGKV_BUILD_TESTS "Build the tests" ON)
option(RINGKV_BUILD_FUZZERS "Build the fuzzers (clang)" OFF)
set(RINGKV_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, for example address,undefined")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 -fno-omit-frame-pointer")
set(CMAKE_CXX_FLAGS_DEBUG "-O1 -g1 -fno-omit-frame-pointer")

find_program(CCACHE ccache)
if(CCACHE)
  # The first three settings let precompiled headers and several checkouts share one cache. DEPEND: by default ccache
  # looks at preprocessed text, and gives an old precompiled header when only a comment has changed; GCC then takes the
  # header with the new comment for another file, in spite of "#pragma once". NAMESPACE keeps such entries away.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env
      CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=true
      CCACHE_DEPEND=true CCACHE_NAMESPACE=ringkv ${CCACHE})
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    add_compile_options(-fpch-preprocess)
  else()
    add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  endif()
endif()

# Position-independent code must not keep the compiler from inlining within a file: nobody replaces our functions.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fno-semantic-interposition>)
# A field that a designated initializer leaves out has its default; GCC warns of it nevertheless.
add_compile_options(-Wall -Wextra -Wpedantic -Werror -Wno-missing-field-initializers)
if(RINGKV_SANITIZE)
  add_compile_options(-fsanitize=${RINGKV_SANITIZE} -fno-sanitize-recover=all)
  string(REPLACE ",fuzzer-no-link" "" link_sanitizers "${RINGKV_SANITIZE}")
  add_link_options(-fsanitize=${link_sanitizers})
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # GCC 12 says these of right code that a sanitizer has rewritten; release builds keep them. -Wtsan is about fences
    # that Asio doesn't need for order.
    add_compile_options(-Wno-maybe-uninitialized -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread
      -Wno-restrict -Wno-tsan)
  endif()
endif()

find_package(Threads REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
find_package(RocksDB 7.8 CONFIG REQUIRED)
set(Protobuf_USE_STATIC_LIBS ON)
find_package(Protobuf 3.21 REQUIRED)
find_package(Boost 1.74 REQUIRED)
find_package(spdlog CONFIG REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

include(cmake/Plants.cmake)
include(cmake/Compile.cmake)
include(cmake/Room.cmake)
include(cmake/Version.cmake)

# One line a room; each states its arrows. tests/layering_test.cc enforces them.
add_subdirectory(base)
add_subdirectory(storage)
add_subdirectory(gossip)
add_subdirectory(replication)
add_subdirectory(runtime)
add_subdirectory(wire)
add_subdirectory(client)
add_subdirectory(node)

# Everything that an embedding program links.
add_library(ringkv STATIC
  $<TARGET_OBJECTS:ringkv_base> $<TARGET_OBJECTS:ringkv_storage> $<TARGET_OBJECTS:ringkv_gossip>
  $<TARGET_OBJECTS:ringkv_replication> $<TARGET_OBJECTS:ringkv_runtime> $<TARGET_OBJECTS:ringkv_wire>
  $<TARGET_OBJECTS:ringkv_client> $<TARGET_OBJECTS:ringkv_node>)
add_library(ringkv::ringkv ALIAS ringkv)
target_include_directories(ringkv PUBLIC
  $<BUILD_INTERFACE:${CMAKE_SOURCE_DIR}/include> $<INSTALL_INTERFACE:include>)
target_compile_features(ringkv PUBLIC cxx_std_20)
# RocksDB and Protobuf are linked statically: 9 to 19 % more puts a second than with the shared libraries.
target_link_libraries(ringkv PUBLIC
  RocksDB::rocksdb protobuf::libprotobuf OpenSSL::Crypto spdlog::spdlog Threads::Threads)

if(RINGKV_BUILD_TOOLS)
  ringkv_add_planted()
  add_subdirectory(tools)
endif()
if(RINGKV_BUILD_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(RINGKV_BUILD_FUZZERS)
  add_subdirectory(tests/fuzz)
endif()

include(cmake/Install.cmake)
