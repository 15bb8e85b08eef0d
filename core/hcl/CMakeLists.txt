# HCL: configuration text to values, with places for errors. Knows nothing of jobs or agents.
add_library(core_hcl STATIC)
target_sources(core_hcl
  PRIVATE body.cpp calls.cpp collections.cpp decimal.cpp diagnostic.cpp dynamic.cpp evaluator.cpp expression.cpp format.cpp json.cpp lexer.cpp number.cpp parse.cpp
    parse_body.cpp parse_expression.cpp parse_inner_block.cpp parse_template.cpp pieces.cpp print.cpp source.cpp type.cpp unify.cpp utf8.cpp value.cpp
    functions/collections.cpp functions/dates.cpp functions/encoding.cpp functions/format.cpp functions/hashes.cpp
    functions/json.cpp functions/network.cpp functions/numbers.cpp functions/regex.cpp functions/rsa.cpp functions/sets.cpp functions/standard.cpp
    functions/strings.cpp functions/yaml_read.cpp functions/yaml_write.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES body.hpp decimal.hpp diagnostic.hpp dynamic.hpp evaluate.hpp evaluator.hpp
    expression.hpp format.hpp function.hpp functions/json.hpp functions/regex.hpp functions/yaml.hpp hcl.hpp json.hpp lexer.hpp limits.hpp number.hpp parse.hpp parser.hpp pieces.hpp source.hpp type.hpp unify.hpp utf8.hpp value.hpp)
target_link_libraries(core_hcl PUBLIC core_base PRIVATE core_template fmt::fmt Boost::json PkgConfig::re2 OpenSSL::Crypto PkgConfig::fyaml)
# It alone includes Boost.Multiprecision.
set_source_files_properties(number.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Its tests run input up to the limits, which takes minutes under sanitizers without optimisation.
if(NOMAD_SANITIZE)
  target_compile_options(core_hcl PRIVATE -O1)
  set_target_properties(core_hcl PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
endif()
