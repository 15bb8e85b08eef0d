nomad_test(tests_io_real_fetch io-real/fetch LINK io_real_fetch io_real_host io_real_asio LABELS processes)
