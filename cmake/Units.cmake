# Joins sources into translation units, so that a header is parsed and a template is compiled only a few times.
# A small unit holds one folder, and is quick to rebuild. Large units make a cold build short.
#
# CMake's own UNITY_BUILD writes absolute paths into the units, so ccache would never hit in another checkout. These
# units name their files from the root of the source tree, which must be on the target's include path.
include(${CMAKE_CURRENT_LIST_DIR}/LocalNames.cmake)

if(RINGKV_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # GCC takes every included file for a header, and warns of members whose type is in an unnamed namespace.
  add_compile_options(-Wno-subobject-linkage)
endif()

# The sub-folders of these only sort their files by subject, and share their parent's small unit.
set(RINGKV_WHOLE_FOLDERS "^(backup|ports/http|replication/coordinator|runtime|tools/kvctl)/(admin|files|format|keys|pages|reads|restore|text|tls)$")

# A source goes into the first large unit that has a matching pattern. Each target has its own units of these names.
# Puts and gets spend almost no time in the unit `cold`, so it gets RINGKV_LITTLE_OPTIMISATION.
set(RINGKV_LARGE_UNIT_NAMES cold io core main)
# These files run once for each key of a load, a dump or a restore, so they are not cold.
set(RINGKV_BULK_FILES "^(tools/kvctl/files/(loader|batch_loader|row_batch|load_input|index_fit|dump)|backup/restore/(restore_writer|selection))\\.cc$")
set(RINGKV_LARGE_UNIT_cold
  "^client/api/(admin|lock|mirror)/"
  "^backup/([a-z_]+\\.cc$|restore/|format/manifest\\.)" # The rest of format/ handles every line of a backup.
  "^client/api/json/json_(credentials|reports)\\."
  "^node/(monitoring|security|sharing)/"
  "^c_api/(backup_calls|bucket_calls|group_calls|lock_calls|log|peer_options|security_calls|settings|site_calls)\\."
  "^node/(admin_service|cluster_entry|cluster_health|compactions|health_check|host_security)\\."
  "^node/(closing_at_exit|db_options|ignored_options|open_ports|security_options|site_health|store_recovery)\\."
  "^ports/http/(admin/|pages/|keys/group_sample_route\\.)"
  "^replication/topology/"
  "^wire/client/(admin_codec|plan_message|wire_codec_reports)\\."
  "^tools/(common|kvctl|kvnode)/"
  "^tools/.*/(seed_)?flag[a-z_]*\\.cc$")
set(RINGKV_LARGE_UNIT_io "^(runtime|wire)/")
set(RINGKV_LARGE_UNIT_core "^(util|base|storage|gossip|replication)/")
set(RINGKV_LARGE_UNIT_main ".")

function(ringkv_unit_of file result)
  if(RINGKV_LARGE_UNITS AND file MATCHES "${RINGKV_BULK_FILES}")
    set(${result} main PARENT_SCOPE)
    return()
  elseif(RINGKV_LARGE_UNITS)
    foreach(name IN LISTS RINGKV_LARGE_UNIT_NAMES)
      foreach(pattern IN LISTS RINGKV_LARGE_UNIT_${name})
        if(file MATCHES "${pattern}")
          set(${result} ${name} PARENT_SCOPE)
          return()
        endif()
      endforeach()
    endforeach()
  endif()
  cmake_path(GET file PARENT_PATH folder)
  string(REGEX REPLACE ${RINGKV_WHOLE_FOLDERS} "\\1" folder ${folder})
  string(MAKE_C_IDENTIFIER ${folder} name)
  set(${result} ${name} PARENT_SCOPE)
endfunction()

# Returns the lines with which a unit includes the file. Macros keep its local names apart from those of other files.
function(ringkv_inclusion_of file result)
  set(path ${PROJECT_SOURCE_DIR}/${file})
  string(MAKE_C_IDENTIFIER ${file} own)
  set(before "")
  set(after "")
  foreach(name IN LISTS RINGKV_LOCAL_NAMES_${file})
    string(APPEND before "#define ${name} ${name}_in_${own}\n")
    string(APPEND after "#undef ${name}\n")
  endforeach()
  if(file MATCHES "_test\\.cc$")
    # A test defines nothing for other files, so all of it can move into a namespace of its own.
    file(STRINGS ${path} line REGEX "^namespace ringkv" LIMIT_COUNT 1)
    if(line MATCHES "ringkv[:a-z_]*")
      string(APPEND before "namespace ${CMAKE_MATCH_0}::${own} { using namespace ringkv; }\n"
        "#define ringkv ${CMAKE_MATCH_0}::${own}\n")
      string(APPEND after "#undef ringkv\n")
    endif()
  endif()
  if(before)
    # The file's headers come first, because the macros must not change them.
    file(STRINGS ${path} includes REGEX "^#include (<.*>|\".*\\.h\")")
    list(JOIN includes "\n" includes)
    string(PREPEND before "${includes}\n")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  endif()
  set(${result} "${before}#include \"${file}\"\n${after}" PARENT_SCOPE)
endfunction()

# ringkv_unity(TARGET [APART PATTERN]): replaces the target's sources by units. Call it after adding them.
# Files whose path matches PATTERN share no unit with the other files.
function(ringkv_unity target)
  cmake_parse_arguments(UNITY "" "APART" "" ${ARGN})
  # A parent project's CMAKE_UNITY_BUILD would join our units, whose local names clash.
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF)
  if(NOT RINGKV_UNITY_BUILD)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  set(units "")
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    ringkv_unit_of(${source} unit)
    if(UNITY_APART AND source MATCHES "${UNITY_APART}")
      string(APPEND unit _apart)
    endif()
    if(NOT unit IN_LIST units)
      list(APPEND units ${unit})
      set(text_of_${unit} "")
    endif()
    ringkv_inclusion_of(${source} lines)
    string(APPEND text_of_${unit} "${lines}")
  endforeach()

  set(folder ${CMAKE_CURRENT_BINARY_DIR}/unity/${target})
  if("cold" IN_LIST units)
    # The linker keeps the first copy of an inline function, which should be an optimised one.
    list(REMOVE_ITEM units cold)
    list(APPEND units cold)
    set_source_files_properties(${folder}/cold.cc PROPERTIES COMPILE_OPTIONS "${RINGKV_LITTLE_OPTIMISATION}")
  endif()
  set_property(TARGET ${target} PROPERTY SOURCES "")
  foreach(unit IN LISTS units)
    file(CONFIGURE OUTPUT ${folder}/${unit}.cc CONTENT "${text_of_${unit}}" @ONLY)
    target_sources(${target} PRIVATE ${folder}/${unit}.cc)
  endforeach()
endfunction()

# ringkv_link_first(LIBRARY OBJECTS): a program of this build that uses the static LIBRARY is linked with the optimised
# OBJECTS ahead of its own. Its unoptimised copies of inline functions would otherwise slow down the library too.
function(ringkv_link_first library objects)
  if(RINGKV_QUICK_BUILD)
    target_link_options(${library} INTERFACE "$<BUILD_INTERFACE:$<FILTER:${objects},EXCLUDE,/cold\\.cc\\.o$>>")
  endif()
endfunction()
