nomad_test(tests_core_hcl core/hcl LINK core_hcl)
