nomad_test(tests_io_real_contract io-real/contract LINK io_real_net io_real_asio io_real_disk io_sim fmt::fmt)
