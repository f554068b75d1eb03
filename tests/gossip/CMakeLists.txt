file(GLOB_RECURSE gossip_tests CONFIGURE_DEPENDS *_test.cc)
ringkv_test(gossip OPTIMISED SOURCES ${gossip_tests} agreement_world.cc)
set_tests_properties(gossip PROPERTIES TIMEOUT ${low_priority_timeout})
