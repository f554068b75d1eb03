# Most of these files define their own Fixture, kA and kB, so each is compiled alone.
file(GLOB_RECURSE gossip_tests CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cc)
ringkv_test(gossip APART ${gossip_tests})
target_sources(gossip_test PRIVATE agreement_world.cc)
