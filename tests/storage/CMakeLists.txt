ringkv_test(storage)
set_tests_properties(storage PROPERTIES COST 200)
