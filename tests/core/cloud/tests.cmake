nomad_test(tests_core_cloud core/cloud LINK core_cloud)
