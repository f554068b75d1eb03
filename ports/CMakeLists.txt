file(GLOB with_lua CONFIGURE_DEPENDS redis/scripts/lua_*.cc)
set(without_lua ${CMAKE_CURRENT_SOURCE_DIR}/redis/scripts/no_lua.cc)
ringkv_room(ports ARROWS client wire storage base EXCEPT ${with_lua} ${without_lua})
target_link_libraries(ringkv_ports PRIVATE nlohmann_json::nlohmann_json)
ringkv_embed(ringkv_ports embedded_openapi_file http/pages/openapi.json)
file(GLOB console_files CONFIGURE_DEPENDS ../console/*.html ../console/*.css ../console/*.js ../console/*.svg)
list(FILTER console_files EXCLUDE REGEX "/documents\\.js$")  # It has only types, which no browser loads.
ringkv_embed(ringkv_ports embedded_console_file ${console_files})

# The two implementations of lua_script.h are objects of their own. The libraries contain one of them, and a test links
# the one without Lua ahead of the static library.
function(ringkv_script_objects target)
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${ARGN})
  target_link_libraries(${target} PRIVATE ringkv_base)
  ringkv_reuse_headers(${target} ringkv_headers)
  ringkv_unity(${target})
endfunction()

ringkv_script_objects(ringkv_ports_without_lua ${without_lua})
if(RINGKV_LUA)
  ringkv_script_objects(ringkv_ports_with_lua ${with_lua})
  target_link_libraries(ringkv_ports_with_lua PRIVATE ringkv_lua_headers nlohmann_json::nlohmann_json)
  set_property(GLOBAL APPEND PROPERTY RINGKV_MODULES ringkv_ports_with_lua)
else()
  set_property(GLOBAL APPEND PROPERTY RINGKV_MODULES ringkv_ports_without_lua)
endif()
