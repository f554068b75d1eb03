find_package(Boost 1.81 CONFIG QUIET)
if(NOT Boost_FOUND)
  message(STATUS "The example service is left out, because it needs Boost 1.81 or later")
  return()
endif()

add_executable(service main.cc)
target_link_libraries(service PRIVATE ringkv::ringkv Boost::headers)
