# kvnode_static, kvctl_static and kvbench_static: the programs of tools/release, which load no shared library.
# They are linked into static/ from the objects of the ordinary programs, and need Debian's static archives.

# Debian has no archive of spdlog or fmt, but their headers contain the whole code.
add_library(ringkv_static_support OBJECT isolation.cc spdlog_library.cc)
target_compile_definitions(ringkv_static_support PRIVATE SPDLOG_COMPILED_LIB SPDLOG_FMT_EXTERNAL)
# Link-time optimisation would not know that the linker redirects calls to the wrappers in isolation.cc.
set_target_properties(ringkv_static_support PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)

# These are names and not imported targets, because the targets would bring their shared libraries.
set(archives -lprotobuf -lssl -lcrypto -lz -lzstd)
if(RINGKV_LUA)
  list(APPEND archives -llua5.1)
endif()
# Static constructors would keep most of RocksDB in a program that never calls it. So only kvnode gets these archives,
# and the other programs need the preset dist, in which the linker can drop the code that refers to them.
set(node_archives -lrocksdb -lgflags -lsnappy -lbz2 -llz4)

# A libstdc++ that was built for an older glibc, as conda-forge's is, refers to these weakly. The linker would leave them null.
set(weakly_used cond_broadcast cond_destroy cond_signal cond_wait create detach getspecific join key_create key_delete
  mutex_lock mutex_unlock once rwlock_rdlock rwlock_unlock rwlock_wrlock setspecific)
list(TRANSFORM weakly_used PREPEND LINKER:--undefined=pthread_)

# After a static libstdc++, GCC would switch the linker to shared libraries.
get_directory_property(link_options LINK_OPTIONS)
list(REMOVE_ITEM link_options -static-libstdc++)
set_directory_properties(PROPERTIES LINK_OPTIONS "${link_options}")

# CMake's own --dependency-file would replace ours.
set(CMAKE_LINK_DEPENDS_USE_LINKER OFF)

# ringkv_static_program(NAME [LIBRARY …] [ARCHIVES ARCHIVE …]): only this program needs the LIBRARYs. Its part of
# libringkv needs the ARCHIVEs.
function(ringkv_static_program name)
  cmake_parse_arguments(OWN "" "" ARCHIVES ${ARGN})
  set(target ${name}_static)
  add_executable(${target} $<TARGET_OBJECTS:${name}> $<TARGET_OBJECTS:ringkv_static_support>)
  set_target_properties(${target} PROPERTIES
    OUTPUT_NAME ${name} RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/static LINKER_LANGUAGE CXX)
  target_link_libraries(${target} PRIVATE
    $<TARGET_FILE:ringkv_${name}> ${OWN_UNPARSED_ARGUMENTS} $<TARGET_FILE:ringkv_command_line> $<TARGET_FILE:ringkv>
    ${OWN_ARCHIVES} ${archives})
  add_dependencies(${target} ${name})
  # tools/release reads the list of inputs to find the licences.
  # lld would link glibc's mallopt in spite of --wrap, and with it a second malloc.
  target_link_options(${target} PRIVATE -fuse-ld=bfd -static-pie LINKER:-z,relro,-z,now LINKER:--gc-sections ${weakly_used}
    LINKER:--wrap=dlopen,--wrap=mallopt,--wrap=malloc_info
    LINKER:--dependency-file=${PROJECT_BINARY_DIR}/static/${name}.inputs)
endfunction()

# kvctl needs only ICU's converters, which are a sixth of its data. The archive's only section is a package for icupkg.
cmake_path(REPLACE_EXTENSION ICU_DATA_LIBRARY_RELEASE .a OUTPUT_VARIABLE icu_data)
set(icu_converters ${CMAKE_CURRENT_BINARY_DIR}/libicu_converters.a)
set(unused_icu_data ${CMAKE_CURRENT_SOURCE_DIR}/unused_icu_data.txt)
add_custom_command(OUTPUT ${icu_converters} DEPENDS ${icu_data} ${unused_icu_data} VERBATIM
  COMMAND ${CMAKE_OBJCOPY} --dump-section .rodata=all.dat ${icu_data} ${icu_converters}
  COMMAND ${ICU_ICUPKG_EXECUTABLE} --auto_toc_prefix --remove ${unused_icu_data} all.dat converters.dat
  COMMAND ${CMAKE_OBJCOPY} --update-section .rodata=converters.dat ${icu_converters})

ringkv_static_program(kvnode ${RINGKV_JEMALLOC} ARCHIVES ${node_archives})
ringkv_static_program(kvctl $<TARGET_FILE:ringkv_formats> -lcsv -licuuc ${icu_converters})
target_sources(kvctl_static PRIVATE ${icu_converters})
ringkv_static_program(kvbench ${RINGKV_JEMALLOC})
