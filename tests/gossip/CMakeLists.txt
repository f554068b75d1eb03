ringkv_test(gossip)
# Most of these files define their own Fixture, kA and kB, so each is compiled alone.
set_target_properties(gossip_test PROPERTIES UNITY_BUILD OFF)
target_sources(gossip_test PRIVATE agreement_world.cc)
