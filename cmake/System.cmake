# Stops at once on a system where ringkv can't work.
if(NOT CMAKE_SYSTEM_NAME STREQUAL Linux)
  message(FATAL_ERROR "ringkv runs only on Linux, and this is ${CMAKE_SYSTEM_NAME}. Use a Linux container or virtual machine.")
endif()

include(CheckCXXSymbolExists)
check_cxx_symbol_exists(__GLIBC__ features.h RINGKV_HAS_GLIBC)
if(NOT RINGKV_HAS_GLIBC)
  unset(RINGKV_HAS_GLIBC CACHE)  # Look again next time.
  message(FATAL_ERROR "ringkv needs the GNU C library, and this compiler uses another one, such as musl.")
endif()

if((CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
   OR (CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "ringkv needs GCC 16 or clang 22 or later, and ${CMAKE_CXX_COMPILER} has version "
    "${CMAKE_CXX_COMPILER_VERSION}. The variable CXX names another compiler for a new build folder.")
endif()
