# ringkv_precompile(TARGET [HEADER …]): the usual standard headers, and these, are read once for all of its files.
function(ringkv_precompile target)
  target_precompile_headers(${target} PRIVATE <algorithm> <chrono> <deque> <functional> <map> <memory> <optional> <set>
    <string> <unordered_map> <variant> <vector> ${ARGN})
endfunction()

# ringkv_room(NAME ARROWS …): a room is an object library of all sources below its folder. ARROWS are the rooms that it may
# include; tests/layering_test.cc checks them too, since include paths alone don't stop a reversed arrow.
function(ringkv_room name)
  cmake_parse_arguments(ROOM "" "" "ARROWS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
  add_library(ringkv_${name} OBJECT ${sources})
  target_include_directories(ringkv_${name} PUBLIC ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/include)
  ringkv_precompile(ringkv_${name})
  foreach(arrow IN LISTS ROOM_ARROWS)
    target_link_libraries(ringkv_${name} PUBLIC ringkv_${arrow})
  endforeach()
endfunction()
