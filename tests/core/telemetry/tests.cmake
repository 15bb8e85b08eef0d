nomad_test(tests_core_telemetry core/telemetry LINK core_describe core_telemetry Boost::json)
