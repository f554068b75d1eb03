find_package(nlohmann_json CONFIG REQUIRED)
ringkv_test(replication HEADERS ringkv_replication_test_headers LIBRARIES nlohmann_json::nlohmann_json)
set_tests_properties(replication PROPERTIES TIMEOUT ${low_priority_timeout})
