# ringkv_planted: the files that ask planted() (base/plants.h), compiled once more with the faults in them. Whoever
# links these objects beside ringkv gets them instead of that library's own: of a static library only that is taken
# which is undefined still. tests/layering_test.cc knows if a file is missing here.
set(RINGKV_PLANTED_SOURCES
  base/security/secret_proof.cc
  node/security/key_keeper.cc
  storage/engine/data_directory.cc
  storage/place.cc
  storage/record/record.cc
  storage/record/record_merge.cc
  storage/record/retired_boots.cc
  storage/record_store.cc
  storage/typed/apply_update.cc
  storage/typed/cell.cc
  storage/typed/typed_state.cc
  replication/consistent/promises.cc
  replication/consistent/register_acceptor.cc
  replication/consistent/register_batch.cc
  replication/consistent/write_notes.cc
  replication/consistent/register_proposer.cc
  replication/consistent/register_quorum.cc
  replication/consistent/register_reads.cc
  replication/consistent/register_round.cc
  replication/consistent/register_write.cc
  replication/convergence/convergence_environment.cc
  replication/coordinator/coordinator.cc
  replication/coordinator/forwards.cc
  replication/coordinator/reads/gets.cc
  replication/coordinator/reads/scan_request.cc
  replication/coordinator/admission.cc
  replication/coordinator/reads/scan_owners.cc
  replication/protocol/request_scope.cc
  replication/protocol/ring_view.cc
  replication/replica/wholeness.cc
  replication/coordinator/reads/shared_gets.cc
  replication/replica/import_stamp.cc
  replication/replica/update_stamp.cc
  replication/watch/subscriptions.cc
  replication/watch/watches.cc
  gossip/abandoned_writes.cc
  gossip/acceptor.cc
  gossip/failure_detector.cc
  gossip/founder_choice.cc
  gossip/older_copy.cc
  gossip/proposer.cc
  gossip/round_trips.cc
  client/client_requests_hedging.cc
  replication/convergence/boot_closing.cc
  replication/convergence/boot_retirement.cc
  replication/convergence/former_ranges.cc
  replication/coordinator/answers.cc
  replication/coordinator/reads/get_request.cc
  replication/convergence/hint_delivery.cc
  replication/convergence/hint_keeper.cc
  replication/convergence/hint_pacer.cc
  replication/coordinator/operation_table.cc
  replication/convergence/partition_round.cc
  replication/convergence/pull.cc
  replication/ring/preference_list.cc
  replication/coordinator/put_copies.cc
  replication/replica/replica.cc
  replication/replica/replica_reads.cc
  replication/replica/stamp_rules.cc
  replication/convergence/sweeper.cc
  replication/convergence/takeover.cc
  node/membership/cluster_greetings.cc
  node/membership/cluster_member.cc
  node/membership/epoch_gate.cc
  node/membership/fitness_announcer.cc
  node/membership/founder.cc
  node/membership/lives_met.cc
  node/membership/vote_gate.cc
  node/node_requests.cc
  node/doors/access_control.cc
  node/doors/http/key_operations.cc
  node/doors/resp/command_order.cc
  node/data_plane/committer.cc
  node/data_plane/life.cc
  node/data_plane/local_reader.cc
  node/node.cc
  replication/topology/ring_changes.cc
  replication/topology/ring_driver.cc
  replication/topology/ring_edits.cc
  replication/topology/ring_features.cc
  replication/topology/ring_keys.cc
  node/peer/peer_guard.cc
  node/peer/peer_door.cc
  node/peer/peer_links.cc
  node/data_plane/store_opener.cc
)

function(ringkv_add_planted)
  add_library(ringkv_planted OBJECT EXCLUDE_FROM_ALL ${RINGKV_PLANTED_SOURCES})
  target_compile_definitions(ringkv_planted PRIVATE RINGKV_PLANTS)
  target_include_directories(ringkv_planted PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include)
  target_precompile_headers(ringkv_planted REUSE_FROM ringkv_replication_headers)
  ringkv_unity(ringkv_planted APART gossip/older_copy.cc)
endfunction()
