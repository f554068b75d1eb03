# The toolchain of the preset arm64, from `tools/install-packages arm64`. Debian's cross GCC is too old, so clang compiles
# with the C++ library of GCC 16 and with Debian's libraries.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_CXX_COMPILER_TARGET aarch64-linux-gnu)
set(CMAKE_OBJCOPY aarch64-linux-gnu-objcopy CACHE FILEPATH "")
cmake_path(SET build NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../build)
set(CMAKE_SYSROOT ${build}/sysroot-arm64)
file(GLOB gcc_folder ${build}/gcc-arm64/lib/gcc/*/*)
if(NOT EXISTS ${CMAKE_SYSROOT} OR NOT gcc_folder)
  message(FATAL_ERROR "${CMAKE_SYSROOT} or ${build}/gcc-arm64 is missing; run tools/install-packages arm64")
endif()
set(CMAKE_CXX_FLAGS_INIT --gcc-install-dir=${gcc_folder})

set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)

set(CMAKE_EXE_LINKER_FLAGS_INIT -Wl,-z,max-page-size=65536)
