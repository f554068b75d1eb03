find_package(CLI11 2.1 REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

# Everything but the mains, so that tests can link it. CLI11, nlohmann-json and toml++ are slow to compile: few files
# meet each.
file(GLOB common CONFIGURE_DEPENDS common/*.cc)
list(FILTER common EXCLUDE REGEX "/allocator\\.cc$")
add_library(ringkv_command_line STATIC ${common})
target_include_directories(ringkv_command_line PUBLIC $<BUILD_INTERFACE:${CMAKE_SOURCE_DIR}>)
target_link_libraries(ringkv_command_line PUBLIC ringkv $<BUILD_INTERFACE:CLI11::CLI11>)
file(GLOB parts CONFIGURE_DEPENDS kvctl/*.cc kvnode/*.cc kvbench/*.cc kvbench/compare/*.cc)
list(FILTER parts EXCLUDE REGEX "/main\\.cc$")
add_library(ringkv_tools STATIC ${parts})
ringkv_precompile(ringkv_tools <ringkv/admin.h>)
target_link_libraries(ringkv_tools PUBLIC ringkv_command_line nlohmann_json::nlohmann_json)

add_executable(kvnode kvnode.cc)
add_executable(kvctl kvctl/main.cc)
add_executable(kvbench kvbench/main.cc)
foreach(tool kvnode kvctl kvbench)
  target_link_libraries(${tool} PRIVATE ringkv_tools)
endforeach()
install(TARGETS kvnode kvctl kvbench)

# The simulator stands on the cores, not on the public face. Users link it to run workloads of their own:
# include/ringkv/simulation.h.
file(GLOB_RECURSE simulation CONFIGURE_DEPENDS simulation/*.cc)
add_library(ringkv_simulation STATIC ${simulation})
ringkv_precompile(ringkv_simulation <replication/protocol/messages.h>)
add_library(ringkv::simulation ALIAS ringkv_simulation)
target_include_directories(ringkv_simulation PUBLIC $<BUILD_INTERFACE:${CMAKE_SOURCE_DIR}>)
target_link_libraries(ringkv_simulation PUBLIC ringkv INTERFACE $<LINK_ONLY:ringkv_command_line>)
set_target_properties(ringkv_simulation PROPERTIES EXPORT_NAME simulation)
set_target_properties(ringkv_command_line PROPERTIES EXPORT_NAME command_line)
add_executable(kvsim kvsim.cc)
target_link_libraries(kvsim PRIVATE ringkv_planted ringkv_simulation)
install(TARGETS kvsim)

# Who embeds ringkv chooses an allocator himself. Sanitizers have their own.
function(ringkv_use_jemalloc tool)
  if(NOT RINGKV_SANITIZE)
    # Static where there is an archive: a put calls it some hundred times.
    find_library(JEMALLOC_ARCHIVE NAMES jemalloc_pic jemalloc REQUIRED)
    target_sources(${tool} PRIVATE ${CMAKE_SOURCE_DIR}/tools/common/allocator.cc)
    target_link_libraries(${tool} PRIVATE ${JEMALLOC_ARCHIVE})
  endif()
endfunction()
foreach(tool kvnode kvbench kvsim)
  ringkv_use_jemalloc(${tool})
endforeach()

# The placement laboratory stands on the ring code itself, not on the public face.
file(GLOB laboratory CONFIGURE_DEPENDS ringlab/*.cc ringlab/schemes/*.cc)
list(FILTER laboratory EXCLUDE REGEX "/main\\.cc$")
add_library(ringkv_ringlab STATIC ${laboratory})
ringkv_precompile(ringkv_ringlab)
target_link_libraries(ringkv_ringlab PUBLIC ringkv_tools OpenSSL::Crypto)
add_executable(ringlab ringlab/main.cc)
target_link_libraries(ringlab PRIVATE ringkv_ringlab)
install(TARGETS ringlab)
