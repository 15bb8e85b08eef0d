# A separate program, because it counts every heap allocation.
nomad_test(tests_core_api_allocations core/api/allocations LINK core_api core_keyring tests_allocation_count)
