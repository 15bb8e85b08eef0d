nomad_test(tests_core_template core/template LINK core_template OpenSSL::Crypto crypt)
