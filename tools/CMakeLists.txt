find_package(CLI11 2.1 REQUIRED)
find_package(ICU REQUIRED COMPONENTS uc data)
find_path(RINGKV_TOML_INCLUDE_DIR toml++/toml.h REQUIRED)

# ringkv_tool(NAME MAIN [APART PATTERN]): the program NAME, and the library ringkv_NAME of the other sources below its folder.
function(ringkv_tool name main)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${name}/*.cc)
  list(REMOVE_ITEM sources ${main})
  add_library(ringkv_${name} STATIC ${sources})
  target_link_libraries(ringkv_${name} PUBLIC ringkv_command_line nlohmann_json::nlohmann_json)
  ringkv_reuse_headers(ringkv_${name} ringkv_headers)
  ringkv_unity(ringkv_${name} ${ARGN})
  ringkv_link_first(ringkv_${name} $<TARGET_OBJECTS:ringkv_${name}>)

  add_executable(${name} ${main})
  target_link_libraries(${name} PRIVATE ringkv_${name})
endfunction()

# Ninja starts the targets in this order, and kvctl takes longest.
ringkv_tool(kvctl kvctl/main.cc)
target_link_libraries(ringkv_kvctl PUBLIC ringkv_formats PRIVATE OpenSSL::SSL)

# Everything but the mains, so that tests can link it. CLI11, nlohmann-json and toml++ are slow to compile: few files
# meet each.
file(GLOB common CONFIGURE_DEPENDS common/*.cc)
list(FILTER common EXCLUDE REGEX "/allocator\\.cc$")
add_library(ringkv_command_line STATIC ${common})
target_include_directories(ringkv_command_line PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_link_libraries(ringkv_command_line PUBLIC ringkv $<BUILD_INTERFACE:CLI11::CLI11>)
ringkv_unity(ringkv_command_line)

# The files that kvctl loads and dumps. Without libcsv, kvctl can't load CSV or TSV.
file(GLOB formats CONFIGURE_DEPENDS formats/*.cc)
add_library(ringkv_formats STATIC ${formats})
target_link_libraries(ringkv_formats PUBLIC ringkv_command_line PRIVATE nlohmann_json::nlohmann_json ICU::uc ICU::data)
ringkv_reuse_headers(ringkv_formats ringkv_headers)
ringkv_unity(ringkv_formats)
ringkv_link_first(ringkv_formats $<TARGET_OBJECTS:ringkv_formats>)
# The compiler is asked, because find_path could offer the system's headers to a toolchain that has its own.
include(CheckCXXSymbolExists)
block()
  set(CMAKE_REQUIRED_LIBRARIES csv)
  check_cxx_symbol_exists(csv_init csv.h RINGKV_HAS_LIBCSV)
endblock()
if(RINGKV_HAS_LIBCSV)
  target_compile_definitions(ringkv_formats PRIVATE RINGKV_HAS_LIBCSV=1)
  target_link_libraries(ringkv_formats PRIVATE csv)
else()
  message(STATUS "libcsv was not found, so kvctl will not load CSV or TSV")
  unset(RINGKV_HAS_LIBCSV CACHE)  # Look again next time.
endif()

ringkv_tool(kvnode kvnode.cc)
target_include_directories(ringkv_kvnode SYSTEM PRIVATE ${RINGKV_TOML_INCLUDE_DIR})
ringkv_tool(kvbench kvbench/main.cc)

# The simulator stands on the cores, not on the public face. Users link it to run workloads of their own:
# include/ringkv/simulation.h.
file(GLOB_RECURSE simulation CONFIGURE_DEPENDS simulation/*.cc)
add_library(ringkv_simulation STATIC ${simulation})
ringkv_reuse_headers(ringkv_simulation ringkv_node_headers)
ringkv_unity(ringkv_simulation)
ringkv_link_first(ringkv_simulation $<TARGET_OBJECTS:ringkv_simulation>)
add_library(ringkv::simulation ALIAS ringkv_simulation)
target_include_directories(ringkv_simulation PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_link_libraries(ringkv_simulation PUBLIC ringkv INTERFACE $<LINK_ONLY:ringkv_command_line>)
set_target_properties(ringkv_simulation PROPERTIES EXPORT_NAME simulation)
set_target_properties(ringkv_command_line PROPERTIES EXPORT_NAME command_line)
add_executable(kvsim kvsim.cc)
target_link_libraries(kvsim PRIVATE ringkv_simulation)

# Our own programs use jemalloc. A program that embeds ringkv chooses its own allocator, and sanitizers bring theirs.
# An archive is preferred, because a put calls the allocator some hundred times.
find_library(JEMALLOC_ARCHIVE NAMES jemalloc_pic jemalloc)
set(jemalloc_symbols "")
if(JEMALLOC_ARCHIVE)
  execute_process(COMMAND ${CMAKE_NM} --defined-only ${JEMALLOC_ARCHIVE} OUTPUT_VARIABLE jemalloc_symbols ERROR_QUIET)
  execute_process(COMMAND ${CMAKE_NM} --defined-only --dynamic ${JEMALLOC_ARCHIVE} OUTPUT_VARIABLE dynamic ERROR_QUIET)
  string(APPEND jemalloc_symbols "${dynamic}")
endif()
# Some builds of jemalloc replace free() but not aligned_alloc(), which Asio uses. The program would then crash.
if(jemalloc_symbols MATCHES " aligned_alloc\n")
  set(RINGKV_JEMALLOC ${JEMALLOC_ARCHIVE} CACHE INTERNAL "")
else()
  message(STATUS "No jemalloc with aligned_alloc was found, so the programs use the C library's allocator")
  set(RINGKV_JEMALLOC "" CACHE INTERNAL "")
endif()

function(ringkv_use_jemalloc tool)
  if(RINGKV_JEMALLOC AND NOT RINGKV_SANITIZE)
    target_sources(${tool} PRIVATE ${PROJECT_SOURCE_DIR}/tools/common/allocator.cc)
    target_link_libraries(${tool} PRIVATE ${RINGKV_JEMALLOC})
  endif()
endfunction()
foreach(tool kvnode kvbench kvsim)
  ringkv_use_jemalloc(${tool})
endforeach()

# The placement laboratory stands on the ring code itself, not on the public face.
# Two of its files have a local function `charts`, which is also the name of a field.
ringkv_tool(ringlab ringlab/main.cc APART "/spread\\.cc$")
target_link_libraries(ringkv_ringlab PUBLIC OpenSSL::Crypto)

if(RINGKV_INSTALL)
  set_target_properties(kvnode kvctl kvbench kvsim ringlab PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
  install(TARGETS kvnode kvctl COMPONENT programs)
  # The quickstart doesn't build these.
  install(TARGETS kvbench kvsim ringlab OPTIONAL COMPONENT programs)
  foreach(tool kvbench kvsim ringlab)
    install(CODE "if(NOT EXISTS \"$<TARGET_FILE:${tool}>\")
      message(STATUS \"Left out, because it was not built: ${tool}\")
    endif()" COMPONENT programs)
  endforeach()
endif()
