# Go's text/template with consul-template's functions. Rendering is pure and has resource limits.
add_library(core_template STATIC)
target_sources(core_template
  PRIVATE base64.cpp consul_records.cpp containers.cpp digest.cpp env_file.cpp evaluator.cpp format.cpp function.cpp go_time.cpp go_values.cpp json.cpp lexer.cpp
    literal.cpp parse_json.cpp parser.cpp print.cpp record_builder.cpp records.cpp regex.cpp source.cpp template.cpp text.cpp toml.cpp tree.cpp
    unicode.cpp value.cpp vault_records.cpp yaml_read.cpp yaml_write.cpp
    functions/arithmetic.cpp functions/collections.cpp functions/comparisons.cpp functions/debug.cpp functions/encoders.cpp
    functions/go.cpp functions/parsers.cpp functions/services.cpp functions/sources.cpp functions/sprig.cpp functions/sprig_cases.cpp
    functions/sprig_lists.cpp functions/sprig_maps.cpp functions/sprig_numbers.cpp functions/sprig_texts.cpp
    functions/sprig_certificates.cpp functions/sprig_dates.cpp functions/sprig_secrets.cpp functions/sprig_urls.cpp
    functions/sprig_versions.cpp functions/sprig_values.cpp functions/text.cpp sockaddr/address_template.cpp sockaddr/interfaces.cpp reads.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES base64.hpp certificate.hpp consul_records.hpp
    record_builder.hpp vault_records.hpp containers.hpp digest.hpp elements.hpp env_file.hpp evaluator.hpp
    function.hpp functions/sprig.hpp go_time.hpp go_values.hpp json.hpp lexer.hpp literal.hpp parser.hpp print.hpp reads.hpp records.hpp regex.hpp
    sockaddr/address_template.hpp sockaddr/interfaces.hpp source.hpp template.hpp text.hpp toml.hpp tree.hpp unicode.hpp value.hpp yaml.hpp)
target_link_libraries(core_template PUBLIC core_base Boost::json
  PRIVATE core_crypto core_describe fmt::fmt PkgConfig::fyaml PkgConfig::re2 OpenSSL::Crypto crypt)
