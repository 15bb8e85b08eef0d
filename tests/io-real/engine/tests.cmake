# Some of these tests start a private dockerd (tests/e2e/docker_engine.py).
nomad_test(tests_io_real_engine io-real/engine LINK io_real_engine core_drivers io_real_asio Boost::json fmt::fmt LABELS processes)
