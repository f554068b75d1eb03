ringkv_test(simulation HEADERS ringkv_node_test_headers LIBRARIES ringkv_simulation)
set_tests_properties(simulation PROPERTIES TIMEOUT ${low_priority_timeout} COST 300)
# The example of a workload of one's own. Disks stay where they are: of what only lost ones had nothing is owed.
add_executable(shopping_carts shopping_carts/shopping_carts.cc)
target_link_libraries(shopping_carts PRIVATE ringkv_simulation)
add_test(NAME simulation_shopping_carts COMMAND shopping_carts --seeds 8 --minutes 1 --jobs 2
  --faults loss,delay,reset,partition,cut,freeze,kill,power,move,aim)
set_tests_properties(simulation_shopping_carts PROPERTIES TIMEOUT ${program_timeout})
# The two numbers of seeds are for `tools/test --all` and `--long`. A plain `tools/test` runs only the first seed.
set(run_seeds [[
  seeds=$1
  [ -z "$TEST_ONCE" ] || seeds=1
  [ -z "$RINGKV_LONG" ] || seeds=$2
  exec "$0" --seeds "$seeds" --mode "$3" --nodes "${7:-5}" --minutes "${6:-5}" --jobs 2 --tls "${4:-off}" $5]])
add_test(NAME simulation_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 30 220 safety)
add_test(NAME simulation_liveness_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 10 80 liveness)
add_test(NAME simulation_update_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 6 150 safety off --updates)
add_test(NAME simulation_ageing_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 6 150 safety off --ageing)
set_tests_properties(simulation_seeds simulation_liveness_seeds simulation_update_seeds simulation_ageing_seeds
  PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_long_link_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 60 safety off --long-links)
set_tests_properties(simulation_long_link_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_ordered_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 100 safety off --ordered)
add_test(NAME simulation_ordered_liveness_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 1 30 liveness off --ordered)
set_tests_properties(simulation_ordered_seeds simulation_ordered_liveness_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_mirror_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 6 150 safety off --mirrors 0.5)
set_tests_properties(simulation_mirror_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_consistent_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 150 safety off --consistent)
add_test(NAME simulation_consistent_liveness_seeds
  COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 1 40 liveness off "--consistent --ordered")
set_tests_properties(simulation_consistent_seeds simulation_consistent_liveness_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
# Short runs commit more atomic writes for their cost.
add_test(NAME simulation_atomic_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 8 300 safety off --atomic 0.5)
add_test(NAME simulation_atomic_liveness_seeds
  COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 2 60 liveness off "--atomic --ordered" 0.5)
add_test(NAME simulation_atomic_site_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 2 60 safety off "--atomic --sites" 0.5)
set_tests_properties(simulation_atomic_seeds simulation_atomic_liveness_seeds simulation_atomic_site_seeds
  PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_backup_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 200 safety off --backups 0.5)
add_test(NAME simulation_backup_site_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 60 safety off "--backups --sites" 0.5)
set_tests_properties(simulation_backup_seeds simulation_backup_site_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_index_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 200 safety off --indexes 1)
add_test(NAME simulation_index_site_seeds
  COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 100 safety off "--indexes --atomic --ordered --sites" 0.5)
set_tests_properties(simulation_index_seeds simulation_index_site_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_restore_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 200 safety off --restores 1)
add_test(NAME simulation_restore_site_seeds
  COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 2 60 safety ca "--restores --ordered --sites" 0.5)
set_tests_properties(simulation_restore_seeds simulation_restore_site_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_race_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 100 safety off --races 0.5)
add_test(NAME simulation_race_switch_seeds
  COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 100 safety off "--races --race-mix first-updates" 0.25 3)
add_test(NAME simulation_race_site_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 60 safety off "--races --sites" 0.5)
set_tests_properties(simulation_race_seeds simulation_race_switch_seeds simulation_race_site_seeds
  PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
add_test(NAME simulation_site_seeds COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 4 60 safety off --sites)
set_tests_properties(simulation_site_seeds PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
# In this run, a pull is still under way when the copies become equal.
add_test(NAME simulation_late_pull COMMAND kvsim --seed 9331466 --minutes 0.5 --updates --long-links --mirrors --atomic --shrink 0)
add_test(NAME simulation_late_read_repair COMMAND kvsim --seed 8600279 --minutes 0.5 --updates --mirrors --atomic --sites --shrink 0)
# Both owners of a partition lose their disks, and a tombstone then waits for a former owner to restart.
add_test(NAME simulation_lost_floors COMMAND kvsim --seed 70 --minutes 0.5 --backups --shrink 0)
# A site dies while the ring has a joiner whose token has gone with a rotation of the CA.
add_test(NAME simulation_refused_joiner COMMAND kvsim --seed 23014 --minutes 0.5 --tls ca --ordered --restores --sites --shrink 0)
# A restore's write with an unknown outcome has not read an acknowledged value, which stays beside it.
add_test(NAME simulation_unknown_restore COMMAND kvsim --seed 7200160 --minutes 0.5 --updates --mirrors --backups --indexes --restores --shrink 0)
foreach(tls IN ITEMS ca pki enable secret)
  add_test(NAME simulation_tls_${tls} COMMAND sh -c "${run_seeds}" $<TARGET_FILE:kvsim> 2 40 safety ${tls})
  set_tests_properties(simulation_tls_${tls} PROPERTIES TIMEOUT ${seeds_timeout} PROCESSORS 2)
endforeach()
if(NOT RINGKV_PLANTS)
  return()
endif()
add_test(NAME simulation_no_plants_for_users COMMAND shopping_carts --plant skip-fsync)
set_tests_properties(simulation_no_plants_for_users PROPERTIES PASS_REGULAR_EXPRESSION "planted in kvsim alone")
# Each fault that can be planted is found: a check of the simulator itself.
add_test(NAME simulation_plants COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/plants_test.py -v Plants)
add_test(NAME simulation_plant_switch COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/plants_test.py -v Switch)
set_tests_properties(simulation_plants simulation_plant_switch PROPERTIES TIMEOUT ${low_priority_timeout}
  ENVIRONMENT "RINGKV_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
set_tests_properties(simulation_plants PROPERTIES COST 300)
