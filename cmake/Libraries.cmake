# The static and the shared library. Both are linked from the same objects.
get_property(modules GLOBAL PROPERTY RINGKV_MODULES)
if(RINGKV_LARGE_UNITS)
  get_property(sources GLOBAL PROPERTY RINGKV_LARGE_SOURCES)
  if(RINGKV_QUICK_BUILD)
    # This also puts the unit `main` first in the archive, so that a linker takes the other optimised units before `cold`.
    list(PREPEND sources ${CMAKE_CURRENT_LIST_DIR}/optimised_strings.cc)
  endif()
  add_library(ringkv_units OBJECT EXCLUDE_FROM_ALL ${sources})
  ringkv_unity(ringkv_units)
  target_include_directories(ringkv_units SYSTEM PRIVATE ${PROJECT_BINARY_DIR}/generated ${RINGKV_XXHASH_INCLUDE_DIR})
  target_link_libraries(ringkv_units PRIVATE ringkv_wire ringkv::dependencies Boost::headers nlohmann_json::nlohmann_json)
  list(PREPEND modules ringkv_units)
endif()
list(TRANSFORM modules REPLACE ".+" "$<TARGET_OBJECTS:\\0>" OUTPUT_VARIABLE objects)

add_library(ringkv STATIC ${objects})
target_link_libraries(ringkv PUBLIC ringkv::dependencies)
# The linker may give the library a program's own copy of an inline wait.
target_compile_definitions(ringkv INTERFACE ${RINGKV_STEADY_WAITS})
ringkv_link_first(ringkv "$<TARGET_OBJECTS:ringkv_units>;$<TARGET_OBJECTS:ringkv_wire>")

add_library(ringkv_shared SHARED ${objects})
target_link_libraries(ringkv_shared PRIVATE ringkv::shared_dependencies)
if(RINGKV_LUA)
  target_link_libraries(ringkv PRIVATE ringkv::lua)
  target_link_libraries(ringkv_shared PRIVATE ringkv_private_lua)
endif()
# SOVERSION stays 0 for the C API. The C++ symbols have a version of their own, in exported_symbols.map.
set_target_properties(ringkv_shared PROPERTIES
  OUTPUT_NAME ringkv EXPORT_NAME shared VERSION ${PROJECT_VERSION} SOVERSION 0
  INSTALL_RPATH_USE_LINK_PATH ON LINK_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/exported_symbols.map)
# nodelete: the library's exit handler and RocksDB's threads outlive every Db, so dlclose must not unload the code.
target_link_options(ringkv_shared PRIVATE
  "LINKER:--version-script=${CMAKE_CURRENT_LIST_DIR}/exported_symbols.map" LINKER:-z,nodelete LINKER:--as-needed)
if(NOT RINGKV_SANITIZE)
  target_link_options(ringkv_shared PRIVATE LINKER:--no-undefined)
endif()

foreach(library ringkv ringkv_shared)
  target_include_directories(${library} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>)
  target_compile_features(${library} PUBLIC $<INSTALL_INTERFACE:cxx_std_20>)
  if(RINGKV_CONSUMER_HAS_CXX)
    target_compile_features(${library} PUBLIC $<BUILD_INTERFACE:cxx_std_20>)
  endif()
  # A parent project builds only the one that it links.
  if(NOT RINGKV_INSTALL)
    set_target_properties(${library} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endforeach()

add_library(ringkv::shared ALIAS ringkv_shared)
# A project without C++ could not link the static library, which needs the C++ runtime.
if(NOT PROJECT_IS_TOP_LEVEL AND NOT RINGKV_BUILD_TOOLS AND (BUILD_SHARED_LIBS OR NOT RINGKV_CONSUMER_HAS_CXX))
  add_library(ringkv::ringkv ALIAS ringkv_shared)
else()
  add_library(ringkv::ringkv ALIAS ringkv)
endif()
