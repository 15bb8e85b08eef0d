# A separate program, because it counts every heap allocation and caps its memory.
nomad_test(tests_core_api_cost core/api/cost LINK core_api core_cron core_hcl core_keyring core_server core_wire_protobuf)
if(NOMAD_SANITIZE MATCHES "address|thread")
  target_compile_definitions(tests_core_api_cost PRIVATE NOMAD_SANITIZER_ALLOCATES)
endif()
