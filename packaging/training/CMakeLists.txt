# tools/lib/profiled_build.sh runs this program. With the static library, its copies of inline functions would replace
# those of the library, and it would need a long link-time optimisation of its own.
add_executable(train_library train_library.cc)
target_link_libraries(train_library PRIVATE ringkv_shared)
