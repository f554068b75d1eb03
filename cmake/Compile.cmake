# Precompiled headers that targets share. They don't pay for large units, which parse each header only a few times.
# Without units, nothing would rename the local names that these headers declare too (LocalNames.cmake).
if(RINGKV_LARGE_UNITS OR NOT RINGKV_UNITY_BUILD)
  set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)
endif()

# ringkv_precompiled_headers(TARGET [HEADER …]): a target that only precompiles the usual standard headers and these.
# Others use it by ringkv_reuse_headers(… TARGET), and must be compiled with the same options.
function(ringkv_precompiled_headers target)
  file(CONFIGURE OUTPUT ${target}.cc CONTENT "")
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${target}.cc)
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include)
  target_precompile_headers(${target} PRIVATE <algorithm> <chrono> <deque> <functional> <map> <memory> <optional> <set>
    <string> <unordered_map> <variant> <vector> ${ARGN})
endfunction()

# CMake warns of each target that reuses headers which are not precompiled.
function(ringkv_reuse_headers target headers)
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM ${headers})
  endif()
endfunction()

ringkv_precompiled_headers(ringkv_headers)
# Parsing these costs each unit of a module seconds.
set(RINGKV_REPLICATION_HEADERS <base/text.h> <replication/protocol/messages.h>
  <replication/protocol/ring_view.h> <storage/record_store.h>)
set(RINGKV_NODE_HEADERS <node/data_plane/life.h> <node/membership/cluster_member.h> <ports/doors.h>)
ringkv_precompiled_headers(ringkv_replication_headers ${RINGKV_REPLICATION_HEADERS})
ringkv_precompiled_headers(ringkv_node_headers ${RINGKV_NODE_HEADERS})
