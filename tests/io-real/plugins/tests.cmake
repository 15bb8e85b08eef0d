nomad_test(tests_io_real_plugins io-real/plugins LINK io_real_plugins)
