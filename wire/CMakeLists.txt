ringkv_room(wire HEADERS ringkv_replication_headers ARROWS gossip replication storage base)

# NAME.proto -> <build>/generated/wire/NAME.pb.{h,cc}, included as "wire/NAME.pb.h" and never checked for our warnings.
set(generated ${PROJECT_BINARY_DIR}/generated)
foreach(name client/wire peer/peer_wire)
  add_custom_command(
    OUTPUT ${generated}/wire/${name}.pb.cc ${generated}/wire/${name}.pb.h
    COMMAND ${CMAKE_COMMAND} -E make_directory ${generated}/wire
    COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --cpp_out=${generated} wire/${name}.proto
    DEPENDS ${name}.proto VERBATIM)
  target_sources(ringkv_wire PRIVATE ${generated}/wire/${name}.pb.cc ${generated}/wire/${name}.pb.h)
  set_source_files_properties(${generated}/wire/${name}.pb.cc PROPERTIES COMPILE_OPTIONS -w)
endforeach()
target_include_directories(ringkv_wire SYSTEM PRIVATE ${generated})
target_link_libraries(ringkv_wire PRIVATE protobuf::libprotobuf Boost::headers)
