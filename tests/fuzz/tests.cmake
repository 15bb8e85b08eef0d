# Fuzzers of what comes from outside into gossip (libFuzzer, so Clang alone; `scripts/fuzz` builds and runs them). What
# they fuzz is compiled once more, instrumented, so that no other target pays for it.
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  file(GLOB fuzzed ${PROJECT_SOURCE_DIR}/core/base/*.cpp ${PROJECT_SOURCE_DIR}/core/wire/serf/*.cpp
    ${PROJECT_SOURCE_DIR}/core/gossip/*.cpp)
  add_library(fuzzed_gossip STATIC EXCLUDE_FROM_ALL ${fuzzed})
  target_include_directories(fuzzed_gossip PUBLIC ${PROJECT_SOURCE_DIR})
  target_compile_options(fuzzed_gossip PUBLIC -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all -gline-tables-only)
  target_link_libraries(fuzzed_gossip PUBLIC Boost::headers OpenSSL::Crypto ZLIB::ZLIB PkgConfig::re2 PkgConfig::xxhash)
  foreach(what packet stream tags snapshot)
    add_executable(fuzz_gossip_${what} EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/gossip/${what}_fuzz.cpp)
    target_link_libraries(fuzz_gossip_${what} PRIVATE fuzzed_gossip)
    target_link_options(fuzz_gossip_${what} PRIVATE -fsanitize=fuzzer,address,undefined)
  endforeach()
endif()

# What comes to the other ports: HTTP heads, JSON web tokens and their keys, ACL policies, RPC frames, TLS. The parser
# itself is instrumented; what it stands on comes from the usual libraries.
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  set(parser_http io-real/net/http/request_reader.cpp io-real/net/http/response_reader.cpp)
  set(parser_token core/crypto/rsa_key.cpp core/crypto/seal.cpp core/crypto/signature.cpp core/crypto/token.cpp)
  set(parser_policy core/acl/policy.cpp core/acl/rights.cpp core/acl/shorthand.cpp)
  set(parser_frame core/wire/rpc/framing.cpp core/wire/rpc/tables.cpp)
  set(parser_tls io-real/net/tls_channel.cpp)
  set(below_http Boost::headers)
  set(below_token core_base Boost::json fmt::fmt OpenSSL::Crypto)
  set(below_policy core_hcl core_describe fmt::fmt)
  set(below_frame core_wire_protobuf core_model core_raft fmt::fmt)
  set(below_tls core_base Boost::headers OpenSSL::SSL)
  foreach(what http token policy frame tls)
    add_executable(fuzz_${what} EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/network/${what}_fuzz.cpp)
    foreach(source IN LISTS parser_${what})
      target_sources(fuzz_${what} PRIVATE ${PROJECT_SOURCE_DIR}/${source})
    endforeach()
    target_include_directories(fuzz_${what} PRIVATE ${PROJECT_SOURCE_DIR})
    target_compile_options(fuzz_${what} PRIVATE -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all -gline-tables-only)
    target_link_options(fuzz_${what} PRIVATE -fsanitize=fuzzer,address,undefined)
    target_link_libraries(fuzz_${what} PRIVATE ${below_${what}})
  endforeach()
  target_compile_definitions(fuzz_http PRIVATE $<TARGET_PROPERTY:io_real_http,COMPILE_DEFINITIONS>)
endif()

# What users write or upload: filters, cron specs, task records, saved states, templates. The listed sources are
# instrumented. A usual library below them may hold the same functions: the linker takes the first, instrumented ones.
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  set(parser_filter core/api/search/filter.cpp core/api/search/filter_parse.cpp core/api/search/filter_value.cpp
    core/api/costs.cpp core/api/query.cpp core/base/utf8.cpp)
  set(parser_cron core/cron/cron.cpp core/cron/zone.cpp core/cron/zones.cpp)
  set(parser_record io-real/host/task_record.cpp)
  set(parser_archive core/server/archive.cpp core/server/archive_files.cpp core/server/entries.cpp core/server/snapshots.cpp core/server/tar.cpp
    core/state/restore.cpp core/storage/snapshots.cpp core/wire/protobuf/decode.cpp)
  file(GLOB_RECURSE parser_template RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/core/template/*.cpp)
  list(APPEND parser_template core/base/base64.cpp core/base/utf8.cpp)
  set(below_filter core_describe Boost::json PkgConfig::re2)
  set(below_archive core_state core_storage core_wire_protobuf Boost::json OpenSSL::Crypto ZLIB::ZLIB)
  set(below_template core_crypto core_describe Boost::json crypt OpenSSL::Crypto PkgConfig::fyaml PkgConfig::re2)
  foreach(what filter cron record archive template)
    set(entry input/${what}_fuzz.cpp)
    if(what STREQUAL "template")
      set(entry template/render_fuzz.cpp)
    endif()
    list(TRANSFORM parser_${what} PREPEND ${PROJECT_SOURCE_DIR}/)
    add_executable(fuzz_${what} EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/${entry} ${parser_${what}})
    target_include_directories(fuzz_${what} PRIVATE ${PROJECT_SOURCE_DIR})
    target_compile_options(fuzz_${what} PRIVATE -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all -gline-tables-only
      -ffunction-sections)
    # Functions that a fuzzer never calls are dropped, so what they call need not be built.
    target_link_options(fuzz_${what} PRIVATE -fsanitize=fuzzer,address,undefined LINKER:--gc-sections,--allow-multiple-definition)
    target_link_libraries(fuzz_${what} PRIVATE ${below_${what}} core_base fmt::fmt)
  endforeach()
  # Optimising these two would take longer than CI runs them.
  target_compile_options(fuzz_archive PRIVATE -O0)
  target_compile_options(fuzz_template PRIVATE -O0)
endif()
