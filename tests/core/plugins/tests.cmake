nomad_test(tests_core_plugins core/plugins LINK core_plugins core_wire_serf Boost::json fmt::fmt)
