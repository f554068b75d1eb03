# What many clients at once are made of (clients.py).
add_executable(test_clients test_clients.cc)
target_link_libraries(test_clients PRIVATE ringkv)

# Real processes: each file starts nodes of its own on free ports in a directory of its own.
file(GLOB cluster_tests CONFIGURE_DEPENDS *_test.py)
foreach(test IN LISTS cluster_tests)
  cmake_path(GET test STEM name)
  string(REGEX REPLACE "_test$" "" name ${name})
  add_test(NAME cluster.${name} COMMAND python3 ${test} -v)
  set_tests_properties(cluster.${name} PROPERTIES TIMEOUT 600
    ENVIRONMENT "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
# With --long these go on for longer.
set_tests_properties(cluster.soak PROPERTIES TIMEOUT 5400)
set_tests_properties(cluster.joining cluster.leaving cluster.replacing cluster.flapping cluster.fleet cluster.disk
  PROPERTIES TIMEOUT 1500)

# tools/test runs these suites side by side, with two slots for each core (tools/lib/run_tests.py). A suite that mostly
# waits takes one slot. A suite that puts its nodes under load takes two.
set_tests_properties(cluster.flapping cluster.joining cluster.large cluster.leaving cluster.moves cluster.replacing
  cluster.routing cluster.soak cluster.bench_ranges PROPERTIES PROCESSORS 2)
# kvbench saturates two cores, and its measurements last only 0.3 s.
set_tests_properties(cluster.bench cluster.overload PROPERTIES PROCESSORS 4)
# With --long, a hundred nodes need the whole machine.
set_tests_properties(cluster.fleet PROPERTIES PROCESSORS 4)
# ctest starts the suites with the highest cost first, so that no long suite is left to run alone at the end. It gives a
# single free slot to a suite that needs only one, so the suites with two slots begin either first or last.
set_tests_properties(cluster.bench cluster.fleet cluster.overload PROPERTIES COST 300)
set_tests_properties(cluster.cluster cluster.converge cluster.disk cluster.identity PROPERTIES COST 200)
set_tests_properties(cluster.joining cluster.large cluster.leaving cluster.moves cluster.replacing cluster.soak
  PROPERTIES COST 100)
