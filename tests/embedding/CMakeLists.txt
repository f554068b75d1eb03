# A program of somebody else's: it finds ringkv where `cmake --install` put it.
cmake_minimum_required(VERSION 4.4)
project(embedding LANGUAGES CXX)

find_package(ringkv 0.1 CONFIG REQUIRED)

foreach(program embedding cluster)
  add_executable(${program} ${program}.cc)
  target_link_libraries(${program} PRIVATE ringkv::ringkv)
endforeach()

# A workload of one's own in the simulator.
add_executable(shopping_carts ../simulation/shopping_carts/shopping_carts.cc)
target_link_libraries(shopping_carts PRIVATE ringkv::simulation)
