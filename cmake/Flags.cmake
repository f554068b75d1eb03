# Compiler settings. They apply to ringkv's own directories, and never to a parent project.
# The public headers need only C++20 (Libraries.cmake).
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
# The public headers make their own declarations visible, with a pragma.
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)

# A parent project chooses its own output folders, optimisation and compiler cache.
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
  set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 -fno-omit-frame-pointer -DNDEBUG")
  if(RINGKV_QUICK_BUILD)
    set(CMAKE_CXX_FLAGS_RELEASE "-O1 -fno-omit-frame-pointer -DNDEBUG")
  endif()
  set(CMAKE_CXX_FLAGS_DEBUG "-O1 -g1 -fno-omit-frame-pointer")
  find_program(CCACHE ccache)
endif()

# This option is added for code whose speed doesn't matter, such as flags, reports and tests.
set(RINGKV_LITTLE_OPTIMISATION "")
if(RINGKV_QUICK_BUILD)
  set(RINGKV_LITTLE_OPTIMISATION -O0)
endif()
# A libstdc++ that was built for an older glibc, as conda-forge's is, would time its waits by the wall clock. A step of that
# clock would then stretch every timeout.
set(RINGKV_STEADY_WAITS _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
add_compile_definitions(${RINGKV_STEADY_WAITS})
if(RINGKV_PLANTS)
  add_compile_definitions(RINGKV_PLANTS)
endif()

if(PROJECT_IS_TOP_LEVEL AND CCACHE)
  # The first three settings let precompiled headers and several checkouts share one cache. DEPEND: by default ccache
  # looks at preprocessed text, and gives an old precompiled header when only a comment has changed; GCC then takes the
  # header with the new comment for another file, in spite of "#pragma once". NAMESPACE keeps such entries away.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env
      CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=true
      CCACHE_DEPEND=true CCACHE_NAMESPACE=ringkv ${CCACHE})
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    add_compile_options(-fpch-preprocess)
  else()
    add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  endif()
endif()

# lld links much faster than the default linker, but can't do GCC's link-time optimisation. The presets ask for it.
if(RINGKV_FAST_LINKER AND NOT RINGKV_PROFILE)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=lld RINGKV_HAS_LLD)
  if(RINGKV_HAS_LLD)
    add_link_options(-fuse-ld=lld)
  endif()
endif()

if(RINGKV_STATIC_RUNTIME)
  add_link_options(-static-libstdc++)
endif()

# Position-independent code must not keep the compiler from inlining within a file: nobody replaces our functions.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fno-semantic-interposition>)
# A large unit holds both the client and the node. A linker with --gc-sections can then still leave out the node.
if(RINGKV_LARGE_UNITS AND CMAKE_BUILD_TYPE STREQUAL Release AND NOT RINGKV_QUICK_BUILD AND NOT RINGKV_PROFILE)
  add_compile_options(-ffunction-sections -fdata-sections)
  # Otherwise GCC pools the addresses of virtual tables in one section, and that would keep the node.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fno-tree-slp-vectorize>)
endif()
# Nodes on different processors must compute the same results. By default, arm64 has an unsigned char, and rounds
# a * b + c only once. -Wpsabi reports differences from GCC 9, which can't compile ringkv.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)
endif()
# A field that a designated initializer leaves out has its default; GCC warns of it nevertheless.
add_compile_options(-Wall -Wextra -Wpedantic -Wno-missing-field-initializers)
add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wthread-safety>)
# Clang also reports what the templates of Boost 1.81 use. GCC checks our own code.
add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-deprecated-declarations>)
if(RINGKV_WERROR)
  add_compile_options(-Werror)
endif()
if(RINGKV_SANITIZE)
  add_compile_options(-fsanitize=${RINGKV_SANITIZE} -fno-sanitize-recover=all)
  string(REPLACE ",fuzzer-no-link" "" link_sanitizers "${RINGKV_SANITIZE}")
  add_link_options(-fsanitize=${link_sanitizers})
  # The undefined-behaviour checks add millions of pointers, which a position-independent program relocates at each start.
  add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # GCC says these of right code that a sanitizer has rewritten; release builds keep them. -Wtsan is about fences
    # that Asio doesn't need for order.
    add_compile_options(-Wno-maybe-uninitialized -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread
      -Wno-restrict -Wno-tsan)
  endif()
endif()

# tools/lib/profiled_build.sh builds twice in one folder, so the second build finds each profile beside its object.
if(RINGKV_PROFILE STREQUAL generate)
  add_compile_options(-fprofile-generate)
  add_link_options(-fprofile-generate)
elseif(RINGKV_PROFILE STREQUAL use)
  # Threads race for the counters, which needs the correction. Code that the training did not run is optimised as usual.
  add_compile_options(-fprofile-use -fprofile-correction -fprofile-partial-training -Wno-missing-profile)
  set(CMAKE_INTERPROCEDURAL_OPTIMIZATION ON)
elseif(RINGKV_PROFILE)
  message(FATAL_ERROR "RINGKV_PROFILE is '${RINGKV_PROFILE}', but must be generate, use or empty")
endif()
