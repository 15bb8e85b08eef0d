nomad_test(tests_io_real_host io-real/host LINK io_real_host io_real_asio core_drivers Boost::json LABELS processes)
