nomad_test(tests_core_adoption core/adoption LINK core_adoption ZLIB::ZLIB)
