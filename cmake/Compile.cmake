# What keeps the build short: one translation unit for each folder, and precompiled headers that targets share.
option(RINGKV_UNITY_BUILD "Compile the files of each folder as one translation unit" ON)

if(RINGKV_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # GCC takes every included file for a header, and warns of members whose type is in an unnamed namespace.
  add_compile_options(-Wno-subobject-linkage)
endif()

# For code whose speed doesn't matter: flags, reports and tests. Without any optimisation, the linker could choose a
# slow copy of an inline function that the library uses too.
set(RINGKV_LITTLE_OPTIMISATION -O1)
set(RINGKV_COLD_FOLDERS
  "^(client/(backup|api/admin)|node/(monitoring|security)|replication/topology|tools/(kvctl|ringlab))(/|$)")
# The sub-folders of these only sort their files by subject, and are compiled with them.
set(RINGKV_WHOLE_FOLDERS "^(client/backup|replication/coordinator|runtime|tools/kvctl)/(format|restore|reads|tls|files|text)$")

# ringkv_unity(TARGET [APART FILE …]): compiles the target's sources folder by folder. Call it after adding them.
#
# Files of one folder then share their unnamed namespace. If two of them define the same name, rename one, or list
# the file after APART, which compiles it alone.
#
# Files that can hold a planted fault get a second unit in their folder. The linker takes a library's objects whole, so it can
# only replace these files (Plants.cmake) if no other code is in their object.
#
# CMake's own UNITY_BUILD writes absolute paths into the units, so ccache would never hit in another checkout. These
# units name their files from the root of the source tree, which must be on the target's include path.
function(ringkv_unity target)
  cmake_parse_arguments(UNITY "" "" "APART" ${ARGN})
  # A parent project's CMAKE_UNITY_BUILD would join the units of different folders, whose local names clash.
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF)
  get_target_property(sources ${target} SOURCES)
  set(groups "")
  set(compiled "")
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${source} generated)
    cmake_path(RELATIVE_PATH source OUTPUT_VARIABLE here)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE from_root)
    if(generated OR here IN_LIST UNITY_APART)
      list(REMOVE_ITEM UNITY_APART ${here})
      list(APPEND compiled ${source})
      continue()
    endif()
    cmake_path(GET from_root PARENT_PATH folder)
    string(REGEX REPLACE ${RINGKV_WHOLE_FOLDERS} "\\1" folder ${folder})
    string(MAKE_C_IDENTIFIER ${folder} group)
    if(from_root IN_LIST RINGKV_PLANTED_SOURCES)
      string(APPEND group _planted)
    endif()
    set(folder_of_${group} ${folder})
    if(NOT group IN_LIST groups)
      list(APPEND groups ${group})
      set(includes_of_${group} "")
    endif()
    string(APPEND includes_of_${group} "#include \"${from_root}\"\n")
  endforeach()
  if(UNITY_APART)
    message(FATAL_ERROR "${target} has no source ${UNITY_APART}")
  endif()
  if(RINGKV_UNITY_BUILD)
    foreach(group IN LISTS groups)
      set(unit ${CMAKE_CURRENT_BINARY_DIR}/unity/${target}/${group}.cc)
      file(CONFIGURE OUTPUT ${unit} CONTENT "${includes_of_${group}}" @ONLY)
      list(APPEND compiled ${unit})
      if(PROJECT_IS_TOP_LEVEL AND folder_of_${group} MATCHES ${RINGKV_COLD_FOLDERS})
        set_source_files_properties(${unit} PROPERTIES COMPILE_OPTIONS ${RINGKV_LITTLE_OPTIMISATION})
        # GCC 13 and later refuse a precompiled header of another optimisation level.
        if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13)
          set_source_files_properties(${unit} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
        endif()
      endif()
    endforeach()
    set_property(TARGET ${target} PROPERTY SOURCES ${compiled})
  endif()
endfunction()

# ringkv_precompiled_headers(TARGET [HEADER …]): a target that only precompiles the usual standard headers and these.
# Others use it by target_precompile_headers(… REUSE_FROM TARGET), and must be compiled with the same options.
function(ringkv_precompiled_headers target)
  file(CONFIGURE OUTPUT ${target}.cc CONTENT "")
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${target}.cc)
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include)
  target_precompile_headers(${target} PRIVATE <algorithm> <chrono> <deque> <functional> <map> <memory> <optional> <set>
    <string> <unordered_map> <variant> <vector> ${ARGN})
endfunction()

ringkv_precompiled_headers(ringkv_headers)
# Parsing these costs each unit of a module seconds. None of them may include base/plants.h.
set(RINGKV_REPLICATION_HEADERS <base/text.h> <replication/protocol/messages.h>
  <replication/protocol/ring_view.h> <storage/record_store.h>)
set(RINGKV_NODE_HEADERS <node/data_plane/life.h> <node/membership/cluster_member.h> <node/doors/doors.h>)
ringkv_precompiled_headers(ringkv_replication_headers ${RINGKV_REPLICATION_HEADERS})
ringkv_precompiled_headers(ringkv_node_headers ${RINGKV_NODE_HEADERS})
