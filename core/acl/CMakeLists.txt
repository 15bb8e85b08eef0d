# The ACL policy language and its evaluation. Independent of tokens and requests.
add_library(core_acl STATIC)
target_sources(core_acl
  PRIVATE policy.cpp rights.cpp shorthand.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES capability.hpp policy.hpp rights.hpp rule_book.hpp shorthand.hpp)
target_link_libraries(core_acl PUBLIC core_base core_describe PRIVATE core_hcl fmt::fmt)
