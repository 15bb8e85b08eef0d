# Artifact fetching: helper processes that download, verify and unpack. libcurl and libarchive are loaded on demand, so
# the build needs only their headers.
pkg_check_modules(curl REQUIRED libcurl)
pkg_check_modules(archive REQUIRED libarchive)
add_library(io_real_fetch STATIC)
target_sources(io_real_fetch
  PRIVATE beneath.cpp bucket.cpp bucket_credentials.cpp confine.cpp copy_tree.cpp digest.cpp download.cpp fetch.cpp git.cpp install.cpp
          keeper.cpp landlock.cpp libraries.cpp mercurial.cpp order.cpp program.cpp store_checksum.cpp system_calls.cpp take_over.cpp unpack.cpp worker.cpp
          workplace.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES beneath.hpp bucket.hpp bucket_credentials.hpp confine.hpp copy_tree.hpp digest.hpp download.hpp fetch.hpp git.hpp install.hpp
               landlock.hpp libraries.hpp mercurial.hpp order.hpp program.hpp store_checksum.hpp system_calls.hpp take_over.hpp unpack.hpp worker.hpp
               workplace.hpp)
target_include_directories(io_real_fetch PUBLIC ${curl_INCLUDE_DIRS} ${archive_INCLUDE_DIRS})
target_link_libraries(io_real_fetch
  PUBLIC core_artifact core_cloud core_world PRIVATE core_describe io_real_asio io_real_host io_real_net Boost::json OpenSSL::Crypto ZLIB::ZLIB ${CMAKE_DL_LIBS})
