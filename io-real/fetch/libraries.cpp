#include "io-real/fetch/libraries.hpp"

#include "io-real/host/system/library.hpp"

namespace io_real::fetch {

std::expected<Curl, std::string> load_curl() {
  host::Library library({"libcurl.so.4", "libcurl-gnutls.so.4"}, "libcurl4");
  Curl curl{};
  library.find(curl.global_init, "curl_global_init");
  library.find(curl.easy_init, "curl_easy_init");
  library.find(curl.easy_cleanup, "curl_easy_cleanup");
  library.find(curl.easy_reset, "curl_easy_reset");
  library.find(curl.easy_setopt, "curl_easy_setopt");
  library.find(curl.easy_getinfo, "curl_easy_getinfo");
  library.find(curl.easy_perform, "curl_easy_perform");
  library.find(curl.easy_strerror, "curl_easy_strerror");
  library.find(curl.multi_init, "curl_multi_init");
  library.find(curl.multi_cleanup, "curl_multi_cleanup");
  library.find(curl.multi_add_handle, "curl_multi_add_handle");
  library.find(curl.multi_remove_handle, "curl_multi_remove_handle");
  library.find(curl.multi_perform, "curl_multi_perform");
  library.find(curl.multi_poll, "curl_multi_poll");
  library.find(curl.multi_wakeup, "curl_multi_wakeup");
  library.find(curl.multi_info_read, "curl_multi_info_read");
  library.find(curl.slist_append, "curl_slist_append");
  library.find(curl.slist_free_all, "curl_slist_free_all");
  if (!library.error().empty()) return std::unexpected(library.error());
  return curl;
}

std::expected<Archive, std::string> load_archive() {
  host::Library library({"libarchive.so.13"}, "libarchive13");
  Archive archive{};
  library.find(archive.read_new, "archive_read_new");
  library.find(archive.read_free, "archive_read_free");
  library.find(archive.support_gzip, "archive_read_support_filter_gzip");
  library.find(archive.support_bzip2, "archive_read_support_filter_bzip2");
  library.find(archive.support_xz, "archive_read_support_filter_xz");
  library.find(archive.support_zstd, "archive_read_support_filter_zstd");
  library.find(archive.support_tar, "archive_read_support_format_tar");
  library.find(archive.support_zip, "archive_read_support_format_zip");
  library.find(archive.support_raw, "archive_read_support_format_raw");
  library.find(archive.open_filename, "archive_read_open_filename");
  library.find(archive.next_header, "archive_read_next_header");
  library.find(archive.data_block, "archive_read_data_block");
  library.find(archive.filter_count, "archive_filter_count");
  library.find(archive.error_string, "archive_error_string");
  library.find(archive.pathname, "archive_entry_pathname");
  library.find(archive.pathname_utf8, "archive_entry_pathname_utf8");
  library.find(archive.filetype, "archive_entry_filetype");
  library.find(archive.perm, "archive_entry_perm");
  library.find(archive.size, "archive_entry_size");
  library.find(archive.symlink, "archive_entry_symlink");
  library.find(archive.hardlink, "archive_entry_hardlink");
  library.find(archive.mtime, "archive_entry_mtime");
  library.find(archive.mtime_is_set, "archive_entry_mtime_is_set");
  if (!library.error().empty()) return std::unexpected(library.error());
  return archive;
}

}  // namespace io_real::fetch
