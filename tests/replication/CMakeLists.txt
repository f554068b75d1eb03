find_package(nlohmann_json CONFIG REQUIRED)
ringkv_test(replication HEADERS ringkv_replication_test_headers LIBRARIES nlohmann_json::nlohmann_json
  APART convergence/boot_closing_test.cc convergence/hint_keeper_test.cc coordinator/forwards_test.cc
    coordinator/puts_test.cc coordinator/put_copies_test.cc replica/arrival_decision_test.cc replica/stamp_rules_test.cc)
