# The fuzzers, which scripts/fuzz builds and runs. They use libFuzzer, so only Clang builds them.
#
# nomad_fuzzer(NAME ENTRY LIBRARIES targets... [INSTRUMENT globs...] [OPTIONS options...])
#
# In a build with sanitizers the program links LIBRARIES as they are, which is enough to replay a corpus. In any other it
# compiles the sources of INSTRUMENT once more, with sanitizers and libFuzzer's counters, and takes the rest from LIBRARIES.
set(fuzz_sanitizers -fsanitize=fuzzer,address,undefined)
function(nomad_fuzzer name entry)
  if(NOT CMAKE_CXX_COMPILER_ID MATCHES "Clang")
    return()
  endif()
  cmake_parse_arguments(arg "" "" "LIBRARIES;INSTRUMENT;OPTIONS" ${ARGN})
  set(target fuzz_${name})
  add_executable(${target} EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/${entry})
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${target} PRIVATE ${arg_LIBRARIES} core_base fmt::fmt)
  if(NOMAD_SANITIZE)
    set_target_properties(${target} PROPERTIES NOMAD_MEASURES ON)  # optimised like the libraries' precompiled header
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    if(NOMAD_PRECOMPILE)
      target_precompile_headers(${target} REUSE_FROM headers_of_libraries)
    endif()
    return()
  endif()
  if(arg_INSTRUMENT)
    list(TRANSFORM arg_INSTRUMENT PREPEND ${PROJECT_SOURCE_DIR}/)
    file(GLOB sources ${arg_INSTRUMENT})
    target_sources(${target} PRIVATE ${sources})
  endif()
  target_compile_options(${target} PRIVATE ${fuzz_sanitizers} -fno-sanitize-recover=all -gline-tables-only -ffunction-sections
    ${arg_OPTIONS})
  # The libraries hold the same functions as the instrumented sources: the linker takes the first.
  target_link_options(${target} PRIVATE ${fuzz_sanitizers} LINKER:--gc-sections,--allow-multiple-definition)
endfunction()

# What comes into gossip. Four fuzzers share the instrumented sources.
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang" AND NOT NOMAD_SANITIZE)
  file(GLOB fuzzed ${PROJECT_SOURCE_DIR}/core/base/*.cpp ${PROJECT_SOURCE_DIR}/core/wire/serf/*.cpp
    ${PROJECT_SOURCE_DIR}/core/gossip/*.cpp)
  add_library(fuzzed_gossip STATIC EXCLUDE_FROM_ALL ${fuzzed})
  target_include_directories(fuzzed_gossip PUBLIC ${PROJECT_SOURCE_DIR})
  target_compile_options(fuzzed_gossip PRIVATE -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all -gline-tables-only)
  target_link_libraries(fuzzed_gossip PUBLIC Boost::headers OpenSSL::Crypto ZLIB::ZLIB PkgConfig::re2 PkgConfig::xxhash)
endif()
foreach(what packet stream tags snapshot)
  nomad_fuzzer(${what} gossip/${what}_fuzz.cpp LIBRARIES $<TARGET_NAME_IF_EXISTS:fuzzed_gossip> core_gossip core_wire_serf)
endforeach()

# What comes to the other ports: HTTP heads, JSON web tokens and their keys, ACL policies, RPC frames, DNS, gRPC, TLS.
nomad_fuzzer(http network/http_fuzz.cpp LIBRARIES io_real_http
  INSTRUMENT io-real/net/http/request_reader.cpp io-real/net/http/response_reader.cpp
  OPTIONS -DBOOST_DISABLE_ASSERTS)  # as io_real_http is compiled
nomad_fuzzer(token network/token_fuzz.cpp LIBRARIES core_crypto Boost::json
  INSTRUMENT core/crypto/rsa_key.cpp core/crypto/seal.cpp core/crypto/signature.cpp core/crypto/token.cpp)
nomad_fuzzer(join network/join_fuzz.cpp LIBRARIES core_trust
  INSTRUMENT core/crypto/*.cpp core/trust/*.cpp)
nomad_fuzzer(policy network/policy_fuzz.cpp LIBRARIES core_acl
  INSTRUMENT core/acl/policy.cpp core/acl/rights.cpp core/acl/shorthand.cpp)
nomad_fuzzer(frame network/frame_fuzz.cpp LIBRARIES core_wire_rpc
  INSTRUMENT core/wire/rpc/framing.cpp core/wire/rpc/tables.cpp)
nomad_fuzzer(dns network/dns_fuzz.cpp LIBRARIES core_client io_real_dns
  INSTRUMENT core/client/dns/zone.cpp io-real/dns/parser.cpp io-real/dns/response.cpp)
nomad_fuzzer(grpc network/grpc_fuzz.cpp LIBRARIES io_real_plugins
  INSTRUMENT io-real/host/plugins/grpc_connection.cpp io-real/host/plugins/grpc_format.cpp io-real/host/plugins/nghttp2.cpp)
nomad_fuzzer(tls network/tls_fuzz.cpp LIBRARIES io_real_net OpenSSL::SSL
  INSTRUMENT io-real/net/tls_channel.cpp)

# What users write or upload. The largest parsers are not optimised, because that takes longer than a usual run.
nomad_fuzzer(filter input/filter_fuzz.cpp LIBRARIES core_api
  INSTRUMENT core/api/search/filter.cpp core/api/search/filter_parse.cpp core/api/search/filter_value.cpp core/api/costs.cpp
    core/api/query.cpp core/base/utf8.cpp)
nomad_fuzzer(cron input/cron_fuzz.cpp LIBRARIES core_cron
  INSTRUMENT core/cron/cron.cpp core/cron/zone.cpp core/cron/zones.cpp)
nomad_fuzzer(secret input/secret_fuzz.cpp LIBRARIES core_client
  INSTRUMENT core/client/task/secret_program.cpp)
nomad_fuzzer(device input/device_fuzz.cpp LIBRARIES core_client
  INSTRUMENT core/client/devices/device_list.cpp core/client/devices/device_stats.cpp core/client/devices/reservation.cpp)
nomad_fuzzer(plugin input/plugin_fuzz.cpp LIBRARIES core_plugins core_wire_serf Boost::json
  INSTRUMENT core/plugins/*.cpp core/wire/plugin/*.cpp core/wire/protobuf/decode.cpp
  OPTIONS -O0)
nomad_fuzzer(connect input/connect_fuzz.cpp LIBRARIES core_consul core_jobspec
  INSTRUMENT core/consul/self.cpp core/jobspec/connect_tasks.cpp core/jobspec/consul.cpp core/jobspec/validate_connect.cpp
  OPTIONS -O0)
nomad_fuzzer(plugin_output input/plugin_output_fuzz.cpp LIBRARIES io_real_plugins
  INSTRUMENT io-real/host/plugins/plugin_output.cpp)
nomad_fuzzer(record input/record_fuzz.cpp LIBRARIES io_real_host
  INSTRUMENT io-real/host/tasks/task_record.cpp)
nomad_fuzzer(archive input/archive_fuzz.cpp LIBRARIES core_server core_wire_protobuf Boost::json OpenSSL::Crypto ZLIB::ZLIB
  INSTRUMENT core/server/archive/archive.cpp core/server/archive/archive_files.cpp core/server/archive/gzip_reader.cpp
    core/server/archive/tar.cpp core/server/consensus/compression.cpp core/server/consensus/entries.cpp
    core/server/consensus/record_stream.cpp core/server/consensus/snapshots.cpp
    core/state/restore.cpp core/storage/snapshots.cpp core/wire/protobuf/decode.cpp
  OPTIONS -O0)
nomad_fuzzer(migration input/migration_fuzz.cpp LIBRARIES core_jobspec core_migration
  INSTRUMENT core/migration/*.cpp core/jobspec/nomad_form.cpp core/wire/serf/msgpack.cpp
  OPTIONS -O0)
nomad_fuzzer(adoption input/adoption_fuzz.cpp LIBRARIES core_adoption
  INSTRUMENT core/adoption/*.cpp core/migration/go_struct.cpp core/migration/msgpack_tree.cpp core/wire/serf/msgpack.cpp
  OPTIONS -O0)
nomad_fuzzer(hcl input/hcl_fuzz.cpp LIBRARIES core_hcl
  INSTRUMENT core/hcl/lex*.cpp core/hcl/parse*.cpp core/hcl/json*.cpp core/hcl/eval*.cpp core/hcl/diagnostic*.cpp
  OPTIONS -O0)
nomad_fuzzer(template input/template_fuzz.cpp LIBRARIES core_template
  INSTRUMENT core/template/*.cpp core/template/*/*.cpp core/base/base64.cpp core/base/utf8.cpp
  OPTIONS -O0)
