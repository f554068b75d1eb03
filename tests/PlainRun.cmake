# What `tools/test` runs without --all. Every other suite runs with --all, or when it is named.
#
# The plain run must end within eight minutes on two cores, of which compiling takes more than half. Its suites may use
# only the programs that are named here, and the packages of `tools/install-packages plain-tests`.
# CMake fails if a program doesn't exist, and tools/lib/run_tests.py fails if a suite doesn't.

# All unit tests and the simulator's scenarios (ringkv_test), and the data directories of every release.
get_property(unit_tests GLOBAL PROPERTY RINGKV_UNIT_TESTS)
get_property(fixtures GLOBAL PROPERTY RINGKV_FIXTURE_SUITES)
list(TRANSFORM unit_tests APPEND _test OUTPUT_VARIABLE programs)
set(suites ${unit_tests} ${fixtures} backup.format_1 backup.format_2 backup.format_2_consistent backup.format_3)

# One short run on real processes for each feature.
list(APPEND programs kvnode kvctl kvsim ringkv_shared c_api_test c_api_memory_test test_clients)
list(APPEND suites
  cluster.restarts cluster.hints cluster.scaling cluster.dead_joiner # a cluster and its changes
  cluster.update # counters, hashes and sets
  cluster.kvctl_conditions http.consistent # consistent buckets
  cluster.following # watches
  cluster.client_sites # sites
  http.keys http.guards http.count
  http.atomic # atomic writes
  http.ranges # ordered buckets
  http.indexes
  redis.cluster redis.script_cluster redis.large_collections
  security.set_up security.admission # TLS and tokens
  backup.move
  files.dump files.encoding files.bulk_imports
  c_api c_api.out_of_memory
  embedding
  simulation_atomic_site_seeds) # kvsim
# Python cannot load a sanitized library.
if(NOT RINGKV_SANITIZE)
  list(APPEND suites python.calls python.lock)
endif()

add_custom_target(plain_tests)
add_dependencies(plain_tests ${programs})
list(JOIN suites "\n" lines)
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/plain_suites.txt CONTENT "${lines}\n")
