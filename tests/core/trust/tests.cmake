nomad_test(tests_core_trust core/trust LINK core_trust)
