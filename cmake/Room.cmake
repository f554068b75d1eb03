# ringkv_room(NAME ARROWS … [APART …] [EXCEPT …]): a module is an object library of all sources below its folder, EXCEPT
# the given ones. ARROWS are the modules that it may include; tests/layering_test.cc checks them too, since include
# paths alone don't stop a reversed arrow. APART: see ringkv_unity. HEADERS names a target of ringkv_precompiled_headers.
function(ringkv_room name)
  cmake_parse_arguments(ROOM "" "HEADERS" "ARROWS;APART;EXCEPT" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
  list(REMOVE_ITEM sources ${ROOM_EXCEPT})
  add_library(ringkv_${name} OBJECT EXCLUDE_FROM_ALL ${sources})
  set_property(GLOBAL APPEND PROPERTY RINGKV_MODULES ringkv_${name})
  target_include_directories(ringkv_${name} PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include)
  if(NOT ROOM_HEADERS)
    set(ROOM_HEADERS ringkv_headers)
  endif()
  target_precompile_headers(ringkv_${name} REUSE_FROM ${ROOM_HEADERS})
  ringkv_unity(ringkv_${name} APART ${ROOM_APART})
  foreach(arrow IN LISTS ROOM_ARROWS)
    target_link_libraries(ringkv_${name} PUBLIC ringkv_${arrow})
  endforeach()
endfunction()
