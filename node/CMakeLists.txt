ringkv_room(node ARROWS gossip replication storage base)
target_precompile_headers(ringkv_node PRIVATE <replication/messages.h>)

# NAME.proto -> <build>/generated/node/NAME.pb.{h,cc}, included as "node/NAME.pb.h" and never checked for our warnings.
set(generated ${CMAKE_BINARY_DIR}/generated)
foreach(name wire peer_wire)
  add_custom_command(
    OUTPUT ${generated}/node/${name}.pb.cc ${generated}/node/${name}.pb.h
    COMMAND ${CMAKE_COMMAND} -E make_directory ${generated}/node
    COMMAND protobuf::protoc --proto_path=${CMAKE_SOURCE_DIR} --cpp_out=${generated} node/${name}.proto
    DEPENDS ${name}.proto VERBATIM)
  target_sources(ringkv_node PRIVATE ${generated}/node/${name}.pb.cc ${generated}/node/${name}.pb.h)
  set_source_files_properties(${generated}/node/${name}.pb.cc PROPERTIES COMPILE_OPTIONS -w)
endforeach()
target_include_directories(ringkv_node SYSTEM PRIVATE ${generated})
target_link_libraries(ringkv_node PRIVATE protobuf::libprotobuf spdlog::spdlog)
