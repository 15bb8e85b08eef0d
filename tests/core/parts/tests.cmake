nomad_test(tests_core_parts core/parts LINK core_parts)
