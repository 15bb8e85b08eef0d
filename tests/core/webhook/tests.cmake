nomad_test(tests_core_webhook core/webhook LINK core_describe core_webhook Boost::json)
