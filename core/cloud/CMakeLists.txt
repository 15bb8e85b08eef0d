# The protocols of cloud providers: signatures, credentials, object stores and instance metadata. Does no I/O.
add_library(core_cloud STATIC)
target_sources(core_cloud
  PRIVATE aws_credentials.cpp aws_signature.cpp fingerprint.cpp google_credentials.cpp metadata.cpp object_store.cpp
          requests.cpp xml.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES aws_credentials.hpp aws_signature.hpp fingerprint.hpp google_credentials.hpp metadata.hpp object_store.hpp
               requests.hpp xml.hpp)
target_link_libraries(core_cloud PUBLIC core_artifact core_world Boost::json PRIVATE core_crypto core_describe core_hcl core_template fmt::fmt)
