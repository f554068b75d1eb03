cmake_minimum_required(VERSION 4.4)
project(ringkv_examples C CXX)

# A parent project may have provided ringkv already, with FetchContent or add_subdirectory.
if(NOT TARGET ringkv::ringkv)
  find_package(ringkv CONFIG REQUIRED)
endif()

add_subdirectory(minimal)
add_subdirectory(shopping_cart)
add_subdirectory(c)
add_subdirectory(secure)
add_subdirectory(service)
