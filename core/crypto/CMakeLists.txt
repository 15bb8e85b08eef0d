# Pure functions on top of OpenSSL: encryption, key wrapping, signatures and JWTs.
add_library(core_crypto STATIC)
target_sources(core_crypto
  PRIVATE certificate.cpp pem.cpp rsa_key.cpp seal.cpp signature.cpp token.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES certificate.hpp pem.hpp rsa_key.hpp seal.hpp signature.hpp token.hpp)
target_link_libraries(core_crypto PUBLIC core_base Boost::json PRIVATE core_describe fmt::fmt OpenSSL::Crypto)
