# A host program that knows nothing of ringkv, and two plugins that each contain a peer.
cmake_minimum_required(VERSION 4.4)
project(plugin LANGUAGES CXX)

if(NOT TARGET ringkv::ringkv)
  find_package(ringkv CONFIG REQUIRED)
endif()

add_executable(plugin_host host.cc)
target_link_libraries(plugin_host PRIVATE ${CMAKE_DL_LIBS})

foreach(library ringkv shared)
  add_library(plugin_${library} MODULE plugin.cc)
  target_link_libraries(plugin_${library} PRIVATE ringkv::${library})
  target_link_options(plugin_${library} PRIVATE LINKER:--no-undefined)
endforeach()
