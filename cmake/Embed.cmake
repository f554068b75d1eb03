# ringkv_embed(TARGET FUNCTION FILE …): compiles text files into a target as byte strings. It adds a source that defines
#
#   namespace ringkv { std::string_view FUNCTION(std::string_view name); }
#
# which returns the bytes of the file with that name (without its folder), or an empty view if there is none. The code
# that uses the function declares it. Call this in the folder that defines TARGET; relative paths start there.
# A JavaScript file loses its blocks of JSDoc, which only the type checker needs.
#
# The build runs this same file as a script to write the source, and does so again when one of the files changes.
if(NOT CMAKE_SCRIPT_MODE_FILE)
  function(ringkv_embed target function)
    set(files "")
    foreach(file IN LISTS ARGN)
      cmake_path(ABSOLUTE_PATH file)
      list(APPEND files ${file})
    endforeach()
    set(source ${CMAKE_CURRENT_BINARY_DIR}/embedded/${function}.cc)
    add_custom_command(OUTPUT ${source}
      COMMAND ${CMAKE_COMMAND} -D FUNCTION=${function} -D "FILES=${files}" -D OUTPUT=${source}
              -P ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
      DEPENDS ${files} ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
      COMMENT "Embedding the files of ${function}()"
      VERBATIM)
    target_sources(${target} PRIVATE ${source})
  endfunction()
  return()
endif()

set(text "// Written by cmake/Embed.cmake.\n#include <string_view>\n\n")
string(APPEND text "#pragma GCC diagnostic ignored \"-Woverlength-strings\"\n\nnamespace ringkv {\n\n")
string(APPEND text "std::string_view ${FUNCTION}(std::string_view name) {\n")
string(REPEAT "." 128 line)
foreach(file IN LISTS FILES)
  cmake_path(GET file FILENAME name)
  file(READ ${file} content)
  if(name MATCHES "\\.js$")
    string(REGEX REPLACE " */\\*\\*[^*]*\\*+([^/*][^*]*\\*+)*/\n" "" content "${content}")
  endif()
  string(LENGTH "${content}" size)
  string(HEX "${content}" bytes)
  string(REGEX REPLACE "(${line})" "\\1\"\n\"" bytes "${bytes}")
  string(REGEX REPLACE "([0-9a-f][0-9a-f])" "\\\\x\\1" bytes "${bytes}")
  string(APPEND text "  if (name == \"${name}\") return {\n\"${bytes}\", ${size}};\n")
endforeach()
file(WRITE ${OUTPUT} "${text}  return {};\n}\n\n}  // namespace ringkv\n")
